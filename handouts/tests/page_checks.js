// Returns a list of layout and accessibility problems in the current page: horizontal scrolling,
// images without alt text, and text with a contrast ratio below 4.5 (WCAG 2.1, level AA). Contrast
// is checked only if the script's argument is true.

const [withContrast] = arguments;
const problems = new Set();
const quote = (text) => JSON.stringify(text.trim().replace(/\s+/g, " ").slice(0, 40));

// ---- Width ----

const root = document.documentElement;
if (root.scrollWidth > root.clientWidth) {
  const right = (element) => element.getBoundingClientRect().right;
  const widest = [...document.body.querySelectorAll("*")].reduce((best, one) =>
    right(one) > right(best) ? one : best);
  problems.add(`the page is ${root.scrollWidth} px wide in a window of ${root.clientWidth}; ` +
    `see <${widest.localName}> ${quote(widest.textContent)}`);
}

// ---- Images ----

const withoutAltText = "img:not([alt]), img[alt=''], svg[role=img]:not([aria-label])";
for (const picture of document.querySelectorAll(withoutAltText))
  problems.add(`a <${picture.localName}> has no text alternative`);

// ---- Contrast ----

const pixel = new OffscreenCanvas(1, 1).getContext("2d", { willReadFrequently: true });
const known = new Map();

// Converts any CSS colour to [red, green, blue, alpha], each between 0 and 1.
function rgba(colour) {
  if (!known.has(colour)) {
    pixel.clearRect(0, 0, 1, 1);
    pixel.fillStyle = colour;
    pixel.fillRect(0, 0, 1, 1);
    known.set(colour, [...pixel.getImageData(0, 0, 1, 1).data].map((part) => part / 255));
  }
  return known.get(colour);
}

const over = (top, alpha, below) => below.map((part, i) => alpha * top[i] + (1 - alpha) * part);

const backgrounds = new Map([[null, rgba("Canvas").slice(0, 3)]]);

function backgroundOf(element) {
  if (!backgrounds.has(element)) {
    const colour = rgba(getComputedStyle(element).backgroundColor);
    backgrounds.set(element, over(colour, colour[3], backgroundOf(element.parentElement)));
  }
  return backgrounds.get(element);
}

function luminance(colour) {
  const [red, green, blue] = colour.map((part) =>
    part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4);
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

const opacityOf = (element) =>
  element ? getComputedStyle(element).opacity * opacityOf(element.parentElement) : 1;

function contrastOf(element) {
  const style = getComputedStyle(element);
  const text = rgba(element instanceof SVGElement ? style.fill : style.color);
  const below = backgroundOf(element);
  const lights = [over(text, text[3] * opacityOf(element), below), below].map(luminance);
  return (Math.max(...lights) + 0.05) / (Math.min(...lights) + 0.05);
}

for (const folded of document.querySelectorAll("details")) folded.open = true;
const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
while (withContrast && texts.nextNode()) {
  const { data, parentElement } = texts.currentNode;
  if (data.trim() === "" || !parentElement.checkVisibility({ visibilityProperty: true }))
    continue;
  const contrast = contrastOf(parentElement);
  if (contrast < 4.5)
    problems.add(`${quote(data)} has a contrast of ${contrast.toFixed(1)}`);
}
return [...problems];
