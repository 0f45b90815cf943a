// actions.js: turns the user's choices into commands of the scenario language.

// ---- Messages ----

// The number of the message that Space delivers. It defaults to the oldest one.
let selectedNumber = null;

// Groups a node's identical messages, oldest first. Each group has one card, and an action applies
// to its oldest message.
function inboxOf(node) {
  const groups = new Map();
  for (const waiting of node.messages) {
    const { line } = events[messages.get(waiting.m).send];
    // Compare the text, because JSON.parse rounds 64-bit operation numbers. Truncated payloads
    // cannot be compared.
    const isTruncated = /"payload":.* bytes\)"/.test(line);
    const contents = isTruncated ? line : line.replace(/"[itm]": ?\d+/g, "");
    if (!groups.has(contents)) groups.set(contents, []);
    groups.get(contents).push(waiting);
  }
  return [...groups.values()];
}

const waitingMessages = () => state.nodes.flatMap(inboxOf).map(([oldest]) => oldest);

function selectedMessage() {
  const oldestFirst = waitingMessages().sort((a, b) => a.m - b.m);
  return oldestFirst.find(({ m }) => m === selectedNumber) ?? oldestFirst[0];
}

function moveSelection(by) {
  const all = waitingMessages();
  selectMessage(all.at((all.indexOf(selectedMessage()) + by) % all.length));
  selectedButton()?.focus();
}

function actOnMessage(verb, message) {
  if (!message) throw new Error("No such message is in flight. Start a put or a get, or wait.");
  return act(`${verb} ${message.select}`);
}

// ---- Clients ----

const quoted = (text) => `"${text.replace(/["\\]/g, "\\$&")}"`;

// Returns the first suggestion that is not taken, or else a numbered name.
function unusedName(suggestions, prefix, taken) {
  const numbered = taken.map((_, i) => prefix + (i + 1));
  return [...suggestions, ...numbered].find((name) => !taken.includes(name));
}

// The client, key and value of the next request. An empty field uses its placeholder.
const requestFields = element("request").elements;

const firstKey = "x";

function suggestRequest() {
  const { client, key, value } = requestFields;
  const earlier = [...operations.values()];
  const busy = state.pending.map((operation) => operation.client);
  const written = earlier.map((operation) => operation.value);
  client.placeholder = unusedName(["alice", "bob", "carol", "dave"], "client", busy);
  key.placeholder = earlier.at(-1)?.key ?? firstKey;
  value.placeholder = unusedName([..."abcdefgh"], "v", written);
}

// Fetches the replicas of a key while the user types it. This bypasses the action queue, because a
// click on Put would be ignored while the queue is busy.
async function previewKey() {
  const shown = state;
  const key = requestFields.key.value;
  const reply = await requestRun(session.steps.slice(0, session.position + 1));
  if (state !== shown || key !== requestFields.key.value) return;
  state.owners = reply.owners;
  renderReplicas();
}

async function sendRequest(verb, node) {
  const { client, key, value } = requestFields;
  // The key's placeholder comes from the trace, which truncates long keys.
  const keyWord = key.value ? quoted(key.value) : (state.last_key ?? firstKey);
  const valueWord = quoted(value.value || value.placeholder);
  const operands = verb === "put" ? `${keyWord} ${valueWord}` : keyWord;
  const name = client.value.trim() || client.placeholder;
  // The name becomes the first word of a command, where # would start a comment.
  if (!/^[\p{L}\d_][\p{L}\d_.-]*$/u.test(name))
    throw new Error("Use only letters and digits in a client's name, such as client1.");
  await act(`${name} ${verb} ${operands} at ${node.id}`);
  if (verb === "put") value.value = ""; // the checker identifies puts by their values
}

const pendingText = ({ op, client, node }) => `${client}: ${operations.get(op).words} at n${node}`;

function askFinish() {
  if (state.pending.length === 0) throw new Error("No operation is pending.");
  if (state.pending.length === 1) return act(state.pending[0].finish);
  showMenu(
    "Finish which operation?",
    state.pending.map((pending) => [pendingText(pending), () => act(pending.finish)]),
  );
}

// ---- Nodes and links ----

function askNode(title, action) {
  showMenu(
    title,
    state.nodes.map((node) => [`n${node.id} (${node.state})`, () => action(node)]),
  );
}

const powerVerb = (node) => ({ up: "Crash", down: "Restart", paused: "Resume" })[node.state];
const togglePower = (node) => act(`${powerVerb(node).toLowerCase()} ${node.id}`);
const fireTimer = (node) => act(`fire ${node.id}`);

