// parts.js: draws the elements of the diagram: messages, event markers and violations.

const svgNamespace = "http://www.w3.org/2000/svg";
const element = (id) => document.getElementById(id);
const picture = element("picture");

function html(tag, attributes = {}, ...children) {
  const created = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes))
    if (value !== null && value !== false) created.setAttribute(name, value);
  created.append(...children);
  return created;
}

function svg(tag, attributes = {}, text = null) {
  const created = document.createElementNS(svgNamespace, tag);
  for (const [name, value] of Object.entries(attributes))
    if (value !== null) created.setAttribute(name, value);
  if (text !== null) created.textContent = text;
  return created;
}

const short = (text, maxLength) =>
  text.length > maxLength ? text.slice(0, maxLength - 1) + "…" : text;
const hue = (label) => kindsInOrder.indexOf(label) % 8;

// The highlighted events (null means all) and the selected operation.
const highlight = { events: null, operation: null };
const dim = (index) => (highlight.events && !highlight.events.has(index) ? " dim" : "");

// ---- Messages ----

// Labels can drop text that does not fit, because the description column shows it in full.
const fitsBetweenNodes = (text) => text.length <= layout.maxLabelLength;

// Duplicates come from the network, or from a test that plays the part of a node.
const isDuplicate = (message) => message.copy || events[message.send].tags.duplicate;

function labelOf(message) {
  const value = message.value === undefined ? "" : ` "${message.value}"`;
  const version = message.version ?? (versionLabels.includes(message.label) ? "0.0" : "");
  const brief = `${message.title} ${version}`.trimEnd();
  const { name } = events[message.send].tags;
  const shortest = name ? short(name, layout.maxLabelLength) : message.label;
  return [brief + value, brief].find(fitsBetweenNodes) ?? shortest;
}

function head(x, y, angle, className) {
  return svg("path", {
    d: "M0,0 L-9,-4 L-9,4 Z",
    class: className,
    transform: `translate(${x},${y}) rotate(${angle})`,
  });
}

// Draws the cross that marks a lost message. `side` is 1 for a label on the right, -1 on the left.
function cross(group, x, y, why, text = why, side = 1) {
  group.append(svg("path", { class: "cross", d: `M${x - 5},${y - 5} l10,10 m0,-10 l-10,10` }));
  if (why === "cut")
    // add a bar for a partition
    group.append(svg("path", { class: "cross", d: `M${x - side * 9},${y - 8} v16` }));
  group.append(
    svg(
      "text",
      { class: "why", x: x + side * 11, y: y + 4, "text-anchor": side > 0 ? "start" : "end" },
      text,
    ),
  );
}

// Draws a message from a node to itself as a loop on the right.
function drawLoop(group, message, y1, y2) {
  const x = layout.x.get(message.from);
  const out = Math.min(34, layout.nodeWidth / 3);
  group.append(
    svg("path", {
      class: `arrow k${hue(message.label)}`,
      d: `M${x},${y1} C${x + out},${y1 + 4} ${x + out},${y2 - 2} ${x + 5},${y2}`,
    }),
    head(x + 4, y2, 172, `f${hue(message.label)}`),
  );
}

// Draws a message that is waiting for delivery as a line to the end of the receiver's axis.
function drawWaiting(group, message, y1) {
  const [x1, x2] = [layout.x.get(message.from), layout.x.get(message.to)];
  const y2 = layout.height - 10;
  const bend = x1 === x2 ? x1 + 30 : (x1 + x2) / 2;
  group.append(
    svg("path", {
      class: `arrow waiting k${hue(message.label)}`,
      d: `M${x1},${y1} Q${bend},${(y1 + y2) / 2} ${x2},${y2}`,
    }),
    svg("circle", { class: `arrow k${hue(message.label)}`, cx: x2, cy: y2, r: 3.5 }),
  );
}

