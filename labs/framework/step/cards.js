// cards.js: shows the pending operations, and each node's store, timer and waiting messages.

const softLine = (text) => html("p", { class: "soft" }, text);
const durationText = (microseconds) => `${Number((microseconds / 1000).toFixed(1))} ms`;

// The ID lets the button keep the focus when its card is rendered again.
const nodeButton = (node, name, title, action, text) =>
  button({ id: `${name}-${node.id}`, title }, action, text);

function operationLines() {
  const title = "Deliver this operation's messages until it returns. All others keep waiting.";
  const pending = state.pending.map((operation) =>
    html(
      "div",
      { class: `pending ${operation.do}` },
      html("span", {}, pendingText(operation)),
      button({ title }, () => act(operation.finish), "Finish"),
    ),
  );
  const results = [...operations.values()]
    .filter(({ end }) => end !== none)
    .sort((a, b) => b.end - a.end)
    .slice(0, 3)
    .map(({ client, words, outcome }) =>
      html("p", { class: "result" }, `${client}: ${words} → `, html("b", {}, outcome)),
    );
  return [
    ...(pending.length > 0 ? pending : [softLine("No pending operations")]),
    ...(results.length > 0 ? [html("h3", {}, "Results, newest first"), ...results] : []),
  ];
}

// The simulator decodes a store with the student's code, which may be broken or unfinished. As a
// fallback, this function lists the raw store entries from the trace for the keys that clients
// used.
function rawStoreLines(node) {
  const keys = new Set([...operations.values()].map(({ key }) => key));
  const lines = [...storeAt(node.id, events.length)]
    .filter(([key]) => keys.has(key.slice(1)))
    .map(([key, put]) => html("p", {}, `On disk: ${storeKeyText(key)} = ${storedText(put)}`));
  return lines.length > 0 ? lines : [softLine("Nothing stored")];
}

const beforeLastStep = (node) => state.nodes_before.find(({ id }) => id === node.id) ?? node;

// Shows the values that the node reports, and marks them if the last step has changed them.
function valueLines(node) {
  const tag = node.values === beforeLastStep(node).values ? "p" : "ins";
  return node.values ? [html(tag, {}, node.values)] : [];
}

// Marks the entries that the last step has written or removed.
function storeLines(node) {
  const before = beforeLastStep(node).store;
  const name = ({ key, hint_for }) => (hint_for ? `${key} (hint for n${hint_for})` : key);
  const text = (entry) => `${name(entry)} = ${entry.text}`;
  const unchanged = new Set(before.map(text));
  const names = new Set(node.store.map(name));
  const lines = [
    ...node.store.map((entry) => html(unchanged.has(text(entry)) ? "p" : "ins", {}, text(entry))),
    ...before.filter((old) => !names.has(name(old))).map((old) => html("del", {}, text(old))),
  ];
  return lines.length > 0 ? lines : rawStoreLines(node);
}

// Lists the keys that each node replicates, including the key of the next request. The lists are
// omitted if all nodes replicate all keys.
function renderReplicas() {
  const used = new Set([...operations.values()].map(({ key }) => key));
  const isNextKeyNew = used.size === 0 || requestFields.key.value !== "";
  const owners = Object.entries(state.owners).filter(([key]) => used.has(key) || isNextKeyNew);
  const isOmitted = owners.every(([, ids]) => ids.length === state.nodes.length);
  for (const node of state.nodes) {
    const keys = owners.filter(([, ids]) => ids.includes(node.id)).map(([key]) => key);
    const text = keys.length > 0 ? `Replica of ${keys.join(", ")}` : "Not a replica";
    element(`replicas-${node.id}`).textContent = isOmitted ? "" : text;
  }
}

function timerLine(node) {
  if (!node.timer) return html("p", { class: "timer soft" }, "No timer");
  const set = events.findLast(
    ({ kind, fields }) =>
      kind === "timer" && fields.n === node.id && fields.timer === node.timer.timer,
  );
  const name = set?.tags.name;
  const title = name ? `${name[0].toUpperCase()}${name.slice(1)} timer` : "Timer";
  return html(
    "p",
    { class: "timer", title: set ? `#${set.fields.i} ${set.what}` : null },
    `${title} in ${durationText(node.timer.in_us)}`,
    nodeButton(node, "fire", "Let time pass until this timer fires", () => fireTimer(node), "Fire"),
  );
}

