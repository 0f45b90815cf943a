// page.js: handles user interaction in the trace viewer: selecting, filtering and saving.

const traceText = JSON.parse(element("trace-text").textContent);

// ---- The story and the full trace ----

// The URL's fragment selects the view, so that the browser's Back button returns to the story.
const traceFragment = "#trace";
const hasStory = () => links.story?.steps.length > 0;

function showView() {
  const onStory = hasStory() && location.hash !== traceFragment;
  document.body.classList.toggle("on-story", onStory);
  element("switch").replaceChildren(onStory ? "Full trace " : "Story ", html("kbd", {}, "s"));
  drawView();
  focusView();
}

const focusView = () =>
  element(isStoryShown() ? "story" : "scroller").focus({ preventScroll: true });
const drawView = () => (isStoryShown() ? drawStory() : arrange());

function switchView() {
  location.hash = isStoryShown() ? traceFragment : "#story";
  showView();
}

// ---- Selection ----

function choose(index, withPast) {
  chosen.index = index;
  highlight.operation = null;
  highlight.events = withPast && index !== none ? pastOf(index) : null;
  const row = layout.rows[layout.rowOf[index]];
  if (row) scrollIntoView(row);
  redraw();
  describe();
}

function chooseOperation(number) {
  const operation = operations.get(number);
  const same = highlight.operation === number && highlight.events !== null;
  highlight.operation = same ? null : number;
  highlight.events = same ? null : eventsOfOperations(new Set([number]), events.length);
  chosen.index = operation.reply !== none ? operation.reply : operation.invoke;
  redraw();
  describe();
}

// Jumps to a linked event without dimming the other events. Switches to the "All events" view if
// the target is hidden.
function goTo(index) {
  if (isStoryShown()) switchView();
  if (filter.folded && routineEvents().has(index)) setFolded(false);
  if (!isVisible(index) && filter.only) showOnly(false);
  choose(index, false);
  if (!isVisible(index)) scroller.scrollTop = yOf(index) - scroller.clientHeight / 2;
}

// Selects the first event that broke the rule or, if that is unknown, the event that revealed the
// violation. If both are unknown, selects the reply of the failing operation and scrolls as much of
// the operation into view as fits. No events are dimmed.
function showBroken(violation = violations[0]) {
  if (!violation) return;
  if (faulty !== none) return goTo(faulty);
  if (faultyHandler !== none) return goTo(faultyHandler);
  if (detected !== none) return goTo(detected);
  const suspect = suspectOf(violation);
  if (!suspect) return goTo(violation.index);
  if (!isVisible(suspect.invoke) && filter.only) showOnly(false);
  chosen.index = suspect.reply === none ? suspect.invoke : suspect.reply;
  highlight.operation = suspect.number;
  highlight.events = null;
  const ending = suspect.end === none ? chosen.index : suspect.end;
  scroller.scrollTop = Math.max(
    yOf(suspect.invoke) - headHeight - 16,
    yOf(ending) + 3 * rowHeight - scroller.clientHeight,
  );
  redraw();
  describe();
}

function step(by) {
  let row = layout.rowOf[chosen.index] ?? none;
  if (chosen.index === none || row === none) row = rowAt(scroller.scrollTop + headHeight) - by;
  do row += by;
  while (layout.rows[row]?.gap);
  if (layout.rows[row])
    choose(layout.rows[row].event.index, highlight.events !== null && highlight.operation === null);
}

// ---- Pointer and keyboard input ----

function stagePoint(pointer) {
  const box = scroller.getBoundingClientRect();
  return {
    x: pointer.clientX - box.left + scroller.scrollLeft,
    y: pointer.clientY - box.top + scroller.scrollTop,
    inHead: pointer.clientY - box.top < headHeight,
  };
}

