// violation.js: explains a violation, with links to its events. The page that includes this file
// defines goTo and showBroken, which the links call.

function link(text, index, className = "") {
  const anchor = html(
    "a",
    { href: "#", class: `link ${className}`.trim(), "data-to": index },
    text,
  );
  anchor.addEventListener("click", (click) => {
    click.preventDefault();
    goTo(index);
  });
  return anchor;
}

const eventLink = (index) => link(`#${events[index].fields.i}`, index);

// Checkers refer to clients by number, while the diagram shows their names.
function withClientNames(text) {
  return text.replace(/\bclient (\d+)/g, (numbered, number) => {
    return events.find(({ fields }) => fields.client === Number(number))?.fields.name ?? numbered;
  });
}

// Turns references to operations ("put 1", "op 1") and events ("#7", "event 7", "events 7 to 9")
// in `text` into links.
function linked(text) {
  text = text.replaceAll(" -> ", " → "); // a line can break inside "->"
  const indexOf = new Map(events.map((event) => [event.fields.i, event.index]));
  const stringOrOperation = /"(?:[^"\\]|\\.)*"|\b(?:put|get|op) \d+\b/;
  const parts = text.split(new RegExp(`(${stringOrOperation.source}|${eventReference.source})`));
  return parts.flatMap((part) => {
    const [, what, number] = /^(put|get|op) (\d+)$/.exec(part) ?? [];
    const operation = operations.get(Number(number));
    if (operation && (what === "op" || what === operation.do))
      return [link(part, operation.invoke)];
    if (part.startsWith('"')) return [part];
    if (!/^(#\d|events? )/.test(part)) return [withClientNames(part)];
    return part.split(/(#?\d+)/).map((piece) => {
      const index = indexOf.get(Number(/\d+/.exec(piece)?.[0]));
      return index === undefined ? piece : eventLink(index);
    });
  });
}

// Formats the replies that the coordinator received, highlighting counts below the quorum.
function answersOf(operation) {
  return operation.answerPieces.map((piece) =>
    isTooFew(operation, piece) ? html("b", { class: "few" }, piece.text) : piece.text,
  );
}

function evidence(operation, suspect) {
  const line = html(
    "li",
    { "data-evidence": operation.number },
    html("span", { class: "sign" }, operation === suspect ? "✖" : ""),
    link(`op ${operation.number}`, operation.invoke, "op"),
    ` ${operation.words} → ${operation.outcome}, ${operation.client}, `,
    eventLink(operation.invoke),
    " to ",
    operation.end === none ? "the end" : eventLink(operation.end),
  );
  if (missing.has(operation.number)) line.append(" ", html("b", { class: "few" }, "missing"));
  if (operation.answers)
    line.append(
      `: when n${operation.node} replied (`,
      eventLink(operation.reply),
      "), it had received ",
      ...answersOf(operation),
    );
  return line;
}

// Says which event broke the rule or, if that is unknown, when the violation was detected.
function placeOf(violation) {
  const event = events[faulty] ?? events[detected] ?? violation;
  const inHandler = faulty !== none && faultyHandler !== none && faultyHandler !== faulty;
  return [
    faulty === none ? "detected at " : "at ",
    eventLink(event.index),
    `, ${timeText(event.fields.t)}`,
    ...(inHandler ? [", in the handler of ", eventLink(faultyHandler)] : []),
  ];
}

function brokenBox(event) {
  const ops = operationsOf(event);
  const suspect = suspectOf(event);
  const show = html("button", { type: "button", class: "show" }, "Show it ", html("kbd", {}, "f"));
  show.addEventListener("click", () => showBroken(event));
  return html(
    "div",
    { class: "broken" },
    html(
      "div",
      { class: "top" },
      html("b", {}, "✖ Broken rule"),
      html("span", {}, ...placeOf(event)),
      show,
    ),
    html("ul", { class: "evidence" }, ...ops.map((operation) => evidence(operation, suspect))),
    html("div", { class: "text" }, ...linked(event.fields.text)),
    html("div", { class: "rule" }, "Rule: ", event.fields.rule),
  );
}
