// details.js: the details panel, which shows the selected event and the contents of the node's
// store at the time of the event.

function storeList(node, index) {
  const maxKeys = 8;
  const rank = ([key]) => (filter.key !== null && key.includes(filter.key) ? 0 : 1);
  const list = (title, entries, text) => {
    const sorted = [...entries].sort((a, b) => rank(a) - rank(b));
    const more = sorted.length - maxKeys;
    return entries.size === 0
      ? []
      : [
          title,
          html(
            "ul",
            {},
            ...sorted
              .slice(0, maxKeys)
              .map((entry) => html("li", {}, html("code", {}, text(entry)))),
            ...(more > 0 ? [html("li", {}, `and ${more} more keys`)] : []),
          ),
        ];
  };
  const store = new Map([...storeAt(node, index)].filter(([key]) => !isKitRecord(key)));
  return html(
    "div",
    {},
    ...(store.size === 0 ? [html("p", {}, `n${node}'s store is empty.`)] : []),
    ...list(
      `n${node}'s store:`,
      store,
      ([key, put]) => `${storeKeyText(key)} = ${storedText(put)}`,
    ),
    ...list(
      "Last sent to other nodes:",
      lastSentAt(node, index),
      ([key, { fields }]) =>
        `${key} is at ${fields.version ?? "0.0"}` +
        (fields.value === undefined ? "" : ` "${fields.value}"`) +
        ` (#${fields.i})`,
    ),
  );
}

// Whether the panel also shows the event's raw JSON.
const raw = { shown: false };

function rawToggle(event) {
  const button = html(
    "button",
    { type: "button", class: "raw", "aria-pressed": String(raw.shown) },
    "raw",
  );
  button.addEventListener("click", () => {
    raw.shown = !raw.shown;
    describe();
  });
  return html(
    "p",
    {},
    button,
    ...(raw.shown ? [" ", html("code", {}, JSON.stringify(event.fields))] : []),
  );
}

function jump(index, text) {
  const button = html("button", { type: "button" }, text);
  button.addEventListener("click", () => choose(index, true));
  return button;
}

function describe() {
  const panel = element("details");
  const event = events[chosen.index];
  if (!event) {
    panel.replaceChildren(
      html("h2", {}, "Click an event to see its causes, or a bar to highlight that operation."),
      html(
        "p",
        {},
        "j, k: next and previous event · f: go to the failure · " +
          "a: toggle all events · u: unfold · Esc: clear the selection · ?: legend",
      ),
    );
    return;
  }
  const message = messageOf(event);
  const summary =
    event.kind === "violation" ? "see the explanation at the top of the page" : event.what;
  const parts = [
    html("h2", {}, `#${event.fields.i} at ${timeText(event.fields.t)}, ${event.who}: ${summary}`),
  ];
  const left = html("div", {});
  if (message)
    left.append(
      html(
        "p",
        {},
        jump(message.send, `sent at #${events[message.send].fields.i}`),
        message.end === none
          ? ", never arrived"
          : message.end !== event.index
            ? html(
                "span",
                {},
                ", ",
                jump(
                  message.end,
                  `${message.lost ? "lost" : "received"} at #${events[message.end].fields.i}`,
                ),
              )
            : "",
      ),
    );
  const operation = operations.get(event.op);
  if (operation)
    left.append(
      html(
        "p",
        {},
        jump(operation.invoke, `op ${operation.number}`),
        `: ${operation.words} → ${operation.outcome}` +
          (operation.answers && event.kind !== "reply" && !involved.has(operation.number)
            ? `; when n${operation.node} replied, it had received ${operation.answers}`
            : ""),
      ),
    );
  left.append(rawToggle(event));
  const node = event.fields.n ?? message?.to;
  const last = layout.rows[layout.rowOf[event.index]]?.events.at(-1) ?? event;
  parts.push(
    left,
    node !== undefined && last.kind !== "invoke" ? storeList(node, last.index) : html("div"),
  );
  panel.replaceChildren(...parts);
}