function messageItem(group, index) {
  const [waiting] = group;
  const message = messages.get(waiting.m);
  const { task, relation } = events[message.begin].tags;
  // Background tasks and keyless messages, such as probes, do not belong to a client operation.
  const operation =
    !task && events[message.send].fields.key !== undefined && operations.get(message.op);
  const isLate = operation && operation.end !== none;
  const purpose = operation && `${operation.do} by ${operation.client}${isLate ? " (ended)" : ""}`;
  const details = [`from n${message.from}`, task, purpose, relation].filter(Boolean);
  const count = html("b", { class: "count", title: "Identical messages" }, `×${group.length} `);
  const control = (verb, attributes, ...children) =>
    button({ class: verb, ...attributes }, () => actOnMessage(verb, waiting), ...children);
  const label = (verb) => `${verb} ${message.title} from n${message.from}`;
  const item = html(
    "li",
    { class: isLate ? "message late" : "message", "data-waiting": waiting.m },
    control(
      "deliver",
      { title: `deliver ${waiting.select}` },
      ...digitCap(index),
      html("b", { style: `color:var(--k${hue(message.label)})` }, message.title),
      ` ${contentsOf(message)} `,
      group.length > 1 ? count : "",
      html("small", {}, details.join(" · ")),
    ),
  );
  if (waiting.droppable)
    item.append(
      control("duplicate", { title: "Duplicate (d)", "aria-label": label("copy") }, "copy"),
      control("drop", { title: "Drop (x)", "aria-label": label("drop") }, "✕"),
    );
  item.addEventListener("pointermove", () => selectMessage(waiting));
  item.addEventListener("focusin", () => selectMessage(waiting));
  return item;
}

function linkButtons(node) {
  const peers = state.nodes.filter((peer) => peer !== node);
  const buttons = [...peers, node].map((peer) => {
    const { isCut, text, toggle } = linkControl(node, peer);
    const id = `link-${node.id}-${peer.id}`;
    const attributes = { id, title: `${text} (l)`, "aria-pressed": String(isCut) };
    return button(attributes, toggle, peer === node ? "all" : `n${peer.id}`);
  });
  return html("span", { class: "links", hidden: peers.length === 0 }, "Cut", ...buttons);
}

function nodeCard(node) {
  const cuts = new Set(state.cuts.map(([from, to]) => `${from}>${to}`));
  const faults = [
    node.state !== "up" && node.state,
    state.cuts.flat().includes(node.id) && cutText(cuts, node.id),
  ];
  const first = waitingMessages().indexOf(node.messages[0]);
  return html(
    "article",
    { id: `node-${node.id}`, class: node.state, "aria-label": `Node ${node.id}` },
    html(
      "div",
      { class: "controls" },
      html("h2", {}, `n${node.id}`),
      nodeButton(node, "put", "Send a put to this node (p)", () => sendRequest("put", node), "Put"),
      nodeButton(node, "get", "Send a get to this node (g)", () => sendRequest("get", node), "Get"),
      nodeButton(node, "power", "Crash or restart (c)", () => togglePower(node), powerVerb(node)),
      linkButtons(node),
    ),
    ...faults.filter(Boolean).map((text) => html("p", { class: "fault" }, text)),
    html("div", { class: "values" }, ...valueLines(node)),
    html("div", { class: "store" }, html("h3", { id: `replicas-${node.id}` }), ...storeLines(node)),
    timerLine(node),
    html("h3", {}, `Incoming messages: ${node.messages.length}`),
    html("ul", {}, ...inboxOf(node).map((group, i) => messageItem(group, first + i))),
  );
}

// Highlights a message in its card, and its arrow in the diagram.
function selectMessage(message) {
  selectedNumber = message?.m ?? null;
  const selector = `[data-waiting="${selectedNumber}"], [data-message="${selectedNumber}"]`;
  for (const item of document.querySelectorAll(".selected")) item.classList.remove("selected");
  for (const item of document.querySelectorAll(selector)) item.classList.add("selected");
}

function renderCards() {
  element("cards").classList.toggle("compact", !state.held);
  element("operations").replaceChildren(...operationLines());
  element("nodes").replaceChildren(...state.nodes.map(nodeCard));
  renderReplicas();
  suggestRequest();
}
