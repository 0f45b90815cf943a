// view.js: renders the state after a step: the caption, the diagram and the timeline.

// Marks an event that the explanation of a violation links to.
function goTo(index) {
  if (!isVisible(index)) toggleFolding();
  chosen.index = index;
  scroller.scrollTop = yOf(index) - scroller.clientHeight / 2;
  redraw();
}

function showBroken(violation) {
  const event = events[faulty] ?? events[detected];
  goTo(event?.index ?? suspectOf(violation)?.invoke ?? violation.index);
}

function toggleFolding() {
  filter.folded = !filter.folded;
  renderDiagram();
}

const hasQuorums = () => links.protocol !== "own";

// Draws the end of the run, and highlights the rows of the last step.
function renderDiagram() {
  arrange(false);
  scroller.scrollTop = layout.rows.length > 0 ? layout.height : 0;
  redraw();
  const first = latestEvents().find(({ index }) => isVisible(index));
  const [top, bottom] = [layout.rows[layout.rowOf[first?.index]], layout.rows.at(-1)];
  placeStrip("latest", top && { y: top.y, height: bottom.y + bottom.height - top.y });
  selectMessage(selectedMessage());
}

function renderTimeline() {
  const { steps, position, branches } = session;
  const next = steps[position + 1];
  element("timeline").max = steps.length - 1;
  element("timeline").value = position;
  element("back").disabled = position === 0;
  element("forward").disabled = !next || state.stopped;
  element("branches").hidden = branches.length === 0;
  element("position").replaceChildren(
    html("b", {}, `Step ${position} of ${steps.length - 1}`),
    state.results.at(-1).skipped ? " (skipped)" : "",
    ...(next && !next.caption ? [" · next: ", html("code", {}, next.lines[0])] : []),
  );
}

// A caption stays until the next one, or until the user leaves the scenario. Steps that the user
// adds have no caption field.
function captionText() {
  const steps = session.steps.slice(0, session.position + 1);
  return steps.findLast(({ caption }) => caption !== "")?.caption ?? "";
}

// Describes the last step for screen readers. A step that lets time pass can have hundreds of rows.
function announcementText() {
  const maxRows = 12;
  const rows = new Set(latestEvents().map(({ index }) => layout.rows[layout.rowOf[index]]));
  const spoken = ({ who, what }) => `${who.replace("←", "receives from")}: ${what}`;
  const texts = [...rows].filter((row) => row?.what).map(spoken);
  const skipped = texts.length > maxRows ? [`${texts.length - maxRows} earlier events`] : [];
  const inFlight = `Messages in flight: ${state.nodes.flatMap((node) => node.messages).length}`;
  return [`Step ${session.position}`, ...skipped, ...texts.slice(-maxRows), inFlight].join(". ");
}

// Shows the page when the steps cannot run, for example after a failed build and a reload.
function renderWithoutRun() {
  const kept = session.steps.length > 1 ? " Your steps are kept." : "";
  document.title = element("title").textContent = session.title;
  element("settings").textContent = "Settings";
  updateLiveRegion("verdict", html("p", {}, `The cluster cannot start.${kept}`));
  document.body.classList.add("no-run");
}

function render() {
  const focused = document.activeElement;
  loadTrace(state.trace, state.links);
  // Show the numbers of the events that the description of a limitation refers to.
  for (const [, number] of state.limitation?.anomaly.text.matchAll(/#(\d+)/g) ?? [])
    cited.add(Number(number));
  chosen.index = none;
  selectedNumber = null;
  document.title = element("title").textContent = session.title;
  const quorums = hasQuorums() ? `, N=${run.n} R=${run.r} W=${run.w}` : "";
  element("settings").textContent = run.program
    ? `${run.program}, ${nodes.length} nodes${quorums}`
    : "Settings";
  updateLiveRegion("verdict", ...verdictParts());
  document.body.classList.toggle("violated", showsViolation());
  document.body.classList.remove("no-run");
  updateLiveRegion("caption", captionText());
  element("caption").hidden = captionText() === "";
  element("welcome").hidden = session.steps.length > 1 || state.stopped;
  element("contexts").hidden = !usesCoordinator();
  element("clock").textContent =
    `${state.stopped ? "Stopped" : "Paused"} at ${durationText(state.now_us)}`;
  element("advice").textContent = adviceText();
  element("interrupt").disabled = crashPoints().length < 2;
  if (session.puzzle) renderPuzzle();
  renderCards();
  for (const control of document.querySelectorAll("#cards button, #now button:not(#interrupt)"))
    control.disabled = state.stopped;
  renderTimeline();
  renderDiagram();
  updateLiveRegion("announcement", announcementText());
  restoreFocus(focused);
}
