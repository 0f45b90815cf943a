// puzzle.js: shows a puzzle's goal, and replaces the commands that concern the student's own code.

function adaptCommandsToPuzzle() {
  const { name, hint } = session.puzzle;
  commands.r = ["Reveal a hint", () => notify(hint)];
  commands.e = ["Show the cluster's settings", () => notify(`This puzzle uses: ${state.cluster}`)];
  commands.s = ["Save the steps as your answer", () => saveAs(name, false)];
  document.querySelector("[data-key=r]").textContent = "Reveal a hint";
  document.querySelector("[data-key=s]").textContent = "Save answer";
}

function renderPuzzle() {
  const { flaw, goal } = session.puzzle;
  const isSaved = commonSteps(session.steps, session.savedSteps) > session.position;
  const advice = isSaved ? "Your answer is saved." : "Save your answer.";
  const parts = state.puzzle?.solved
    ? [html("b", {}, "✔ Solved!"), ` A client saw the violation below. ${advice}`]
    : [`${flaw} `, html("b", {}, goal), ` ${state.puzzle?.reason ?? ""}`];
  updateLiveRegion("puzzle", ...parts);
  element("puzzle").hidden = false;
  document.body.classList.toggle("solved", Boolean(state.puzzle?.solved));
  const heading = document.querySelector(".solved .broken:not(.limitation) .top b");
  if (heading) heading.textContent = "You exposed the bug";
}
