// verdict.js: displays the verdict on the run so far, and suggests what the user can do next.

const isVerifyStep = () =>
  session.steps[session.position].lines.some((line) => /^\s*verify\s*(#|$)/i.test(line));

// Returns a warning if the checks so far could have missed an anomaly in this configuration.
function caveat() {
  if (!hasQuorums() || links.protocol === "ping") return "";
  if (links.protocol === "dynamo") return "To check for lost writes, heal and verify.";
  return run.r + run.w <= run.n ? "With R + W ≤ N, stale reads are allowed." : "";
}

function statusLine() {
  const { verdict, text } = state.history ?? {};
  if (verdict === "undecided") return html("p", {}, `? This history cannot be checked: ${text}`);
  if (verdict === "broken") return html("p", {}, `Checking is off, but: ${text}`);
  if (isVerifyStep())
    return html("p", { class: "holds" }, "✔ Healed and verified: no guarantee is broken.");
  const remark = state.limitation ? "" : caveat();
  return html("p", { class: "holds" }, `✔ No guarantee has been broken so far. ${remark}`);
}

// Renders an anomaly that even correct code can produce.
function limitationBox({ cause, reason, anomaly }) {
  const isStaleRead = ["quorums", "sloppy", "membership"].includes(cause);
  const isUnverified = isStaleRead && links.protocol === "dynamo" && !isVerifyStep();
  return html(
    "div",
    { class: "broken limitation", tabindex: 0 },
    html("div", { class: "top" }, html("b", {}, "This run shows a limitation of the protocol")),
    html("div", {}, `${reason} ${isUnverified ? caveat() : ""}`),
    html("div", { class: "text" }, ...linked(readable(anomaly.text))),
  );
}

function violationBox(violation) {
  if (["history", "rule"].includes(violation.kind) && violations.length > 0)
    return brokenBox(violations[0]);
  return html(
    "div",
    { class: "broken", tabindex: 0 },
    html("b", {}, violation.rule ? violatedRuleText(violation.rule) : "✖ Your code failed"),
    html("pre", {}, readable(violation.text.trim())),
  );
}

function verdictParts() {
  if (state.violation) return [violationBox(state.violation)];
  if (!state.limitation) return [statusLine()];
  return [state.puzzle?.solved ? "" : statusLine(), limitationBox(state.limitation)];
}

// Returns whether to give the diagram extra space to show a violation. If the run continues after a
// wrong result, the cards return to their normal size.
function showsViolation() {
  if (!state.violation && !state.puzzle?.solved) return false;
  return state.stopped || state.pending.length === 0 || latestEvents().includes(events[detected]);
}

function adviceText() {
  if (state.puzzle?.solved) return "To see the other puzzles, run make puzzles.";
  if (state.build_error) return "Fix the errors, then rebuild and rerun.";
  if (session.position < session.steps.length - 1 && !state.stopped)
    return "PageDown runs the next step. Other actions start a branch.";
  if (session.puzzle && (state.violation || state.puzzle)) return "Go back, and try another way.";
  if (state.violation) return "Go back, or fix your code and rerun.";
  if (waitingMessages().length > 0) return "Click a message to deliver it, or ✕ to drop it.";
  if (state.pending.length > 0) return "Nothing is in flight. Fire a timer, or wait.";
  return "Send a put or a get to a node.";
}
