// draw.js: draws operations, fault intervals and event descriptions for the visible part of the
// run.

// ---- Client operations: request and reply arrows ----

function drawCalls(operation, top, bottom) {
  const lane = layout.lane.get(operation.client);
  const x = layout.x.get(operation.node);
  const group = svg("g", { class: dim(operation.invoke).trim() });
  const line = (a, b, outbound) => {
    if (!isVisible(a) || !isVisible(b) || x === undefined) return;
    const [y1, y2] = [yOf(a), yOf(b)];
    if (Math.max(y1, y2) < top || Math.min(y1, y2) > bottom) return;
    const edge = lane.x + lane.width - 6;
    const strong = involved.has(operation.number) ? " strong" : "";
    group.append(
      svg("path", {
        class: `arrow client${strong}`,
        d: outbound ? `M${edge},${y1} L${x - 6},${y2}` : `M${x - 6},${y1} L${edge},${y2}`,
      }),
    );
    group.append(outbound ? head(x - 5, y2, 0, "client-head") : head(edge, y2, 180, "client-head"));
  };
  line(operation.invoke, operation.request, true);
  line(operation.reply, operation.end, false);
  return group;
}

// A bar's title shows the value before the key, because operations are usually easier to tell apart
// by their values.
function barTitle(operation) {
  const key = onlyOneKey || operation.key === undefined ? "" : ` ${operation.key}`;
  if (operation.do === "put") return `put ${valueText(operation.value ?? "")}${key}`;
  return `get${operation.how === "ok" ? ` → ${operation.outcome}` : ""}${key}`;
}

function barOf(operation) {
  const lane = layout.lane.get(operation.client);
  const unfinished = operation.end === none;
  if (!isVisible(operation.invoke) && !isVisible(operation.end)) return null;
  const top = yOf(operation.invoke) - 9;
  const bottom = (unfinished ? layout.height - 20 : yOf(operation.end)) + 9;
  const isDim = highlight.events && !highlight.events.has(operation.invoke);
  const bar = html("div", {
    class:
      `bar ${operation.do} ${operation.how}` +
      (involved.has(operation.number) ? " involved" : "") +
      (missing.has(operation.number) ? " missing" : "") +
      (highlight.operation === operation.number ? " chosen" : "") +
      (bottom - top >= 100 ? " tall" : "") +
      (isDim ? " dim" : ""),
    "data-op": operation.number,
    title:
      `op ${operation.number}: ${operation.words} → ${operation.outcome}` +
      (operation.answers ? `; the node had received ${operation.answers}` : ""),
    style:
      `left:${lane.x + 4}px;width:${lane.width - 10}px;` +
      `top:${top}px;height:${Math.max(18, bottom - top)}px`,
  });
  bar.append(html("span", { class: "ask" }, barTitle(operation)));
  if (missing.has(operation.number) && bottom - top >= 50)
    bar.append(html("span", { class: "gone" }, "missing"));
  if (bottom - top >= 34)
    bar.append(
      html(
        "span",
        { class: "got" },
        operation.how === "open"
          ? "pending"
          : operation.how === "unknown"
            ? "? abandoned"
            : (operation.how === "ok" ? "→ " : "✗ ") + operation.outcome,
      ),
    );
  return bar;
}

function bandOf(interval) {
  const x = layout.x.get(interval.node);
  const top = yOf(interval.begin) + rowHeight / 2 + 1;
  const bottom = yOf(interval.end);
  if (x === undefined || bottom <= top) return null;
  const width = layout.nodeWidth * { down: 0.42, pause: 0.42, slow: 0.6, cut: 0.86 }[interval.kind];
  return html(
    "div",
    {
      class: `band ${interval.kind}` + (nodes.indexOf(interval.node) % 2 ? " lower" : ""),
      style: `left:${x - width / 2}px;width:${width}px;top:${top}px;height:${bottom - top}px`,
    },
    html("span", { hidden: bottom - top < 36 }, interval.text),
  );
}

// ---- Event descriptions ----

function rowElement(row, previous) {
  if (row.gap) return html("div", { class: "row gap", role: "listitem" }, `⋯ ${row.count} hidden`);
  const { event } = row;
  const isCall = row.events.some(({ kind }) => ["invoke", "return", "abandon"].includes(kind));
  const item = html(
    "div",
    {
      class:
        `row ${event.kind}` +
        (isCall ? " call" : "") +
        (event.handler !== none ? " effect" : "") +
        (row.events.includes(events[faulty]) ? " faulty" : "") +
        (highlight.events?.has(event.index) ? " highlighted" : dim(event.index)) +
        (isCall && involved.has(event.op) ? " involved" : ""),
      role: "listitem",
      "data-row": event.index,
      title: event.what,
      "aria-setsize": events.length,
      "aria-posinset": event.index + 1,
    },
    html("span", { class: "who" }, row.who),
    " ",
    html("span", { class: "what" }, row.what),
  );
  item.dataset.newTime = !previous?.event || previous.event.fields.t !== event.fields.t;
  return item;
}

