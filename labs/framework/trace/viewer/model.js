// model.js: parses the trace into events, messages, operations, and the intervals during which
// nodes are down, paused, slow or partitioned.

const none = -1;

// The loaded trace. The debugger loads a new one after each step.
let run, links, events, nodes, clientKeys;

// `traceLinks` holds the descriptions and causes that the judge's html_page.cc computes.
function loadTrace(text, traceLinks) {
  links = traceLinks;
  readEvents(text.split("\n").filter((line) => line !== ""));
  findHandlers();
  findMessages();
  findOperations();
  findViolations();
  findIntervals();
}

// Prepares text from a trace for display, like Readable in the judge's escapes.h.
function readable(text) {
  // A multi-byte character is two to four bytes long. Its first byte determines the length.
  const character = /\\x[cd].(\\x[89ab].)?|\\xe.(\\x[89ab].){0,2}|\\xf.(\\x[89ab].){0,3}/g;
  const invisible = /[\x80-\x9f\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff]/;
  const whole = text.replace(/\\x([cd].|e.(\\x[89ab].)?|f.(\\x[89ab].){0,2})(?=\.\.\.)/g, "");
  return whole.replace(character, (escaped) => {
    try {
      const decoded = decodeURIComponent(escaped.replaceAll("\\x", "%"));
      return invisible.test(decoded) ? escaped : decoded;
    } catch {
      return escaped; // not valid UTF-8
    }
  });
}

const readableField = (_, value) => (typeof value === "string" ? readable(value) : value);

function readEvents(lines) {
  run = JSON.parse(lines[0]);
  events = links.events.map((link, index) => {
    const [who, what, host, handler, op, escapedKey, causes, tags = {}] = link;
    const key = escapedKey && readable(escapedKey);
    const line = lines[index + 1];
    const fields = JSON.parse(line, line.includes("\\x") ? readableField : undefined);
    return { index, line, fields, kind: fields.e, who, what, host, handler, op, key, causes, tags };
  });

  const requests = events.filter(({ kind }) => ["invoke", "send"].includes(kind));
  clientKeys = new Set(requests.map(({ fields }) => fields.key));

  nodes = [
    ...new Set([
      ...(run.nodes ?? []),
      ...events.flatMap(({ fields, kind }) =>
        kind === "send"
          ? [fields.n, fields.to]
          : kind === "recv" || kind === "cut" || kind === "join"
            ? [fields.n, fields.from, fields.to]
            : [fields.n],
      ),
    ]),
  ]
    .filter((node) => node !== undefined)
    .sort((a, b) => a - b);
}

function clientName(client) {
  return Number.isSafeInteger(client) && client >= 0 ? `client ${client}` : "test";
}

function timeText(microseconds) {
  return (microseconds / 1000).toFixed(links.decimals) + " ms";
}

// ---- Handlers ----

// Maps the index of each event that triggered a handler to the handler's effects.
let effects;

function findHandlers() {
  effects = new Map();
  for (const event of events.filter(({ handler }) => handler !== none)) {
    if (!effects.has(event.handler)) effects.set(event.handler, []);
    effects.get(event.handler).push(event);
  }
}

// ---- Messages and their first and last events ----

let messages, kindsInOrder, labels;

function findMessages() {
  messages = new Map();
  for (const event of events) {
    const { fields, kind, index } = event;
    if (kind === "send") {
      const label = fields.kind === "?" ? "invalid" : fields.kind;
      messages.set(fields.m, {
        number: fields.m,
        from: fields.n,
        to: fields.to,
        label,
        title: event.tags.name ? `${label}:${event.tags.name}` : label,
        version: fields.version,
        value: fields.value,
        key: event.key,
        op: event.op,
        begin: index,
        send: index,
        end: none,
        lost: null,
        copy: false,
      });
    } else if (kind === "copy" && messages.has(fields.of)) {
      messages.set(fields.m, {
        ...messages.get(fields.of),
        number: fields.m,
        begin: index,
        end: none,
        lost: null,
        copy: true,
      });
    } else if ((kind === "recv" || kind === "lose") && messages.has(fields.m)) {
      const message = messages.get(fields.m);
      message.end = index;
      message.lost = kind === "lose" ? fields.why : null;
    }
  }

  // Message kinds in the order of message.def, followed by any unknown kinds. A kind's index
  // determines its colour, which keeps colours consistent across traces.
  kindsInOrder = [
    ...links.kinds,
    ...[...new Set([...messages.values()].map((message) => message.label))]
      .filter((label) => !links.kinds.includes(label))
      .sort(),
  ];
  labels = kindsInOrder.filter((label) =>
    [...messages.values()].some((message) => message.label === label),
  );
}

function messageOf(event) {
  return ["send", "recv", "lose", "copy"].includes(event.kind)
    ? (messages.get(event.fields.m) ?? null)
    : null;
}

// ---- Client operations, from request to reply ----

let operations, clients, onlyOneKey;