function drawMessage(message) {
  const x1 = layout.x.get(message.from);
  const x2 = layout.x.get(message.to);
  const seesBegin = isVisible(message.begin) && x1 !== undefined;
  const seesEnd = isVisible(message.end) && (message.lost !== null || x2 !== undefined);
  if (!seesBegin && !seesEnd) return null;
  const dimmed =
    highlight.events &&
    !(
      highlight.events.has(message.begin) &&
      (message.end === none || message.lost !== null || highlight.events.has(message.end))
    );
  const group = svg("g", {
    "data-message": message.number,
    class: dimmed ? "dim" : "",
    "data-end": message.end === none ? "open" : message.lost !== null ? "lost" : "received",
    "data-copy": message.copy ? "yes" : null,
  });
  const y1 = yOf(message.begin);
  const y2 = message.end === none ? y1 + 16 : yOf(message.end);
  const color = `k${hue(message.label)}`;
  if (message.from === message.to && seesBegin && seesEnd && message.lost === null) {
    drawLoop(group, message, y1, y2);
    return group;
  }
  if (layout.live && message.end === none) {
    drawWaiting(group, message, y1);
    return group;
  }
  // A folded row can contain several lost messages. Their arrows are unlabelled, so extend each one
  // almost to its receiver.
  const endRow = layout.rows[layout.rowOf[message.end]];
  const sharesRow = endRow?.events.length > 1;
  const side = message.from < message.to ? 1 : -1;
  let from = [x1, y1];
  let to = [x2, y2];
  if (!seesBegin || x1 === undefined) from = [to[0] - side * 34, y2 - 12];
  if ((!seesEnd && message.end !== none) || x2 === undefined) to = [from[0] + side * 34, y1 + 12];
  if (message.end === none) to = [from[0] + side * 0.3 * layout.nodeWidth, y1 + 20];
  if (message.lost !== null && x2 !== undefined) {
    // End a lost message's arrow near the sender's line, or near the receiver's line if the message
    // got that far. The arrow must never end on an unrelated node's line.
    const far = sharesRow || message.lost === "down" || message.lost === "malformed";
    to = [far ? x2 - side * 0.2 * layout.nodeWidth : x1 + side * 0.3 * layout.nodeWidth, y2];
    if (message.from === message.to) to = [x1 + 24, y2];
    if (sharesRow && crossesClientArrow(message, endRow.events)) to[1] += wrappedLine;
  }
  const copy = isDuplicate(message) ? " copy" : "";
  group.append(svg("path", { class: `arrow ${color}${copy}`, d: `M${from} L${to}` }));
  if (message.lost !== null) {
    cross(
      group,
      to[0],
      to[1],
      message.lost,
      sharesRow ? "" : `${message.lost} → n${message.to}`,
      message.from > message.to ? -1 : 1,
    );
  } else if (message.end === none) {
    group.append(svg("circle", { class: `arrow ${color}`, cx: to[0], cy: to[1], r: 3.5 }));
  } else {
    const angle = (Math.atan2(to[1] - from[1], to[0] - from[0]) * 180) / Math.PI;
    group.append(
      head(
        to[0] - (seesEnd ? Math.cos((angle * Math.PI) / 180) * 4 : 0),
        to[1] - (seesEnd ? Math.sin((angle * Math.PI) / 180) * 4 : 0),
        angle,
        `f${hue(message.label)}`,
      ),
    );
  }
  return group;
}

// Draws a message's label in the row of its send or receive event, so that it overlaps no other
// text. A message from a node to itself is labelled on the left, because its loop is drawn on the
// right.
function drawLabels(group, event) {
  const message = messageOf(event);
  const x = layout.x.get(event.kind === "recv" ? message.to : message.from);
  if (x === undefined) return;
  const right = message.from < message.to;
  const y = yOf(event.index);
  const away = { x: x + (right ? 9 : -9), y: y - 2, "text-anchor": right ? "start" : "end" };
  group.append(
    svg(
      "text",
      { ...away, class: `f${hue(message.label)}` },
      (isDuplicate(message) && event.kind === "recv" ? "copy: " : "") + labelOf(message),
    ),
  );
}

// ---- Event markers, one shape per kind ----

