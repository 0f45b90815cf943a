// step.js: binds the debugger's keys and buttons to its actions, and starts the page.

const onSelected = (verb) => () => actOnMessage(verb, selectedMessage());
const onNode = (title, action) => () => askNode(title, action);

// Maps each key to its description and its action. A button with data-key does the same.
const commands = {
  " ": ["Deliver the selected message; 1 to 9 deliver by number", onSelected("deliver")],
  x: ["Drop the selected message", onSelected("drop")],
  d: ["Duplicate the selected message", onSelected("duplicate")],
  ArrowDown: ["Select the next message", () => moveSelection(1)],
  ArrowUp: ["Select the previous message", () => moveSelection(-1)],
  p: ["Send a put", onNode("Send a put to…", (node) => sendRequest("put", node))],
  g: ["Send a get", onNode("Send a get to…", (node) => sendRequest("get", node))],
  k: ["Edit the next request's client, key and value", () => requestFields.client.select()],
  f: ["Finish an operation, delivering only its own messages", askFinish],
  t: ["Fire a node's next timer", onNode("Fire the next timer of…", fireTimer)],
  c: ["Crash or restart a node", onNode("Crash or restart…", togglePower)],
  i: ["Repeat the last step with a crash between two effects", askCrashPoint],
  l: ["Cut or reconnect a link", onNode("Change a link of…", askLink)],
  w: ["Let 100 ms pass: timers fire, but messages keep waiting", () => act("wait 100")],
  n: ["Run normally for 100 ms: timers fire, and messages arrive", () => act("run 100")],
  v: ["Heal all faults, read every key, and check that nothing is lost", () => act("verify")],
  ":": ["Type any scenario command", askCommand],
  ArrowLeft: ["Go back a step (also PageUp)", () => seek(session.position - 1)],
  ArrowRight: ["Run the next step (also PageDown)", () => seek(session.position + 1)],
  Home: ["Go to the start", () => seek(0)],
  End: ["Go to the last step", () => seek(Infinity)],
  h: ["List the steps, and go to one", askStep],
  b: ["Return to another branch", askBranch],
  r: ["Rebuild your code, and rerun the same steps", rebuild],
  e: ["Rerun the steps with another program or quorum", askSettings],
  s: ["Save the steps as your own test", askSave],
  u: ["Unfold or fold the diagram", toggleFolding],
  "?": ["Show all keys and symbols", () => element("manual").showModal()],
};
const keyAliases = { PageUp: "ArrowLeft", PageDown: "ArrowRight" };
const keyNames = { " ": "Space", ArrowDown: "↓", ArrowUp: "↑", ArrowLeft: "←", ArrowRight: "→" };

// Even if the steps cannot run, the user can still save them or fix the underlying problem.
const keysWithoutRun = ["r", "e", "s", "?"];

function actionOf(name) {
  if (!state && !keysWithoutRun.includes(name)) return undefined;
  if (/^[1-9]$/.test(name)) return () => actOnMessage("deliver", waitingMessages()[name - 1]);
  if (name === "Escape") return () => notify("");
  return commands[keyAliases[name] ?? name]?.[1];
}

function onKey(key) {
  if (!isShortcut(key) || element("manual").open) return;
  if (dialog.open) return dialog.querySelector(".menu") ? onMenuKey(key) : undefined;
  if (key.target.matches("#request input"))
    return ["Enter", "Escape"].includes(key.key) ? focusCards() : undefined;
  if (key.key === " " && key.target.matches("button:not(.deliver)")) return; // presses the button
  if (/Arrow(Up|Down)/.test(key.key) && !key.target.closest("#cards")) return; // scrolls
  const action = actionOf(key.key);
  if (!action) return;
  key.preventDefault();
  if (!key.repeat || queue.length === 0) perform(action);
}

// After a click on a button, Space must neither press it again nor type into a field.
function onMouseDown(down) {
  if (!down.target.closest("button")) return;
  down.preventDefault();
  focusCards();
}

function onRowDoubleClick({ target }) {
  const index = Number(target.closest("[data-row]")?.dataset.row);
  const step = state.results.findIndex((result) => result.events > index);
  if (step !== none) perform(() => seek(step));
}

function bindControls() {
  const capOf = (name) => keyCap(keyNames[name] ?? name);
  for (const [name, [text]] of Object.entries(commands))
    element("keys").append(html("div", {}, html("dt", {}, capOf(name)), html("dd", {}, text)));
  for (const control of document.querySelectorAll("[data-key]")) {
    const [text, action] = commands[control.dataset.key];
    control.title = text;
    onPress(control, action).append(" ", capOf(control.dataset.key));
  }
}

function begin() {
  layout.live = true;
  followTheme();
  buildLegend("Double-click a description to go back to its step.");
  element("timeline").addEventListener("change", ({ target: { valueAsNumber } }) =>
    perform(() => seek(valueAsNumber)),
  );
  element("list").addEventListener("dblclick", onRowDoubleClick);
  // Ignore errors here. The next action will hit the same error and report it.
  requestFields.key.addEventListener("input", () => previewKey().catch(() => {}));
  for (const kind of ["click", "dblclick"]) addEventListener(kind, ignoreRepeatedClick, true);
  addEventListener("mousedown", onMouseDown);
  addEventListener("keydown", onKey);
  refocusAfterClicks(focusCards);
  focusCards();
  scroller.addEventListener("scroll", onScroll, { passive: true });
  new ResizeObserver(() => state && renderDiagram()).observe(scroller);
  perform(async () => {
    await openSession();
    if (session.puzzle) adaptCommandsToPuzzle();
    bindControls();
    await seek(session.wanted).finally(() => state ?? renderWithoutRun());
  });
}

begin();