function findOperations() {
  operations = new Map();
  for (const event of events) {
    const { fields, kind, index } = event;
    if (kind === "invoke" && !operations.has(fields.op)) {
      operations.set(fields.op, {
        number: fields.op,
        client: String(fields.name ?? clientName(fields.client)),
        node: fields.n,
        do: fields.do,
        key: fields.key,
        value: fields.value,
        invoke: index,
        request: none,
        reply: none,
        end: none,
        how: "open",
        ...links.operations[fields.op],
      });
    }
    const operation = operations.get(fields.op);
    if (!operation) continue;
    if (kind === "request" || kind === "reply") {
      if (operation[kind] === none) operation[kind] = index;
    } else if ((kind === "return" || kind === "abandon") && operation.end === none) {
      operation.end = index;
      operation.how = kind === "abandon" ? "unknown" : fields.code === 0 ? "ok" : "failed";
    }
  }
  clients = [...new Set([...operations.values()].map((operation) => operation.client))].sort(
    (a, b) => a.localeCompare(b, "en", { numeric: true }),
  );
  onlyOneKey = new Set([...operations.values()].map((operation) => operation.key)).size <= 1;
}

// ---- Violations ----

let violations, involved, missing, faulty, faultyHandler, detected, explaining, brokenSpan;

// The numbers of the events that the explanations of the violations refer to.
let cited;

const eventReference = /#\d+|\bevents? \d+(?: to \d+)?/g;

function citedBy(violation) {
  const references = violation.fields.text.match(eventReference) ?? [];
  const indexes = operationsOf(violation).flatMap(({ reply, end }) => [reply, end]);
  return [
    ...references.flatMap((text) => text.match(/\d+/g).map(Number)),
    ...[faulty, detected, ...indexes].map((index) => events[index]?.fields.i),
  ];
}

// Returns the events in a story step that can lose data but are not part of a client operation.
const causesInStep = (step) =>
  step.events.filter((index) => ["crash", "wipe", "open", "delete"].includes(events[index].kind));

function findViolations() {
  violations = events.filter((event) => event.kind === "violation");
  involved = new Set(violations.flatMap((event) => event.fields.ops ?? []));
  // Puts that a get should have seen.
  missing = new Set(
    violations.map((event) => event.fields.missing).filter((op) => op !== undefined),
  );

  // The first event that broke a rule, and its handler. Either may be `none`.
  faulty = links.focus.faulty;
  faultyHandler = links.focus.handler;
  // The event that revealed the violation, or `none`. The event itself is not necessarily wrong.
  detected = links.focus.detected;
  cited = new Set(violations.flatMap(citedBy));
  // The events that explain the failure, which are shown even if they belong to other operations.
  explaining = new Set([
    faulty,
    faultyHandler,
    ...links.focus.causes,
    ...(links.story?.steps ?? []).flatMap(causesInStep),
    ...events
      .filter((event) => faultyHandler !== none && event.handler === faultyHandler)
      .map((event) => event.index),
  ]);

  // The range of event indexes covered by the operations involved in violations. If an operation
  // never finished, the range extends to the last violation.
  const broken = [...involved].map((op) => operations.get(op)).filter(Boolean);
  const shown = Math.max(...violations.map((event) => event.index));
  brokenSpan = [
    Math.min(...broken.map((operation) => operation.invoke)),
    Math.max(...broken.map((operation) => (operation.end === none ? shown : operation.end))),
  ];
}

function operationsOf(violation) {
  return [...new Set(violation.fields.ops ?? [])]
    .map((op) => operations.get(op))
    .filter(Boolean)
    .sort((a, b) => a.invoke - b.invoke);
}

// Returns whether a piece of the summary of replies shows that the operation succeeded with fewer
// replies than its quorum requires.
const isTooFew = (operation, piece) => operation.how === "ok" && piece.tooFew;

const hadTooFew = (operation) =>
  (operation.answerPieces ?? []).some((piece) => isTooFew(operation, piece));

// Returns the operation that the reader should examine first for this violation. In order of
// preference, this is:
// - the operation whose event broke a rule;
// - the first operation that succeeded with too few replies;
// - the get that returned last, since the history was consistent until it returned (gets are
//   preferred because a put returns no value that could be wrong);
// - the operation that returned last;
// - the operation that started last, if none returned.
function suspectOf(violation) {
  const ops = operationsOf(violation);
  const ended = ops.filter((operation) => operation.how === "ok" || operation.how === "failed");
  const gets = ended.filter((operation) => operation.do === "get");
  const last = (some) => some.reduce((best, one) => (best?.end > one.end ? best : one), undefined);
  return (
    ops.find(({ number }) => number === events[faulty]?.op) ??
    ops.find(hadTooFew) ??
    last(gets) ??
    last(ended) ??
    ops.at(-1) ??
    null
  );
}

// ---- Fault intervals: { kind, node, begin, end, text }, with event indexes as bounds ----

