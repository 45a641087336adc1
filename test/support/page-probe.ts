/** The part of page-audit.ts that runs in the page. It is text, because the tests are compiled without DOM types. */
export const PROBE = `(() => {
const CONTROLS = 'a[href], button, input:not([type=hidden]), select, textarea, summary, [tabindex]:not([tabindex="-1"]), [role=button], [role=link], [role=tab], [onclick]';
const all = (selector) => [...document.querySelectorAll(selector)];
function isShown(element) {
  const { width, height } = element.getBoundingClientRect();
  return width > 1 && height > 1 && element.checkVisibility({ visibilityProperty: true, opacityProperty: true });
}
const isOff = (element) => element.closest(':disabled, [inert]') !== null || element.closest('label')?.control?.disabled === true;
const controls = () => all(CONTROLS).filter((element) => isShown(element) && !isOff(element));
function described(element) {
  const id = element.closest('[id]')?.id, text = element.textContent.trim().slice(0, 30);
  return element.localName + (element.id ? '#' + id : id ? ' in #' + id : '') + (text && ' "' + text + '"');
}

/* A canvas turns any CSS color into red, green, blue (0 to 255) and alpha (0 to 1). */
const brush = new OffscreenCanvas(1, 1).getContext('2d', { willReadFrequently: true }), known = new Map();
function rgba(color) {
  if (!known.has(color)) {
    brush.clearRect(0, 0, 1, 1);
    brush.fillStyle = color;
    brush.fillRect(0, 0, 1, 1);
    const [r, g, b, a] = brush.getImageData(0, 0, 1, 1).data;
    known.set(color, [r, g, b, a / 255]);
  }
  return known.get(color);
}
function over(top, below) {
  const alpha = top[3] + below[3] * (1 - top[3]);
  return [...[0, 1, 2].map((i) => (top[i] * top[3] + below[i] * below[3] * (1 - top[3])) / (alpha || 1)), alpha];
}
/** The pixel that a color gives inside an element, after the backgrounds and opacities of it and its ancestors. */
function pixel(color, element) {
  for (let at = element; at !== null; at = at.parentElement) {
    const style = getComputedStyle(at);
    color = over(color, rgba(style.backgroundColor));
    color[3] *= style.opacity;
  }
  const isDark = getComputedStyle(document.documentElement).colorScheme.includes('dark') && matchMedia('(prefers-color-scheme: dark)').matches;
  return over(color, rgba(isDark ? '#121212' : '#fff'));
}
function luminance(color) {
  const [r, g, b] = color.map((part) => part / 255).map((part) => part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4);
  return 0.2126 * r + 0.7152 * g + 0.0722 * b;
}
function contrast(color, element) {
  const both = [rgba(color), [0, 0, 0, 0]].map((one) => luminance(pixel(one, element)) + 0.05);
  return Math.max(...both) / Math.min(...both);
}

function* textProblems(element) {
  const isField = element.matches('textarea, select, input:not([type=radio], [type=checkbox], [type=range])');
  const hasText = isField || [...element.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && node.data.trim() !== '');
  if (!hasText || !isShown(element) || isOff(element)) return;
  for (const part of element.placeholder ? ['', '::placeholder'] : ['']) {
    const style = getComputedStyle(element, part), size = parseFloat(style.fontSize);
    const needed = size >= 24 || (size >= 18.66 && style.fontWeight >= 700) ? 3 : 4.5;
    const ratio = contrast(element instanceof SVGElement ? style.fill : style.color, element);
    if (ratio < needed) yield described(element) + part + ' has a contrast of ' + ratio.toFixed(2) + ', below ' + needed;
  }
}

/** A placeholder is no label: it goes away with the first letter. */
function labelOf(element) {
  const named = (element.getAttribute('aria-labelledby') ?? '').split(' ').map((id) => document.getElementById(id));
  const own = element.matches('input, select, textarea') ? [] : [element];
  const value = element.matches('[type=submit], [type=button]') ? element.value : '';
  return [element.ariaLabel, value, ...[...named, ...element.labels ?? [], ...own].map((one) => one?.textContent)].join('').trim();
}

function* controlProblems(element) {
  if (labelOf(element) === '') yield described(element) + ' has no label';
  const shadow = getComputedStyle(element).boxShadow;
  element.focus({ preventScroll: true });
  if (document.activeElement !== element) { yield described(element) + ' takes no focus'; return; }
  const { outlineStyle, outlineWidth, outlineColor, boxShadow } = getComputedStyle(element);
  const isOutlined = outlineStyle === 'auto' || (outlineStyle !== 'none' && parseFloat(outlineWidth) > 0 && contrast(outlineColor, element.parentElement) >= 3);
  if (!isOutlined && boxShadow === shadow) yield described(element) + ' does not show its focus';
}

function isForMouseOnly(element) {
  const points = (one) => getComputedStyle(one).cursor === 'pointer';
  return points(element) && !points(element.parentElement) && isShown(element) && element.closest(CONTROLS + ', label') === null;
}

function inspect() {
  const { scrollWidth, clientWidth } = document.documentElement, focused = document.activeElement;
  focused.blur();
  const problems = [
    ...scrollWidth > clientWidth ? ['the page scrolls sideways by ' + (scrollWidth - clientWidth) + ' pixels'] : [],
    ...all('body, body *').flatMap((element) => [...textProblems(element)]),
    ...controls().flatMap((element) => [...controlProblems(element)]),
    ...all('body *').filter(isForMouseOnly).map((element) => described(element) + ' is for the mouse only'),
  ];
  document.activeElement.blur();
  focused.focus({ preventScroll: true });
  return problems;
}

/* Tab stops once in a group of radio buttons or tabs; the arrow keys reach the others. */
const groupOf = (element) => element.type === 'radio' ? element.name : element.closest('[role=tablist]') ?? element;
let waiting, scrolled;
const reach = ({ target }) => { waiting = waiting.filter((element) => groupOf(element) !== groupOf(target)); };
const unreached = () => waiting.filter(isShown).map((element) => described(element) + ' is not reached by Tab');
function startWalk() {
  waiting = controls();
  scrolled = all('*').filter((element) => element.scrollHeight > element.clientHeight || element.scrollWidth > element.clientWidth).map((element) => [element, element.scrollLeft, element.scrollTop]);
  addEventListener('focusin', reach);
  waiting[0]?.focus();
  reach({ target: document.activeElement });
  return unreached();
}
function endWalk() {
  removeEventListener('focusin', reach);
  document.activeElement.blur();
  for (const [element, left, top] of scrolled) element.scrollTo(left, top);
}
window.pageProbe = { inspect, startWalk, unreached, endWalk };
})()`;