// Describes the link between two nodes or, if they are the same node, all of its links.
function linkControl({ id }, peer) {
  const peers = peer.id === id ? nodes.filter((other) => other !== id) : [peer.id];
  const isCut = peers.every((other) =>
    state.cuts.some((link) => link.includes(id) && link.includes(other)),
  );
  const verb = isCut ? "reconnect" : "cut";
  return {
    isCut,
    text: `${verb} n${id} ↔ ${peer.id === id ? "all other nodes" : `n${peer.id}`}`,
    toggle: () => act(`${verb} ${id} from ${peers.join(" ")}`),
  };
}

// Lists the choices in node order, so that a digit selects the link to that node.
function askLink(node) {
  const controls = state.nodes.map((peer) => linkControl(node, peer));
  showMenu(
    `Links of n${node.id}`,
    controls.map(({ text, toggle }) => [text, toggle]),
  );
}

const latestEvents = () => events.slice(state.results.at(-2)?.events ?? events.length);

// Returns the effects between which a node could have crashed, if the last step ran on one node.
// A sync is part of the send or reply that follows it.
function crashPoints() {
  const latest = latestEvents();
  const found = latest.filter(({ kind }) =>
    ["put", "delete", "send", "reply", "timer", "cancel"].includes(kind),
  );
  const isOneNode = found.every(({ fields }) => fields.n === found[0].fields.n);
  return isOneNode && !latest.some(({ kind }) => ["crash", "open"].includes(kind)) ? found : [];
}

function askCrashPoint() {
  const points = crashPoints();
  if (points.length < 2) throw new Error("First run a handler that has several effects.");
  const node = points[0].fields.n;
  const { lines } = session.steps[session.position];
  showMenu(
    `Repeat the last step, but crash n${node} between two effects. Unsynced writes are lost.`,
    points
      .slice(1)
      .map((next, i) => [
        `${handlerText([points[i]])}  ✖  ${handlerText([next])}`,
        () => addStep([`crash ${node} after ${i + 1}`, ...lines], session.position - 1),
      ]),
  );
}

// ---- The whole run ----

function askCommand() {
  showForm({
    title: "Run a scenario command",
    fields: { command: "" },
    hint: "For example: show x · expect a · drop all to 3 · wait 2000 · cut 1 to 2",
    submit: "Run",
    action: async ({ command }) => {
      await addStep([command]);
      notify(state.results.at(-1).output);
    },
  });
}

function askSettings() {
  const pairs = [...session.steps[0].lines[0].matchAll(/ (\S+) (\S+)/g)];
  showForm({
    title: "Rerun the steps on another cluster",
    fields: Object.fromEntries(pairs.map(([, name, value]) => [name, value])),
    hint: !state || hasQuorums()
      ? "The program is register in lab 2, vclock or dvv in lab 3, and dynamo in lab 4."
      : "",
    submit: "Rerun",
    action: async (values) =>
      notify(await rerun(`cluster ${Object.entries(values).flat().join(" ")}`)),
  });
}

async function rebuild() {
  notify("Building your code…");
  const { output } = await request("build");
  notify(`${await rerun()}\n${output}`);
}

async function saveAs(name, replace) {
  const { path, saved, remark } = await request("save", { name, replace, steps: session.steps });
  if (!saved) return showMenu(`${path} already exists`, [["Replace it", () => saveAs(name, true)]]);
  session.savedSteps = session.steps;
  if (state) render();
  notify(`Saved ${path}. ${remark}`);
}

function askSave() {
  showForm({
    title: "Save all steps of this branch as a test",
    fields: { name: "my-run" },
    hint: "The test fails as long as these steps expose a bug in your code.",
    submit: "Save",
    action: ({ name }) => saveAs(name, false),
  });
}

function askStep() {
  if (session.steps.length === 1) throw new Error("There are no steps yet.");
  const choice = (step, number) => {
    const label = number > 9 ? `${number}. ` : ""; // the others show their digit key
    const remark = state.results[number]?.skipped ? " (skipped)" : "";
    return [label + stepText(step) + remark, () => seek(number)];
  };
  showMenu("Go to a step", session.steps.map(choice).slice(1));
  dialog.querySelectorAll(".menu button")[session.position - 1]?.focus();
}

function askBranch() {
  if (session.branches.length === 0) throw new Error("To branch, go back and choose differently.");
  const choice = (steps, number) => {
    const fork = Math.min(commonSteps(steps, session.steps), steps.length - 1);
    const text = `step ${fork} of ${steps.length - 1}: ${stepText(steps[fork])}`;
    return [text, () => switchBranch(number)];
  };
  showMenu("Return to the branch with…", session.branches.map(choice));
}
