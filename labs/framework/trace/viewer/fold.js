// fold.js: folds a handler call and its effects into one row, omits routine events, and describes
// the rows.

// Keep the handler that violated a rule unfolded, because the order of its effects matters. This
// does not apply to an incorrect client result, which is usually caused by an earlier handler.
function isEvidence({ index, handler }) {
  if (events[faulty]?.kind === "return") return false;
  return index === faulty || (faultyHandler !== none && [index, handler].includes(faultyHandler));
}

const isBookkeeping = ({ kind, fields }) =>
  ["sync", "timer", "cancel"].includes(kind) || (kind === "put" && isKitRecord(fields.key));

// Returns the indexes of the events that the folded view omits: bookkeeping, timers that do nothing
// else, and each node's first start, unless it sends or prints something.
function routineEvents() {
  const routine = events.filter(isBookkeeping);
  const crashed = new Set();
  for (const event of events) {
    const { kind, fields, index } = event;
    const own = effects.get(index) ?? [];
    const isBoot = kind === "open" && fields.code === 0 && !crashed.has(fields.n);
    if (kind === "crash") crashed.add(fields.n);
    if (kind === "fire" && own.every(isBookkeeping)) routine.push(event);
    if (isBoot && own.every((effect) => isBookkeeping(effect) || effect.kind === "put"))
      routine.push(event, ...own);
  }
  const omitted = routine.filter((event) => !isEvidence(event) && !cited.has(event.fields.i));
  return new Set(omitted.map((event) => event.index));
}

// Returns whether `event` belongs in the same row as the events before it.
function continuesRow(row, event) {
  const { kind, handler, op } = event;
  if (isEvidence(event) || isEvidence(row[0])) return false;
  if (handler !== none) return row.some((other) => [other.index, other.handler].includes(handler));
  if (kind === "request") return row[0].kind === "invoke" && row[0].op === op;
  if (kind === "return") return row.some((other) => other.kind === "reply" && other.op === op);
  if (kind === "cut" || kind === "join")
    return row[0].kind === kind && row[0].fields.t === event.fields.t;
  if (kind === "lose" || kind === "copy")
    return row.some(
      (other) => other.index === messageOf(event)?.send && other.fields.t === event.fields.t,
    );
  return false;
}

// ---- Descriptions ----

// The fields of a send event that a brief description omits, or shows without their names.
const envelopeFields = ["e", "i", "t", "n", "to", "m", "of", "kind", "operation", "payload"];
const unnamedFields = ["key", "version", "value", "versions", "invalid", "numbers"];

// Describes a message's contents briefly, as in: x 3.1 "b"
function contentsOf(message) {
  const { fields, tags } = events[message.send];
  const text = (value) => (typeof value === "string" ? value : JSON.stringify(value));
  return [
    fields.invalid && `(${fields.invalid})`,
    fields.numbers,
    tags.size,
    fields.key,
    fields.version ?? (versionLabels.includes(message.label) && "0.0"),
    fields.value !== undefined && `"${fields.value}"`,
    fields.versions && text(fields.versions),
    ...Object.entries(fields)
      .filter(([name]) => !envelopeFields.includes(name) && !unnamedFields.includes(name))
      .map(([name, value]) => `${name}=${text(value)}`),
  ]
    .filter(Boolean)
    .join(" ");
}

const messageText = (message) => `${message.title} ${contentsOf(message)}`.trimEnd();

// Tells a message apart from others with the same contents, as in " [handoff, retransmission]".
function roleText({ tags }) {
  const roles = [tags.task, tags.relation].filter(Boolean);
  return roles.length > 0 ? ` [${roles.join(", ")}]` : "";
}

const lossText = ({ lost }) => (lost === "loss" ? " (lost)" : ` (lost: ${lost})`);

const violatedRuleText = (rule) => `✖ This run violates the rule “${rule}”`;