// ---- The visible window ----

const drawn = { top: 0, bottom: 0 };

function drawAxes(top, bottom) {
  for (const [node, x] of layout.x) {
    picture.append(
      svg("path", { class: "axis", d: `M${x},${Math.max(top, headHeight)} V${bottom}` }),
    );
    for (const interval of intervals)
      if (interval.node === node && interval.kind === "down") {
        const [y1, y2] = [yOf(interval.begin), yOf(interval.end)];
        if (y2 > top && y1 < bottom)
          picture.append(
            svg("path", { stroke: "var(--paper)", "stroke-width": 3, d: `M${x},${y1} V${y2}` }),
            svg("path", { class: "axis away", d: `M${x},${y1} V${y2}` }),
          );
      }
  }
}

function drawHandlers(first, last, top, bottom) {
  for (const [begin, ofHandler] of effects) {
    const end = ofHandler.at(-1).index;
    const x = layout.x.get(events[begin].fields.n);
    if (x === undefined || end < first || begin > last) continue;
    const [y1, y2] = [yOf(begin), yOf(end)];
    if (y2 > top && y1 < bottom && y2 > y1)
      picture.append(
        svg("rect", {
          class: "active" + dim(begin),
          x: x - 3.5,
          width: 7,
          y: y1,
          height: y2 - y1 + 4,
        }),
      );
  }
}

// Draws everything between the y coordinates `top` and `bottom`.
function drawWindow(top, bottom) {
  drawn.top = top;
  drawn.bottom = bottom;
  const firstRow = rowAt(top);
  const lastRow = rowAt(bottom);
  const first = firstRow === 0 ? 0 : layout.rows[firstRow].first;
  const last = layout.rows[lastRow + 1]?.first ?? events.length;
  const touches = (begin, end) => begin <= last && (end === none ? events.length : end) >= first;

  picture.replaceChildren();
  picture.setAttribute("width", layout.pictureWidth);
  picture.setAttribute("height", Math.min(layout.height, bottom));
  const add = (item) => item && picture.append(item);
  const rows = layout.rows.slice(firstRow, lastRow + 1);
  drawAxes(top, Math.min(bottom, layout.height - 10));
  drawHandlers(first, last, top, bottom);
  for (const operation of operations.values())
    if (touches(operation.invoke, operation.end)) add(drawCalls(operation, top, bottom));
  for (const message of messages.values())
    if (touches(message.begin, message.end === none && !layout.live ? message.begin : message.end))
      add(drawMessage(message));
  for (const row of rows) if (!row.gap) drawRow(row).forEach(add);
  for (const event of violations) add(drawOrder(event));

  element("bands").replaceChildren(
    ...intervals
      .filter((interval) => touches(interval.begin, interval.end))
      .map(bandOf)
      .filter(Boolean),
  );
  element("bars").replaceChildren(
    ...[...operations.values()]
      .filter((operation) => touches(operation.invoke, operation.end))
      .map(barOf)
      .filter(Boolean),
  );
  drawList(rows, firstRow);
}

function drawList(rows, firstRow) {
  const items = [];
  rows.forEach((row, i) => {
    const words = rowElement(row, layout.rows[firstRow + i - 1]);
    words.style.cssText =
      `top:${row.y}px;left:${layout.pictureWidth}px;` +
      `width:${layout.descriptionWidth}px;height:${row.height}px`;
    items.push(words);
    if (row.gap) return;
    const fresh = words.dataset.newTime === "true" || i === 0;
    items.push(
      html(
        "div",
        {
          class: "gutter",
          "aria-hidden": "true",
          style: `top:${row.y}px;left:0;width:${gutterWidth - 8}px`,
        },
        (fresh ? timeText(row.event.fields.t).replace(" ms", "") : "") +
          ` #${row.event.fields.i}`.padStart(7),
      ),
    );
    if (fresh && i > 0)
      element("bands").append(
        html("div", { class: "tick", style: `top:${row.y}px;left:0;width:${layout.width}px` }),
      );
  });
  element("list").replaceChildren(...items);
}
