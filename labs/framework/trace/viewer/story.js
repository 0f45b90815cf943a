// story.js: the opening view of a failed run, with one row for each step of `links.story`.

// The story uses the first of these layouts that fits the window.
const densities = [
  { name: "roomy", maxMessages: 12, merge: false },
  { name: "medium", maxMessages: 12, merge: false },
  { name: "compact", maxMessages: 12, merge: false },
  { name: "compact", maxMessages: 6, merge: true },
  { name: "compact tight", maxMessages: 6, merge: true },
  { name: "compact tight", maxMessages: 2, merge: true },
];
const scrollingDensity = densities[1];
const maxFittingSteps = 20; // a longer story is easier to read if it scrolls
const narrowScreen = matchMedia("screen and (max-width: 760px)"); // must match story.css

const isStoryShown = () => document.body.classList.contains("on-story");
const stepHeadings = () => [...element("steps").querySelectorAll("summary")];

// Returns the clients' lane, followed by the nodes that appear in the story.
function storyLanes() {
  const used = links.story.steps.flatMap((step) => [
    step.node,
    ...marksOf(step, densities[0]).flatMap(({ from, to }) => [from, to]),
  ]);
  return [clientLane, ...nodes.filter((node) => used.includes(node))];
}

function eventList(step) {
  const line = (event) =>
    html(
      "li",
      {},
      eventLink(event.index),
      html("span", { class: "soft" }, timeText(event.fields.t)),
      html("span", { class: "soft" }, event.who),
      html("span", {}, descriptionOf(event)),
    );
  return html("ul", { class: "step-events" }, ...eventsOfStep(step).map(line));
}

function stepElement(step, position) {
  const label = step.first ? "✖ first wrong step" : "✖ wrong step";
  const flag = step.wrong ? [" ", html("b", { class: "flag" }, label)] : [];
  const heading = html(
    "summary",
    {},
    html(
      "span",
      { class: "told" },
      html("b", { class: "number" }, String(position + 1)),
      html("span", { class: "sentence" }, step.text, ...flag),
    ),
    html("span", { class: "sketch" }),
  );
  const details = html("details", {}, heading);
  heading.addEventListener("click", () => details.append(eventList(step)), { once: true });
  details.addEventListener("toggle", () => details.scrollIntoView({ block: "nearest" }));
  return html("li", { class: step.wrong ? "wrong" : null }, details);
}

function laneHeading(lane) {
  if (lane === clientLane) return html("span", {}, operations.size > 0 ? "clients" : "");
  const isRunning = lane === run.tested || (run.relayed && run.nodes.includes(lane));
  const role = isRunning ? "yours" : "test";
  return html(
    "b",
    {},
    html("span", { class: "prefix" }, "node "),
    String(lane),
    run.tested ? html("small", {}, ` (${role})`) : "",
  );
}

// Draws the diagram in as much detail as fits. The wrong step always keeps its detail.
function drawStory() {
  const [story, { steps }] = [element("story"), links.story];
  const [lanes, faults] = [storyLanes(), storyIntervals(steps)];
  const draw = (density) => {
    story.className = density.name;
    stepHeadings().forEach((heading, i) => {
      const detail = steps[i].wrong ? densities[0] : density;
      heading.lastChild.replaceWith(sketchOf(steps[i], lanes, faults, detail));
    });
  };
  const fits = (density) => {
    draw(density);
    return story.scrollHeight <= story.clientHeight;
  };
  story.style.setProperty("--columns", Math.max(2, 2 * (lanes.length - 1)));
  element("lanes").replaceChildren(...lanes.map(laneHeading));
  if (narrowScreen.matches) draw(densities[0]);
  else if (steps.length > maxFittingSteps || !densities.some(fits)) draw(scrollingDensity);
}

// Shows the end of the story, where the violation is, and scrolls back only as far as is needed to
// show the wrong step.
function revealWrongStep() {
  const heading = element("steps").querySelector(".wrong summary") ?? stepHeadings().at(-1);
  if (!narrowScreen.matches) stepHeadings().at(-1)?.scrollIntoView({ block: "nearest" });
  heading?.scrollIntoView({ block: "nearest" });
  return heading;
}

function focusStep(by) {
  const headings = stepHeadings();
  const current = headings.findIndex((each) => each.parentNode.contains(document.activeElement));
  headings[clamp(0, current + by, headings.length - 1)]?.focus();
}

const storyKeys = {
  j: () => focusStep(1),
  k: () => focusStep(-1),
  f: () => revealWrongStep()?.focus(),
  Escape: () => stepHeadings().forEach((heading) => (heading.parentNode.open = false)),
};

function buildStory() {
  const { sentence, rule, steps } = links.story;
  const wrong = steps.findIndex((step) => step.wrong);
  element("story-sentence").textContent = sentence;
  element("story-rule").textContent = rule;
  const { where } = violations[0].fields;
  if (typeof where === "string")
    element("verdict").append(html("dt", {}, "Where"), html("dd", { id: "story-where" }, where));
  element("steps").append(...steps.map(stepElement));
  element("to-wrong").hidden = wrong === none;
  const label = steps[wrong]?.first ? "First wrong step" : "Wrong step";
  element("to-wrong").textContent = `${label}: ${wrong + 1} of ${steps.length}`;
  element("to-wrong").addEventListener("click", storyKeys.f);
}
