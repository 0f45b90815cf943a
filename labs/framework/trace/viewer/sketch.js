// sketch.js: draws one step of the story. Arrows and labels occupy separate cells of a CSS grid, so
// they cannot overlap at any width.
//
// A mark is { at, from, to, className, text }, where `at` is the index of its event, and `from` and
// `to` are lanes: a node's number or `clientLane`. It is an arrow if they differ, or else a label.
// The mark of a message also has its `kind`.

const clientLane = "clients";
const maxOperations = 3; // per step

const eventsOfStep = (step) => step.events.map((index) => events[index]);
const laneLabel = (at, lane, className, text) => ({ at, from: lane, to: lane, className, text });

// ---- Operations and messages ----

function resultOf({ kind, fields }, operation) {
  if (kind === "abandon") return "no reply";
  if (fields.code !== 0) return "error";
  if (operation.do !== "get") return "ok";
  return (fields.values ?? []).map((value) => `"${value}"`).join(", ") || "nothing";
}

// With `merge`, a request and its reply share one arrow.
function operationMarks(step, merge) {
  const own = eventsOfStep(step).filter(({ fields }) => operations.has(fields.op));
  const numbers = [...new Set(own.map(({ fields }) => fields.op))];
  if (numbers.length > maxOperations)
    return [laneLabel(own[0].index, clientLane, "omitted", `${numbers.length} operations`)];
  return numbers.flatMap((number) => {
    const operation = operations.get(number);
    const find = (...kinds) => own.find((e) => e.fields.op === number && kinds.includes(e.kind));
    const [start, end] = [find("invoke", "request"), find("reply", "return", "abandon")];
    const request = operation.do + (operation.value === undefined ? "" : ` "${operation.value}"`);
    const result = end && resultOf(end, operation);
    const summary = `${request}: ${result}`;
    const className = `call ${operation.do === "get" ? "get" : "put"}`;
    const arrow = (event, from, to, text) => ({ at: event.index, from, to, className, text });
    if (start && end && merge) return [arrow(start, clientLane, operation.node, summary)];
    const replier = end?.kind === "abandon" ? clientLane : operation.node;
    return [
      start && arrow(start, clientLane, operation.node, request),
      end && arrow(end, replier, clientLane, start ? result : summary),
    ].filter(Boolean);
  });
}

// The trace of a single node does not record the delivery of the messages that it sends.
function isInFlightAfter(step, { end }) {
  return end === none ? !run.tested : end > step.events.at(-1);
}

// Returns one mark per message, omitting retransmissions that had the same outcome.
function messageMarks(step) {
  const marks = new Map();
  for (const event of eventsOfStep(step)) {
    const message = messageOf(event);
    if (!message) continue;
    const { from, to, title, value, version, label } = message;
    if (from === to && step.holds.some(({ node }) => node === to)) continue;
    const fate = message.lost ? "lost" : isInFlightAfter(step, message) ? "in-flight" : "";
    const contents = value === undefined ? version : `"${value}"`;
    const text = [from === to && "↻", title, contents].filter(Boolean).join(" ");
    const key = [from, to, text, fate].join();
    const className = `message ${fate}`;
    if (!marks.has(key)) marks.set(key, { at: event.index, from, to, className, text, kind: label });
  }
  return [...marks.values()];
}

// ---- Faults and stored values ----

const faultLabels = {
  crash: "crashes",
  wipe: "loses disk",
  pause: "paused",
  full: "disk full",
  fail: "disk error",
  skew: "clock skew",
};
const recoveryLabels = { open: "starts", resume: "resumes", room: "disk freed" };

// Returns one label per node, which lists its faults and recoveries in order.
function nodeMarks(step) {
  const marks = new Map();
  for (const { kind, fields, index } of eventsOfStep(step)) {
    const fault = kind === "slow" && fields.factor > 1 ? "slow" : faultLabels[kind];
    const text = fault ?? (kind === "slow" ? "normal speed" : recoveryLabels[kind]);
    if (!text || (!fault && step.kind !== "fault" && !run.tested)) continue;
    const mark = marks.get(fields.n);
    if (!mark) marks.set(fields.n, laneLabel(index, fields.n, fault ? "fault" : "recovery", text));
    else if (!mark.text.endsWith(text)) mark.text += `, ${text}`;
  }
  return [...marks.values()];
}

// Returns a label if a timer started the step.
function timerMarks(step) {
  const { kind, fields, index, tags } = events[step.events[0]] ?? {};
  return kind === "fire" ? [laneLabel(index, fields.n, "timer", `${tags.name ?? ""} timer`)] : [];
}

// Groups cut or join events by a shared endpoint, largest group first. Returns [node, events]
// pairs.
function groupLinks(changes) {
  if (changes.length === 0) return [];
  const touching = (node) => changes.filter(({ fields }) => [fields.from, fields.to].includes(node));
  const hub = changes
    .flatMap(({ fields }) => [fields.from, fields.to])
    .reduce((best, node) => (touching(node).length > touching(best).length ? node : best));
  const group = touching(hub);
  return [[hub, group], ...groupLinks(changes.filter((event) => !group.includes(event)))];
}

const linkChanges = (step, kind) => groupLinks(eventsOfStep(step).filter((e) => e.kind === kind));