function onMove(pointer) {
  const { x, y, inHead } = stagePoint(pointer);
  const row = layout.rows[rowAt(y)];
  const tip = element("tip");
  if (!row || inHead || y > row.y + row.height) {
    placeStrip("hover", null);
    tip.hidden = true;
    return;
  }
  placeStrip("hover", row);
  const near = [...layout.x].find(([, at]) => Math.abs(at - x) < layout.nodeWidth * 0.4);
  tip.hidden = !near || row.gap;
  if (tip.hidden) return;
  const last = row.events.at(-1);
  tip.replaceChildren(
    html("b", {}, `n${near[0]} after #${last.fields.i}, ${timeText(last.fields.t)}`),
    storeList(near[0], last.index),
  );
  tip.style.left = `${Math.min(pointer.clientX + 18, innerWidth - 440)}px`;
  tip.style.top = `${Math.min(pointer.clientY + 16, innerHeight - tip.offsetHeight - 8)}px`;
}

function onClick(pointer) {
  const bar = pointer.target.closest(".bar");
  if (bar) return chooseOperation(Number(bar.dataset.op));
  if (String(getSelection()) !== "") return; // the user is selecting text
  const { y, inHead } = stagePoint(pointer);
  const row = layout.rows[rowAt(y)];
  if (!row || inHead) return;
  if (row.gap) return filter.only ? showOnly(false) : undefined;
  if (chosen.index === row.event.index && highlight.events) choose(none, false);
  else choose(row.event.index, true);
}

function onKey(key) {
  if (!isShortcut(key) || key.target.matches("select, input")) return;
  const traceKeys = {
    j: () => step(1),
    k: () => step(-1),
    c: () => choose(chosen.index, highlight.events === null),
    f: () => showBroken(),
    a: () => involved.size > 0 && showOnly(!filter.only),
    u: () => setFolded(!filter.folded),
    Escape: () => choose(none, false),
    "?": () => element("help").click(),
  };
  const actions = { ...(isStoryShown() ? storyKeys : traceKeys), s: hasStory() && switchView };
  if (!actions[key.key]) return;
  key.preventDefault();
  actions[key.key]();
}

// ---- Filters ----

function applyFilters() {
  arrange(false);
  const count = events.filter(isShown).length;
  element("shown").textContent =
    count === events.length ? `${count} events` : `${count} of ${events.length} events`;
  document.body.classList.toggle("narrowed", filter.only);
}

// Applies the filters, keeping the selected event (or else the middle one) in the centre of the
// view.
function refilter() {
  const middle = layout.rows[rowAt(scroller.scrollTop + scroller.clientHeight / 2)];
  const anchor = chosen.index !== none ? chosen.index : (middle?.first ?? 0);
  applyFilters();
  scroller.scrollTop = yOf(anchor) - scroller.clientHeight / 2;
  redraw();
}

// Switches between showing all events and only the operations involved in violations.
function showOnly(only) {
  filter.only = only;
  element("only").checked = only;
  element("all").checked = !only;
  refilter();
}

function setFolded(folded) {
  filter.folded = folded;
  element("unfold").checked = !folded;
  refilter();
}

function checkboxes(id, hidden, items, className = () => "") {
  for (const [value, text] of items) {
    const box = html("input", { type: "checkbox", checked: "" });
    box.addEventListener("change", () => {
      if (box.checked) hidden.delete(value);
      else hidden.add(value);
      refilter();
    });
    element(id).append(html("label", {}, box, html("span", { style: className(value) }, text)));
  }
  element(id).hidden = items.length === 0;
}

