// session.js: keeps the steps and their branches, and has the server run them.

// A step is { lines, caption }, and step 0 creates the cluster. `position` is the last step that has
// run. It is less than `wanted` if the run stopped early. `branches` holds the lists of steps that
// the user has left by choosing differently. `savedSteps` is the list last opened or saved.
const session = { title: "", steps: [], position: 0, wanted: 0, branches: [], savedSteps: null };

// The server's description of the run at `position`, or null if the steps could not run.
let state = null;

async function request(name, body = {}) {
  const response = await fetch(name, { method: "POST", body: JSON.stringify(body) }).catch(() => {
    throw new Error("The server has stopped. Run make step again, and open the new link.");
  });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

// Asks the server to run `steps`. The reply also lists the replicas of the key in the request form.
const requestRun = (steps) => request("run", { steps, key: requestFields.key.value || firstKey });

const stepText = ({ lines, caption }) => (caption ? `# ${caption}` : lines.join("; "));

// Returns the number of steps that two lists have in common at their start.
function commonSteps(a, b) {
  const differs = a.findIndex((step, i) => !b[i] || stepText(step) !== stepText(b[i]));
  return differs === none ? a.length : differs;
}

function adopt(steps, reply, wanted = reply.results.length - 1) {
  state = reply;
  session.steps = steps;
  session.wanted = wanted;
  session.position = reply.results.length - 1;
  render();
  // `output` explains why the stores could not be decoded.
  if (reply.build_error || reply.output) notify(reply.build_error || reply.output, true);
}

// Runs `steps` up to `position`, or as far as they go.
async function seek(position, steps = session.steps) {
  const wanted = clamp(0, position, steps.length - 1);
  adopt(steps, await requestRun(steps.slice(0, wanted + 1)), wanted);
  if (state.refusal) throw new Error(`Step ${session.position + 1} cannot run: ${state.refusal}`);
}

// Runs a new step after step `after`. Any later steps are kept as a branch.
async function addStep(lines, after = session.position) {
  if (state.stopped && after === session.position)
    throw new Error(`This run has stopped. ${adviceText()}`);
  const old = session.steps;
  const steps = [...old.slice(0, after + 1), { lines }];
  const reply = await requestRun(steps);
  if (reply.refusal) throw new Error(reply.refusal);
  const last = reply.results.at(-1);
  if (last.skipped) throw new Error(last.output || "That step does not apply.");
  if (commonSteps(steps, old) === steps.length) return adopt(old, reply);
  if (old.length >= steps.length) session.branches.push(old);
  adopt(steps, reply);
}

// Runs a command by hand. If a scenario has left the network running, holds it first.
const act = (line) => addStep(state.held ? [line] : ["hold", line]);

function switchBranch(number) {
  const [steps] = session.branches.splice(number, 1, session.steps);
  return seek(steps.length - 1, steps);
}

// Repeats the steps after the code or the cluster line has changed. Steps that do not apply to the
// new run are skipped, as in a saved test. Returns a summary.
async function rerun(clusterLine = session.steps[0].lines[0]) {
  const [setup, ...rest] = session.steps;
  const modes = setup.lines.slice(1).filter((line) => line !== "lenient");
  await seek(session.wanted, [{ ...setup, lines: [clusterLine, ...modes, "lenient"] }, ...rest]);
  const skipped = state.results.flatMap((result, number) => (result.skipped ? [number] : []));
  const remark = skipped.length > 0 ? ` These steps did not apply: ${skipped.join(", ")}.` : "";
  return `Reran up to step ${session.position}.${remark}`;
}

// The steps survive a reload. The path contains the secret, which identifies the server.
async function openSession() {
  const stored = JSON.parse(sessionStorage.getItem(location.pathname));
  Object.assign(session, stored ?? (await request("open")));
  session.savedSteps ??= session.steps;
  session.wanted = Math.max(session.wanted, session.position);
  addEventListener("pagehide", () =>
    sessionStorage.setItem(location.pathname, JSON.stringify(session)),
  );
}