let intervals;

function addIntervals(kind, begins, ends, text) {
  const open = new Map();
  for (const event of events) {
    const node = event.fields.n;
    if (open.has(node) && ends(event)) {
      intervals.push({ ...open.get(node), end: event.index });
      open.delete(node);
    }
    if (begins(event)) open.set(node, { kind, node, begin: event.index, text: text(event) });
  }
  for (const interval of open.values()) intervals.push({ ...interval, end: events.length });
}

function findIntervals() {
  intervals = [];
  addIntervals(
    "down",
    (e) => e.kind === "crash",
    (e) => e.kind === "open",
    () => "down",
  );
  addIntervals(
    "pause",
    (e) => e.kind === "pause",
    (e) => ["resume", "crash"].includes(e.kind),
    () => "paused",
  );
  addIntervals(
    "slow",
    (e) => e.kind === "slow" && e.fields.factor > 1,
    (e) => ["slow", "crash"].includes(e.kind),
    (e) => `${e.fields.factor}× slow`,
  );
  addCutIntervals();
}

// Returns the nodes that `cuts` separates from the largest connected group. If the cluster is still
// connected, returns the nodes with at least one cut outgoing link.
function cutOff(cuts) {
  const group = new Map(nodes.map((node) => [node, node]));
  for (const a of nodes)
    for (const b of nodes)
      if (!cuts.has(`${a}>${b}`) && !cuts.has(`${b}>${a}`)) {
        const old = group.get(b);
        for (const node of nodes) if (group.get(node) === old) group.set(node, group.get(a));
      }
  const size = new Map();
  for (const name of group.values()) size.set(name, (size.get(name) ?? 0) + 1);
  if (size.size === 1) return nodes.filter((a) => nodes.some((b) => cuts.has(`${a}>${b}`)));
  const largest = [...size].reduce((best, one) => (one[1] > best[1] ? one : best))[0];
  return nodes.filter((node) => group.get(node) !== largest);
}

function cutText(cuts, node) {
  const names = (list) => list.map((other) => `n${other}`).join(", ");
  const out = nodes.filter((other) => cuts.has(`${node}>${other}`));
  const into = nodes.filter((other) => cuts.has(`${other}>${node}`));
  if (names(out) === names(into)) return `cut off from ${names(out)}`;
  return [
    out.length ? `cannot send to ${names(out)}` : "",
    into.length ? `cannot receive from ${names(into)}` : "",
  ]
    .filter(Boolean)
    .join("; ");
}

function addCutIntervals() {
  const cuts = new Set();
  let open = [];
  events.forEach((event, index) => {
    if (event.kind !== "cut" && event.kind !== "join") return;
    const name = `${event.fields.from}>${event.fields.to}`;
    if (event.kind === "cut") cuts.add(name);
    else cuts.delete(name);
    const next = events[index + 1];
    // Treat consecutive cut and join events as a single change.
    if (next && (next.kind === "cut" || next.kind === "join")) return;
    for (const interval of open) intervals.push({ ...interval, end: index });
    open = cutOff(cuts).map((node) => ({
      kind: "cut",
      node,
      begin: index,
      text: cutText(cuts, node),
    }));
  });
  for (const interval of open) intervals.push({ ...interval, end: events.length });
}

// ---- Causal history ----

function pastOf(index) {
  const past = new Set([index]);
  const left = [index];
  while (left.length > 0)
    for (const cause of events[left.pop()].causes)
      if (!past.has(cause)) {
        past.add(cause);
        left.push(cause);
      }
  return past;
}

// Returns the indexes of all events that belong to the given operations, up to event `last`.
function eventsOfOperations(numbers, last) {
  return new Set(
    events
      .filter((event) => event.index <= last && numbers.has(event.op))
      .map((event) => event.index),
  );
}

// Returns the trace in ShiViz's log format, with a vector clock for each event.
function shivizText() {
  const clocks = [];
  const latest = new Map();
  const out = [
    "(?<host>\\S+) (?<clock>\\{.*\\}) (?<time>[0-9.]+)ms #(?<number>[0-9]+)\\n(?<event>.*)",
    "",
  ];
  for (const event of events) {
    const clock = { ...(latest.get(event.host) ?? {}) };
    for (const cause of event.causes)
      for (const [host, count] of Object.entries(clocks[cause]))
        clock[host] = Math.max(clock[host] ?? 0, count);
    clock[event.host] = (clock[event.host] ?? 0) + 1;
    clocks.push(clock);
    latest.set(event.host, clock);
    const sorted = Object.fromEntries(Object.entries(clock).sort(([a], [b]) => (a < b ? -1 : 1)));
    const time = timeText(event.fields.t).replace(" ", "");
    out.push(
      `${event.host} ${JSON.stringify(sorted)} ${time} #${event.fields.i}`,
      `${event.who}: ${event.what}`,
    );
  }
  return out.join("\n") + "\n";
}