// Lists a node's peers by the direction of the changed link, as in "↔ 1, 3 → 4".
function peersText(node, changes) {
  const has = (from, to) => changes.some(({ fields }) => fields.from === from && fields.to === to);
  const signOf = (peer) => ["", "→", "←", "↔"][has(node, peer) + 2 * has(peer, node)];
  return ["↔", "→", "←"]
    .map((sign) => [sign, nodes.filter((peer) => signOf(peer) === sign).join(", ")])
    .filter(([, peers]) => peers !== "")
    .flat()
    .join(" ");
}

function linkMarks(step) {
  const marks = (kind, className, verb) =>
    linkChanges(step, kind).map(([node, changes]) =>
      laneLabel(changes[0].index, node, className, `${verb} ${peersText(node, changes)}`),
    );
  return [...marks("cut", "partition", "cut"), ...marks("join", "recovery", "healed")];
}

function storeMarks(step) {
  const writes = eventsOfStep(step).filter(({ kind }) => ["put", "delete"].includes(kind));
  return step.holds.map(({ node, text }) => {
    const write = writes.findLast(({ fields }) => fields.n === node);
    return laneLabel(write?.index ?? events.length, node, "holds", text);
  });
}

// Returns the periods in which the story's faults affect a node, in the format of `intervals`.
// `since` is the index of the step that introduces the fault.
function storyIntervals(steps) {
  const stepOf = (index) => steps.findIndex((step) => step.events.includes(index));
  const joins = events.filter(({ kind }) => kind === "join");
  const healedAt = ({ index, fields: { from, to } }) =>
    joins.find((e) => e.index > index && e.fields.from === from && e.fields.to === to)?.index ??
    events.length;
  const partitions = steps
    .flatMap((step) => linkChanges(step, "cut"))
    .map(([node, cuts]) => {
      return { kind: "cut", node, begin: cuts[0].index, end: Math.max(...cuts.map(healedAt)) };
    });
  return [...intervals.filter(({ kind }) => kind !== "cut"), ...partitions]
    .map((interval) => ({ ...interval, since: stepOf(interval.begin) }))
    .filter(({ since }) => since !== none);
}

// ---- Layout ----

// Returns a step's marks in event order. If there are more than `maxMessages` messages, whole
// message kinds are omitted, earliest first. Drawing only some messages of one kind would
// misrepresent the quorum.
function marksOf(step, { maxMessages, merge }) {
  const all = messageMarks(step);
  let sent = all;
  while (sent.length > maxMessages) sent = sent.filter(({ kind }) => kind !== sent[0].kind);
  return [
    ...operationMarks(step, merge),
    ...sent,
    ...timerMarks(step),
    ...nodeMarks(step),
    ...linkMarks(step),
    ...storeMarks(step),
    ...(sent !== all ? [laneLabel(all[0].at, clientLane, "omitted", "messages omitted")] : []),
  ].sort((a, b) => a.at - b.at);
}

// Each lane has two grid columns. Returns the grid line between them, where the lifeline runs.
const centreOf = (lanes, lane) => 2 * lanes.indexOf(lane) + 2;

// Returns the grid lines at which a mark starts and ends.
function spanOf({ from, to }, lanes) {
  const [left, right] = [centreOf(lanes, from), centreOf(lanes, to)].sort((a, b) => a - b);
  if (from === to) return [left - 1, right + 1];
  return [[from, to].includes(clientLane) ? 1 : left, right];
}

// Puts each mark in the first row below the earlier marks that it would cover. An arrow is below
// all earlier marks, except that messages of the same kind can share a row.
function placeMarks(marks, lanes) {
  const placed = [];
  for (const mark of marks) {
    const [left, right] = spanOf(mark, lanes);
    const rowAfter = (other) => {
      const overlaps = other.right > left && right > other.left;
      if (mark.from === mark.to) return overlaps ? other.row + 1 : 1;
      const isSameKind = mark.kind !== undefined && mark.kind === other.kind;
      return other.row + (overlaps || !isSameKind ? 1 : 0);
    };
    placed.push({ ...mark, left, right, row: Math.max(1, ...placed.map(rowAfter)) });
  }
  return placed;
}

function markElement({ from, to, className, text, kind, row, left, right }, lanes) {
  const direction = lanes.indexOf(from) < lanes.indexOf(to) ? "rightward" : "leftward";
  const colour = kind === undefined ? "" : `;color:var(--k${hue(kind)})`;
  return html(
    "span",
    {
      class: `${from === to ? "spot" : `shaft ${direction}`} ${className}`,
      style: `grid-area:${row}/${left}/auto/${right}${colour}`,
      title: text,
    },
    html("span", { class: "label" }, text),
  );
}

function sketchOf(step, lanes, faults, density) {
  const last = step.events.at(-1);
  const position = links.story.steps.indexOf(step);
  const active = faults.filter(({ since, end }) => since <= position && last < end);
  const lifelines = lanes.slice(1).map((lane) => {
    const fault = active.find(({ node }) => node === lane);
    const style = `grid-column:${centreOf(lanes, lane) - 1}/span 2`;
    return html("span", { class: `lifeline ${fault?.kind ?? ""}`, style });
  });
  const marks = placeMarks(marksOf(step, density), lanes).map((mark) => markElement(mark, lanes));
  // Screen readers get the step's sentence instead.
  return html("span", { class: "sketch", "aria-hidden": "true" }, ...lifelines, ...marks);
}