// Describes an event in full, with stored values decoded as on the rest of the page.
function descriptionOf(event) {
  const { kind, fields, what } = event;
  if (kind === "violation" && layout.live) return "✖ The violation is detected here";
  if (kind === "violation") return violatedRuleText(fields.rule);
  if (kind === "put") return `local store: ${storeKeyText(fields.key)} = ${storedText(fields)}`;
  const sent = kind === "send" && messages.get(fields.m);
  const isInFlight = layout.live && sent.end === none;
  return isInFlight ? `${messageText(sent)}${roleText(event)}  [in flight]` : what;
}

// Describes an event as part of a folded row. Returns "" if the rest of the row implies the event.
function clauseOf(event, row) {
  const { kind, fields } = event;
  const message = messageOf(event);
  const operation = operations.get(fields.op);
  if (["request", "return", "lose", "copy"].includes(kind) && event !== row[0]) return "";
  if (kind === "recv" && message) return messageText(message) + roleText(event);
  if (kind === "lose" && message) return messageText(message) + lossText(message);
  if (kind === "copy" && message) return `${messageText(message)} (duplicated)`;
  if (kind === "fire" && event.tags.name) return `${event.tags.name} timer fires`;
  if (kind === "put") return `stores ${storeKeyText(fields.key)} = ${storedText(fields)}`;
  if (kind === "delete") return `deletes ${storeKeyText(fields.key)}`;
  if (kind === "invoke") return `${operation.words} at n${fields.n}`;
  const isReceived = ["ok", "failed"].includes(operation?.how) && operation.reply === event.index;
  if (kind === "reply" && isReceived) return `replies to ${operation.client}: ${operation.outcome}`;
  return descriptionOf(event);
}

// Returns the receiver's name, with a note if the message was lost or duplicated in this row.
function receiverOf(message, row) {
  const isLost = message.lost !== null && row.includes(events[message.end]);
  const isCopied = row.some(({ kind, fields }) => kind === "copy" && fields.of === message.number);
  return `n${message.to}${isLost ? lossText(message) : ""}${isCopied ? " (duplicated)" : ""}`;
}

// Describes a handler call. A broadcast is described once, with a list of its receivers.
function handlerText(row) {
  const clauses = [];
  for (const event of row) {
    const sent = event.kind === "send" && messageOf(event);
    const text = sent ? `sends ${messageText(sent)}${roleText(event)} to ` : clauseOf(event, row);
    if (text === "") continue;
    if (!sent || clauses.at(-1)?.text !== text) clauses.push({ text, receivers: [] });
    if (sent) clauses.at(-1).receivers.push(receiverOf(sent, row));
  }
  return clauses.map(({ text, receivers }) => text + receivers.join(", ")).join("; ");
}

function linkChangesText(row) {
  const has = (from, to) => row.some(({ fields }) => fields.from === from && fields.to === to);
  const names = row.flatMap(({ fields: { from, to } }) => {
    if (!has(to, from)) return [`n${from}→n${to}`];
    return from <= to ? [`n${from}↔n${to}`] : [];
  });
  return `${row[0].kind === "cut" ? "cuts" : "heals"} ${names.join(", ")}`;
}

// A row is numbered after its first event, so list the others that an explanation refers to.
function citationsOf(row) {
  const others = row.slice(1).filter(({ fields }) => cited.has(fields.i));
  return others.length > 0 ? ` (${others.map(({ fields }) => `#${fields.i}`).join(", ")})` : "";
}

// Returns the two columns of a row's description.
function describeRow(row) {
  const [event] = row;
  const who = event.who.replace(" <- ", " ← ").replace(" -> ", " → ").replace(" -x ", " ⇸ ");
  if (!filter.folded || isEvidence(event)) return { who, what: descriptionOf(event) };
  if (["cut", "join"].includes(event.kind)) return { who: "network", what: linkChangesText(row) };
  const what = handlerText(row) + citationsOf(row);
  return { who: event.kind === "send" ? `n${event.fields.n}` : who, what };
}