const alarm = "M-5,-12 H5 L12,-5 V5 L5,12 H-5 L-12,5 V-5 Z";
const alarmSign = "M-2,-7 H2 L1.3,2 H-1.3 Z M-1.5,4 H1.5 V7 H-1.5 Z"; // an exclamation mark

const star = "M0,-8 L2,-2 L8,0 L2,2 L0,8 L-2,2 L-8,0 L-2,-2 Z";
const shapes = {
  open: ["M-6,5 L0,-6 L6,5 Z", "mark full"],
  crash: ["M-7,-7 L7,7 M7,-7 L-7,7", "mark bad"],
  send: ["M-3,0 a3,3 0 1 0 6,0 a3,3 0 1 0 -6,0", "mark"],
  recv: ["M-4,0 a4,4 0 1 0 8,0 a4,4 0 1 0 -8,0", "mark full"],
  copy: ["M-6,-5 h7 v7 h-7 Z M-2,-1 h7 v7 h-7 Z", "mark"],
  timer: ["M-6,0 a6,6 0 1 0 12,0 a6,6 0 1 0 -12,0 M0,-4 V0 L3,2", "mark"],
  fire: ["M-6,0 a6,6 0 1 0 12,0 a6,6 0 1 0 -12,0 M0,-4 V0 L3,2 M-8,-6 l3,-3 M8,-6 l-3,-3", "mark"],
  cancel: ["M-6,0 a6,6 0 1 0 12,0 a6,6 0 1 0 -12,0 M-7,7 L7,-7", "mark"],
  put: ["M-6,-5 c0,-3 12,-3 12,0 v10 c0,3 -12,3 -12,0 Z M-6,-5 c0,3 12,3 12,0", "mark"],
  delete: ["M-6,-5 c0,-3 12,-3 12,0 v10 c0,3 -12,3 -12,0 Z M-7,7 L7,-7", "mark"],
  sync: ["M-6,-3 H6 M-6,3 H6", "mark"],
  note: ["M-6,-5 h12 v8 h-7 l-3,4 v-4 h-2 Z", "mark"],
  request: ["M-5,-5 h10 v10 h-10 Z", "mark full"],
  reply: ["M-5,-5 h10 v10 h-10 Z", "mark"],
  pause: ["M-5,-6 h3 v12 h-3 Z M2,-6 h3 v12 h-3 Z", "mark full"],
  resume: ["M-5,-6 L6,0 L-5,6 Z", "mark full"],
  slow: [star, "mark"],
  skew: [star, "mark full"],
  full: ["M-6,-5 c0,-3 12,-3 12,0 v10 c0,3 -12,3 -12,0 Z", "mark full"],
  room: [star, "mark"],
  fail: ["M-6,-5 c0,-3 12,-3 12,0 v10 c0,3 -12,3 -12,0 Z M-7,7 L7,-7", "mark bad"],
  wipe: ["M-6,-5 c0,-3 12,-3 12,0 v10 c0,3 -12,3 -12,0 Z M-7,7 L7,-7 M-7,-7 L7,7", "mark bad"],
};

function markLabel(event) {
  const { kind, fields } = event;
  if (kind === "put") return `${storeKeyText(fields.key)} = ${storedText(fields)}`;
  if (kind === "delete") return `${storeKeyText(fields.key)} deleted`;
  if (kind === "note") return fields.text;
  if (kind === "fire") return event.tags.name ?? "timer fires";
  if (kind === "slow") return `× ${fields.factor}`;
  if (kind === "skew") return `clock ${fields.ms > 0 ? "+" : ""}${fields.ms} ms`;
  if (kind === "crash") return "crash";
  if (kind === "wipe") return "disk lost";
  if (kind === "full") return "disk full";
  if (kind === "room") return "disk space freed";
  if (kind === "fail") return fields.what === "full" ? "put failed" : "sync failed";
  if (kind === "open") return "starts";
  return null;
}

