// layout.js: filters the events, groups them into rows and computes their positions. Time runs
// downwards. The columns are, from left to right, clients, nodes and event descriptions.

const rowHeight = 22;
const gapHeight = 18;
const headHeight = 28;
const gutterWidth = 104;

const filter = {
  key: null,
  hiddenNodes: new Set(),
  hiddenLabels: new Set(),
  hiddenGroups: new Set(),
  only: false,
  folded: true,
};

const groupOf = {
  timer: "timers",
  fire: "timers",
  cancel: "timers",
  put: "store",
  delete: "store",
  sync: "store",
  note: "notes",
  crash: "faults",
  open: "faults",
  cut: "faults",
  join: "faults",
  pause: "faults",
  resume: "faults",
  slow: "faults",
  skew: "faults",
  wipe: "faults",
  full: "faults",
  room: "faults",
  fail: "faults",
  phase: "faults",
};

// `lane` maps each client to the x position and width of its column. `live` means that the run can
// continue, so that messages in flight may still arrive.
const layout = { rows: [], rowOf: [], height: 0, x: new Map(), lane: new Map(), live: false };

function isShown(event) {
  const { kind, fields } = event;
  const message = messageOf(event);
  if (kind === "violation") return true;
  if (message) {
    if (filter.hiddenLabels.has(message.label)) return false;
    if (filter.hiddenNodes.has(kind === "recv" ? message.to : message.from)) return false;
  } else if (["cut", "join"].includes(kind)) {
    if (filter.hiddenNodes.has(fields.from) || filter.hiddenNodes.has(fields.to)) return false;
  } else if (fields.n !== undefined && kind !== "invoke" && filter.hiddenNodes.has(fields.n)) {
    return false;
  }
  if (groupOf[kind] && filter.hiddenGroups.has(groupOf[kind])) return false;
  if (groupOf[kind] === "faults")
    // The key filter does not apply to faults, because a fault affects every key.
    return (
      !filter.only ||
      explaining.has(event.index) ||
      (event.index >= brokenSpan[0] && event.index <= brokenSpan[1])
    );
  if (filter.key !== null && event.key !== filter.key && fields.key !== filter.key) return false;
  return !filter.only || involved.has(event.op) || explaining.has(event.index);
}

const wrappedLine = 16;
const wrappedIndent = 11; // in characters; must match page.css

// A client's arrow is on the left of its node. If a message in that direction is lost in the same
// row, its cross moves to the second line.
const crossesClientArrow = (message, row) =>
  message?.to < message?.from && row.some(({ kind }) => ["request", "reply"].includes(kind));

// Computes the height of a wrapped description, which is set in a monospaced font.
function heightOf({ who, what, events: folded }) {
  const columns = Math.floor((layout.descriptionWidth - 16) / 7.3) - wrappedIndent;
  let count = 1;
  let used = Math.max(0, who.length - 8);
  for (const word of what.split(" ")) {
    if (used > 0 && used + word.length > columns) {
      count++;
      used = 0;
    }
    count += Math.max(0, Math.ceil(word.length / columns) - 1);
    used += ((word.length - 1) % columns) + 2;
  }
  const lost = folded.filter(({ kind }) => kind === "lose").map(messageOf);
  if (lost.some((message) => crossesClientArrow(message, folded))) count = Math.max(count, 2);
  return rowHeight + (count - 1) * wrappedLine;
}

// Groups the events into rows. A normal row has a list of `events`, and `event` is the first of
// them. A gap row is a placeholder for `count` events that are filtered out.
function groupRows() {
  const rows = [];
  const routine = filter.folded ? routineEvents() : new Set();
  for (const event of events) {
    const last = rows.at(-1);
    if (routine.has(event.index)) continue;
    if (!isShown(event)) {
      if (last?.gap) last.count++;
      else rows.push({ gap: true, first: event.index, count: 1 });
    } else if (filter.folded && last?.events && continuesRow(last.events, event)) {
      last.events.push(event);
    } else {
      rows.push({ event, events: [event], first: event.index });
    }
  }
  return rows;
}

function placeRows() {
  let y = headHeight;
  layout.rows = groupRows();
  layout.rowOf = new Int32Array(events.length).fill(none);
  layout.rows.forEach((row, number) => {
    for (const event of row.events ?? []) layout.rowOf[event.index] = number;
    if (!row.gap) Object.assign(row, describeRow(row.events));
    row.y = y;
    row.height = row.gap ? gapHeight : heightOf(row);
    row.middle = y + Math.min(row.height, rowHeight) / 2;
    y += row.height;
  });
  layout.height = y + 40;
}

const clamp = (low, value, high) => Math.max(low, Math.min(high, value));

function laneMiddle(client) {
  const { x, width } = layout.lane.get(client);
  return x + width / 2;
}

// Positions the client columns. Clients with no visible operations get a narrow column.
function placeLanes(available) {
  const busy = new Set(
    [...operations.values()]
      .filter(
        ({ invoke, end }) => isShown(events[invoke]) || (end !== none && isShown(events[end])),
      )
      .map((operation) => operation.client),
  );
  const wide = clamp(56, (available - 30 * (clients.length - busy.size)) / (busy.size || 1), 104);
  let x = gutterWidth;
  layout.lane = new Map();
  for (const client of clients) {
    const width = busy.has(client) ? wide : 30;
    layout.lane.set(client, { x, width, busy: busy.has(client) });
    x += width;
  }
  return x;
}

function placeColumns(width) {
  const shown = nodes.filter((node) => !filter.hiddenNodes.has(node));
  const minNodeWidth = 76;
  const lanesEnd = placeLanes(width * 0.68 - gutterWidth - (shown.length + 1) * minNodeWidth);
  // Leave space for labels on the outer side of the first and last node.
  const nodeWidth = clamp(minNodeWidth, (width * 0.6 - lanesEnd) / (shown.length + 1), 190);
  const margin = nodeWidth / 2;

  layout.maxLabelLength = Math.floor((nodeWidth - 12) / 6); // in characters
  layout.nodeWidth = nodeWidth;
  const left = lanesEnd + margin;
  layout.x = new Map(shown.map((node, i) => [node, left + (i + 0.5) * nodeWidth]));
  layout.pictureWidth = left + shown.length * nodeWidth + margin;
  layout.descriptionWidth = Math.max(300, width - layout.pictureWidth - 4);
  layout.width = layout.pictureWidth + layout.descriptionWidth;
}

// Finds the row at a y coordinate by binary search. Returns the last row if y is below all rows.
function rowAt(y) {
  let low = 0;
  let high = layout.rows.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (layout.rows[middle].y <= y) low = middle;
    else high = middle - 1;
  }
  return low;
}

// Returns the y coordinate of an event or, if it is hidden, of its placeholder row.
function yOf(index) {
  if (index >= events.length) return layout.height - 30;
  const row = layout.rowOf[index];
  if (row !== none) return layout.rows[row].middle;
  let low = 0;
  let high = layout.rows.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (layout.rows[middle].first <= index) low = middle;
    else high = middle - 1;
  }
  return layout.rows.length ? layout.rows[low].middle : headHeight;
}

const isVisible = (index) => index !== none && layout.rowOf[index] !== none;