function buildFilters() {
  const keys = new Map();
  for (const event of events)
    if (event.key !== null) keys.set(event.key, (keys.get(event.key) ?? 0) + 1);
  element("key").append(
    html("option", { value: "" }, "all"),
    ...[...keys].map(([key, count]) =>
      html("option", { value: `=${key}` }, `${short(key, 40)} (${count})`),
    ),
  );
  element("key").addEventListener("change", (change) => {
    filter.key = change.target.value === "" ? null : change.target.value.slice(1);
    refilter();
  });
  checkboxes(
    "nodes",
    filter.hiddenNodes,
    nodes.map((node) => [node, `n${node}`]),
  );
  checkboxes(
    "kinds",
    filter.hiddenLabels,
    labels.map((label) => [label, label]),
    (label) => `color:var(--k${hue(label)})`,
  );
  checkboxes(
    "groups",
    filter.hiddenGroups,
    [...new Set(Object.values(groupOf))].map((group) => [group, group]),
  );
  element("unfold").addEventListener("change", () => setFolded(!filter.folded));
  element("view").hidden = involved.size === 0;
  element("only").checked = filter.only;
  element("all").checked = !filter.only;
  for (const id of ["only", "all"])
    element(id).addEventListener("change", () => showOnly(id === "only"));
  element("filters").addEventListener("submit", (submit) => submit.preventDefault());
}

// ---- Header, saving, printing ----

function buildHeader() {
  element("setup").textContent = links.setup;
  if (typeof run.owner === "string") {
    element("owner").textContent = run.owner;
    element("owner").hidden = false;
    document.title = `${run.owner} – ${document.title}`;
  }
  const handout = document.body.dataset.handout;
  if (handout !== "") {
    element("handout").href = handout;
    element("handout").hidden = false;
    element("handout").textContent = `Handout: ${handout.replace(/^.*\//, "")}`;
  }
  for (const event of violations) element("violations").append(brokenBox(event));
}

function save(name, text) {
  const link = html("a", {
    href: URL.createObjectURL(new Blob([text], { type: "text/plain" })),
    download: name,
  });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10000);
}

// To limit the number of printed pages, a long trace is printed only around the selected event.
const maxPrintHeight = 3000 * rowHeight;
const paperWidth = 1430; // A4 landscape at the print zoom set in page.css

function beforePrint() {
  beforePrint.dark = document.documentElement.dataset.theme === "dark";
  setTheme(false);
  if (isStoryShown()) return;
  arrange(false, paperWidth);
  const middle = isVisible(chosen.index) ? yOf(chosen.index) : 0;
  const top = layout.height <= maxPrintHeight ? 0 : Math.max(0, middle - maxPrintHeight / 2);
  drawWindow(top, top + maxPrintHeight);
}

function afterPrint() {
  setTheme(beforePrint.dark);
  drawView();
}

function begin() {
  loadTrace(traceText, JSON.parse(element("trace-links").textContent));
  const name = (run.test ?? "trace").replace(/[^\w.-]+/g, "-");
  followTheme();
  filter.only = involved.size > 0;
  buildHeader();
  buildFilters();
  if (hasStory()) buildStory();
  element("switch").hidden = !hasStory();
  element("switch").addEventListener("click", switchView);
  buildLegend(
    "Hover over a node to see its store. Click an event to highlight its causes, " +
      "or select it with j and k, and press c.",
  );
  element("save-shiviz").addEventListener("click", () => save(`${name}.shiviz.log`, shivizText()));
  element("save-trace").addEventListener("click", () => save(`${name}.jsonl`, traceText));
  element("help").addEventListener("click", () => {
    const legend = element("legend");
    legend.hidden = !legend.hidden;
    element("help").setAttribute("aria-expanded", !legend.hidden);
    onScroll();
  });
  scroller.addEventListener("scroll", onScroll, { passive: true });
  element("stage").addEventListener("pointermove", onMove);
  element("stage").addEventListener("pointerleave", () => {
    placeStrip("hover", null);
    element("tip").hidden = true;
  });
  element("stage").addEventListener("click", onClick);
  addEventListener("keydown", onKey);
  refocusAfterClicks(focusView);
  addEventListener("resize", drawView);
  addEventListener("hashchange", showView);
  addEventListener("beforeprint", beforePrint);
  addEventListener("afterprint", afterPrint);
  applyFilters();
  if (violations.length > 0) showBroken();
  else choose(none, false);
  showView();
  if (isStoryShown() && !narrowScreen.matches) revealWrongStep();
  document.documentElement.dataset.ready = "yes";
}

begin();
