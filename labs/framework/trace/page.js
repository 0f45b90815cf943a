// page.js: handles user interaction: scrolling, stepping, selecting, filtering and saving.

const scroller = element("scroller");

// ---- Rendering ----

function redraw() {
  const height = scroller.clientHeight;
  drawWindow(scroller.scrollTop - height, scroller.scrollTop + 2 * height);
  placeCurrent();
}

// Redraws only when the viewport approaches the edge of the drawn area.
function onScroll() {
  const { scrollTop, clientHeight } = scroller;
  if (
    (scrollTop < drawn.top + clientHeight / 3 && drawn.top > 0) ||
    (scrollTop + (clientHeight * 4) / 3 > drawn.bottom && drawn.bottom < layout.height)
  )
    redraw();
}

function arrange(draw = true, width = scroller.clientWidth) {
  placeColumns(width);
  placeRows();
  const stage = element("stage");
  stage.style.width = `${layout.width}px`;
  stage.style.height = `${layout.height}px`;
  const name = (x, text, className) =>
    html("span", { class: className, style: `left:${x}px` }, text);
  element("heads").replaceChildren(
    name(22, "ms", "left client"),
    name(68, "#", "left client"),
    ...clients.map((client) =>
      name(
        laneMiddle(client),
        layout.lane.get(client).busy ? client : client.replace("client ", "c").replace("test", "t"),
        "client",
      ),
    ),
    ...[...layout.x].map(([node, x]) => name(x, `n${node}`, "node")),
    name(layout.pictureWidth, "description", "left client"),
  );
  const count = layout.rows.filter((row) => row.event).length;
  element("shown").textContent =
    count === events.length ? `${count} events` : `${count} of ${events.length} events`;
  document.body.classList.toggle("narrowed", filter.only);
  if (draw) redraw();
}

function placeStrip(id, row) {
  const strip = element(id);
  strip.hidden = !row;
  if (row) strip.style.cssText = `top:${row.y}px;height:${row.height}px;width:${layout.width}px`;
}

function placeCurrent() {
  const row = layout.rows[layout.rowOf[chosen.index]];
  placeStrip("current", row);
  element("list").querySelector("[aria-current]")?.removeAttribute("aria-current");
  element("list")
    .querySelector(`[data-row="${chosen.index}"]`)
    ?.setAttribute("aria-current", "true");
}

function scrollIntoView(row, where = 0.5) {
  const view = scroller.clientHeight;
  if (row.y < scroller.scrollTop + headHeight || row.y + row.height > scroller.scrollTop + view - 4)
    scroller.scrollTop = Math.max(0, row.y - view * where);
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
  if (!isVisible(index) && filter.only) showOnly(false);
  choose(index, false);
  if (!isVisible(index)) scroller.scrollTop = yOf(index) - scroller.clientHeight / 2;
}

