// shortcuts.js: confines single-character shortcuts to the elements that have data-shortcuts, so
// that typing or dictating elsewhere does not trigger them (WCAG 2.1.4).

const isShortcut = (key) =>
  !(key.ctrlKey || key.metaKey || key.altKey) &&
  (key.key.length > 1 || key.target.closest("[data-shortcuts]") !== null);

// Keeps the shortcuts working after a mouse click outside those elements.
function refocusAfterClicks(refocus) {
  const keepsFocus = "[data-shortcuts], input:not([type]), select, dialog[open]";
  addEventListener("click", ({ detail: clickCount }) => {
    if (clickCount > 0 && !document.activeElement.closest(keepsFocus)) refocus();
  });
}
