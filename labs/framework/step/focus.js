// focus.js: preserves the keyboard focus when a step replaces the cards.

const focusCards = () => element("cards").focus({ preventScroll: true });
const selectedButton = () => document.querySelector(".message.selected .deliver");

// Returns the element that has replaced a button in the cards, if there is one.
function successorOf(old) {
  if (old.closest(".message")) return selectedButton();
  return old.id ? element(old.id) : null;
}

// `old` is the element that had the focus before the page was rendered.
function restoreFocus(old) {
  const target = old.isConnected ? old : successorOf(old);
  if (!target || target === document.body || target.disabled) focusCards();
  else if (target !== old) target.focus();
}