// Selects the first event that broke the rule. If the trace does not identify one, selects the
// reply of the failing operation and scrolls as much of the operation into view as fits. No events
// are dimmed.
function showBroken(violation = violations[0]) {
  if (!violation) return;
  if (faulty !== none) return goTo(faulty);
  if (faultyHandler !== none) return goTo(faultyHandler);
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
  tip.replaceChildren(
    html("b", {}, `n${near[0]} after #${row.event.fields.i}, ${timeText(row.event.fields.t)}`),
    storeList(near[0], row.event.index),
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
  if (key.ctrlKey || key.metaKey || key.altKey || ["SELECT", "INPUT"].includes(key.target.tagName))
    return;
  const actions = {
    j: () => step(1),
    k: () => step(-1),
    f: () => showBroken(),
    a: () => involved.size > 0 && showOnly(!filter.only),
    Escape: () => choose(none, false),
    "?": () => element("help").click(),
  };
  if (!actions[key.key]) return;
  key.preventDefault();
  actions[key.key]();
}

// ---- Filters ----

// Applies the filters, keeping the selected event (or else the middle one) in the centre of the
// view.
function refilter() {
  const middle = layout.rows[rowAt(scroller.scrollTop + scroller.clientHeight / 2)];
  const anchor =
    chosen.index !== none ? chosen.index : (middle?.event?.index ?? middle?.first ?? 0);
  arrange(false);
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

function checkboxes(id, set, items, className = () => "") {
  for (const [value, text] of items) {
    const box = html("input", { type: "checkbox", checked: "" });
    box.addEventListener("change", () => {
      if (box.checked) set.add(value);
      else set.delete(value);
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
    filter.nodes,
    nodes.map((node) => [node, `n${node}`]),
  );
  checkboxes(
    "kinds",
    filter.labels,
    labels.map((label) => [label, label]),
    (label) => `color:var(--k${hue(label)})`,
  );
  checkboxes(
    "groups",
    filter.groups,
    [...filter.groups].map((group) => [group, group]),
  );
  element("view").hidden = involved.size === 0;
  element("only").checked = filter.only;
  element("all").checked = !filter.only;
  for (const id of ["only", "all"])
    element(id).addEventListener("change", () => showOnly(id === "only"));
  element("filters").addEventListener("submit", (submit) => submit.preventDefault());
}

// ---- Violations ----

function link(text, index, className = "") {
  const anchor = html(
    "a",
    { href: "#", class: `link ${className}`.trim(), "data-to": index },
    text,
  );
  anchor.addEventListener("click", (click) => {
    click.preventDefault();
    goTo(index);
  });
  return anchor;
}

const eventLink = (index) => link(`#${events[index].fields.i}`, index);

// Turns references to operations ("put 1", "op 1") and events ("#7", "event 7", "events 7 to 9")
// in `text` into links.
function linked(text) {
  text = text.replaceAll(" -> ", " → "); // a line can break inside "->"
  const indexOf = new Map(events.map((event) => [event.fields.i, event.index]));
  const parts = text.split(
    /("(?:[^"\\]|\\.)*"|\b(?:put|get|op) \d+\b|#\d+|\bevents? \d+(?: to \d+)?)/,
  );
  return parts.flatMap((part) => {
    const [, what, number] = /^(put|get|op) (\d+)$/.exec(part) ?? [];
    const operation = operations.get(Number(number));
    if (operation && (what === "op" || what === operation.do))
      return [link(part, operation.invoke)];
    if (!/^(#\d|events? )/.test(part)) return [part];
    return part.split(/(#?\d+)/).map((piece) => {
      const index = indexOf.get(Number(/\d+/.exec(piece)?.[0]));
      return index === undefined ? piece : eventLink(index);
    });
  });
}

// Formats the replies that the coordinator received, highlighting counts below the quorum.
function answersOf(operation) {
  return operation.answerPieces.map((piece) =>
    isTooFew(operation, piece) ? html("b", { class: "few" }, piece.text) : piece.text,
  );
}

function evidence(operation, suspect) {
  const line = html(
    "li",
    { "data-evidence": operation.number },
    html("span", { class: "sign" }, operation === suspect ? "✖" : ""),
    link(`op ${operation.number}`, operation.invoke, "op"),
    ` ${operation.words} → ${operation.outcome}, ${operation.client}, `,
    eventLink(operation.invoke),
    " to ",
    operation.end === none ? "the end" : eventLink(operation.end),
  );
  if (missing.has(operation.number)) line.append(" ", html("b", { class: "few" }, "missing"));
  if (operation.answers)
    line.append(
      `: when n${operation.node} replied (`,
      eventLink(operation.reply),
      "), it had received ",
      ...answersOf(operation),
    );
  return line;
}

// Says which event broke the rule or, if that is unknown, when the violation was detected.
function placeOf(violation) {
  const event = events[faulty] ?? violation;
  const inHandler = event !== violation && faultyHandler !== none && faultyHandler !== faulty;
  return [
    event === violation ? "detected at " : "at ",
    eventLink(event.index),
    `, ${timeText(event.fields.t)}`,
    ...(inHandler ? [", in the handler of ", eventLink(faultyHandler)] : []),
  ];
}

function brokenBox(event) {
  const ops = operationsOf(event);
  const suspect = suspectOf(event);
  const show = html("button", { type: "button", class: "show" }, "Show it ", html("kbd", {}, "f"));
  show.addEventListener("click", () => showBroken(event));
  return html(
    "div",
    { class: "broken" },
    html(
      "div",
      { class: "top" },
      html("b", {}, "✖ Broken rule"),
      html("span", {}, ...placeOf(event)),
      show,
    ),
    html("ul", { class: "evidence" }, ...ops.map((operation) => evidence(operation, suspect))),
    html("div", { class: "text" }, ...linked(event.fields.text)),
    html("div", { class: "rule" }, "Rule: ", event.fields.rule),
  );
}

// ---- Header, saving, printing ----

function buildHeader() {
  element("setup").textContent = links.setup;
  const page = typeof run.page === "string" ? run.page : "";
  if (page !== "" && !/^[a-z]+:/i.test(page)) {
    // allow only relative paths, never URLs
    element("handout").href = document.body.dataset.root + page;
    element("handout").hidden = false;
    element("handout").textContent = `Handout: ${page.replace(/^.*\//, "")}`;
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

function setTheme(dark) {
  document.documentElement.dataset.theme = dark ? "dark" : "light";
  element("theme").setAttribute("aria-pressed", dark);
  element("theme").textContent = dark ? "Light" : "Dark";
}

// To limit the number of printed pages, a long trace is printed only around the selected event.
const maxPrintHeight = 3000 * rowHeight;
const paperWidth = 1430; // A4 landscape at the print zoom set in page.css

function beforePrint() {
  beforePrint.dark = document.documentElement.dataset.theme === "dark";
  setTheme(false);
  arrange(false, paperWidth);
  const middle = isVisible(chosen.index) ? yOf(chosen.index) : 0;
  const top = layout.height <= maxPrintHeight ? 0 : Math.max(0, middle - maxPrintHeight / 2);
  drawWindow(top, top + maxPrintHeight);
}

function afterPrint() {
  setTheme(beforePrint.dark);
  arrange();
}

function begin() {
  const name = (run.test ?? "trace").replace(/[^\w.-]+/g, "-");
  const prefersDark = matchMedia("(prefers-color-scheme: dark)");
  setTheme(prefersDark.matches);
  prefersDark.addEventListener("change", () => setTheme(prefersDark.matches));
  filter.only = involved.size > 0;
  buildHeader();
  buildFilters();
  buildLegend();
  element("save-shiviz").addEventListener("click", () => save(`${name}.shiviz.log`, shivizText()));
  element("save-trace").addEventListener("click", () => save(`${name}.jsonl`, traceText));
  element("theme").addEventListener("click", () =>
    setTheme(document.documentElement.dataset.theme !== "dark"),
  );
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
  addEventListener("resize", () => arrange());
  addEventListener("beforeprint", beforePrint);
  addEventListener("afterprint", afterPrint);
  arrange(false);
  if (violations.length > 0) showBroken();
  else choose(none, false);
  scroller.focus({ preventScroll: true });
  document.documentElement.dataset.ready = "yes";
}

begin();
