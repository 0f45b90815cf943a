// controls.js: buttons, menus and forms, and the queue that runs their actions one at a time.

const dialog = element("dialog");
const queue = { last: Promise.resolve(), length: 0 };

function notify(text, isError = false) {
  const notice = element("notice");
  notice.textContent = text.trim();
  notice.hidden = text.trim() === "";
  if (notice.hidden && notice === document.activeElement) focusCards();
  notice.className = isError ? "error" : "";
}

// Screen readers announce every update of a live region, so unchanged content is left in place.
function updateLiveRegion(id, ...children) {
  const updated = html("div", {}, ...children);
  if (element(id).innerHTML !== updated.innerHTML)
    element(id).replaceChildren(...updated.childNodes);
}

function perform(action) {
  queue.length++;
  document.body.setAttribute("aria-busy", true);
  queue.last = queue.last
    .then(() => state && notify("")) // without a run, the notice explains what is wrong
    .then(() => action())
    .catch((error) => notify(error.message, true))
    .then(() => document.body.setAttribute("aria-busy", --queue.length > 0));
}

// A click during another action is ignored, because the button may describe an outdated state.
function onPress(target, action) {
  target.addEventListener("click", () => {
    if (queue.length > 0) return;
    dialog.close();
    perform(action);
  });
  return target;
}

// Whether the current double click started on an element that accepts repeated clicks.
let isRepeatable = false;

// An action usually moves another button under the pointer, such as the ✕ of the next message, so
// a double click must act only once.
function ignoreRepeatedClick(click) {
  if (click.detail <= 1) isRepeatable = Boolean(click.target.closest("[data-repeats]"));
  else if (!isRepeatable) click.stopPropagation();
}

const button = (attributes, action, ...children) =>
  onPress(html("button", { type: "button", ...attributes }, ...children), action);

const keyCap = (name) => html("kbd", {}, name);

// The first nine items of a list can be chosen with a digit.
const digitCap = (index) => (index < 9 ? [keyCap(index + 1), " "] : []);

function showDialog(title, content) {
  const cancel = button({ class: "cancel" }, () => {}, "Cancel ", keyCap("Esc"));
  dialog.replaceChildren(html("h2", { id: "dialog-title" }, title), content, cancel);
  dialog.showModal();
}

// Each choice is [text, action].
function showMenu(title, choices) {
  const items = choices.map(([text, action], i) => button({}, action, ...digitCap(i), text));
  showDialog(title, html("div", { class: "menu" }, ...items));
}

function onMenuKey(key) {
  const focused = key.target.closest(".menu button");
  if (/^[1-9]$/.test(key.key)) dialog.querySelectorAll(".menu button")[key.key - 1]?.click();
  else if (key.key === "ArrowDown") focused?.nextSibling?.focus();
  else if (key.key === "ArrowUp") focused?.previousSibling?.focus();
  else return;
  key.preventDefault();
}

// `fields` maps names to initial values, and `action` receives the edited values. If it fails, the
// form opens again with the error.
function showForm(options, error = "") {
  const { title, fields, hint, submit, action } = options;
  const inputs = Object.entries(fields).map(([name, value]) =>
    html("label", {}, name, html("input", { name, value, required: "", spellcheck: "false" })),
  );
  const form = html(
    "form",
    { autocomplete: "off" },
    ...inputs,
    html("p", error ? { class: "error", role: "alert" } : { class: "soft" }, error || hint),
    html("button", { class: "primary" }, `${submit} `, keyCap("Enter")),
  );
  form.addEventListener("submit", (event) => {
    const values = Object.fromEntries(new FormData(form));
    const retry = ({ message }) => showForm({ ...options, fields: values }, message);
    event.preventDefault();
    dialog.close();
    perform(() => action(values).catch(retry));
  });
  showDialog(title, form);
  form.querySelector("input").select();
}