function drawMark(event) {
  const { kind, fields, index } = event;
  const message = messageOf(event);
  const shape = shapes[kind];
  const x = layout.x.get(kind === "copy" && message ? message.from : fields.n);
  if (!shape || x === undefined || kind === "invoke") return null;
  const y = yOf(index);
  const group = svg("g", { "data-event": index, class: dim(index).trim() });
  const text = markLabel(event);
  group.append(svg("path", { d: shape[0], class: shape[1], transform: `translate(${x},${y})` }));
  if (message && (kind === "send" || kind === "recv")) drawLabels(group, event);
  if (text && fitsBetweenNodes(text))
    group.append(svg("text", { x: x + 12, y: y + 4, class: kind === "note" ? "note" : "" }, text));
  return group;
}

// Draws a row's marker. A folded handler uses the symbol of its triggering event, or the disk
// symbol if it writes to the store.
function drawRow(row) {
  const { event } = row;
  if (event.kind === "cut" || event.kind === "join") return row.events.map(drawCut);
  if (event.kind === "violation") return [drawViolation(event)];
  const mark = drawMark(row.events.find(({ kind }) => kind !== "invoke") ?? event);
  if (row.events.slice(1).some(({ kind }) => kind === "put")) {
    mark?.firstChild.setAttribute("d", shapes.put[0]);
    mark?.firstChild.setAttribute("class", shapes.put[1]);
  }
  return [mark];
}

function drawCut(event) {
  const from = layout.x.get(event.fields.from);
  const to = layout.x.get(event.fields.to);
  const y = yOf(event.index);
  if (from === undefined || to === undefined) return null;
  const group = svg("g", { "data-event": event.index, class: dim(event.index).trim() });
  const side = from < to ? 1 : -1;
  const middle = from + side * 0.4 * layout.nodeWidth; // between two node lines
  group.append(
    svg("path", { class: "cutline", d: `M${from + side * 8},${y} H${to - side * 8}` }),
    head(to - side * 4, y, side > 0 ? 0 : 180, "cutline-head"),
  );
  if (event.kind === "cut")
    group.append(svg("path", { class: "cross", d: `M${middle - 3},${y - 7} v14 m6,-14 v14` }));
  else if (!filter.folded)
    group.append(svg("text", { x: middle, y: y - 2, "text-anchor": "middle" }, "healed"));
  return group;
}

function drawViolation(event) {
  const y = yOf(event.index);
  const x = layout.x.get(event.fields.n) ?? layout.pictureWidth - 16;
  const group = svg("g", { "data-violation": event.index });
  group.append(
    svg("path", { class: "breach", d: `M${gutterWidth},${y} H${layout.pictureWidth}` }),
    svg("path", { class: "alarm", d: alarm, transform: `translate(${x},${y})` }),
    svg("path", { class: "alarm-sign", d: alarmSign, transform: `translate(${x},${y})` }),
  );
  return group;
}

// Draws arrows for the real-time order of a violation's operations, as observed by the clients.
function drawOrder(event) {
  const ops = (event.fields.ops ?? []).map((op) => operations.get(op)).filter(Boolean);
  const group = svg("g", { class: "order" });
  for (const first of ops)
    for (const then of ops)
      if (
        isVisible(first.end) &&
        isVisible(then.invoke) &&
        first.end < then.invoke &&
        first.how !== "unknown" &&
        !ops.some((o) => o.invoke > first.end && o.end !== none && o.end < then.invoke)
      ) {
        const x1 = laneMiddle(first.client);
        const x2 = laneMiddle(then.client);
        const y1 = yOf(first.end) + 9;
        const y2 = yOf(then.invoke) - 11;
        group.append(
          svg("path", { class: "breach", d: `M${x1},${y1} L${x2},${y2}` }),
          head(x2, y2, (Math.atan2(y2 - y1, x2 - x1) * 180) / Math.PI, "alarm"),
          svg(
            "text",
            {
              class: "breach-text",
              x: (x1 + x2) / 2,
              y: (y1 + y2) / 2 + 4,
              "text-anchor": "middle",
            },
            y2 - y1 > 24 ? "ended before" : "",
          ),
        );
      }
  return group;
}
