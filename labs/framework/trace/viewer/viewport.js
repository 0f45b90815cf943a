// viewport.js: redraws the visible part of the diagram on scrolling, and switches the theme.

const scroller = element("scroller");

// The selected event.
const chosen = { index: none };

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
    .querySelector(`[data-row="${row?.first}"]`)
    ?.setAttribute("aria-current", "true");
}

function scrollIntoView(row, where = 0.5) {
  const view = scroller.clientHeight;
  if (row.y < scroller.scrollTop + headHeight || row.y + row.height > scroller.scrollTop + view - 4)
    scroller.scrollTop = Math.max(0, row.y - view * where);
}

function setTheme(dark) {
  document.documentElement.dataset.theme = dark ? "dark" : "light";
  element("theme").textContent = dark ? "Light" : "Dark";
}

function followTheme() {
  const prefersDark = matchMedia("(prefers-color-scheme: dark)");
  setTheme(prefersDark.matches);
  prefersDark.addEventListener("change", () => setTheme(prefersDark.matches));
  element("theme").addEventListener("click", () =>
    setTheme(document.documentElement.dataset.theme !== "dark"),
  );
}
