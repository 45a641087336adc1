/** What the dashboard's editors share: binary input, TTLs, shortcuts and confirmation. */
export const FORMS = String.raw`
/** Uses hexadecimal for bytes that a text area would hide or alter: it turns CR into LF. */
function fillBytes(input, hexBox, bytes) {
  const text = textOf(bytes), isHex = text === undefined || /[\x00-\x08\x0b-\x1f]/.test(text);
  $(hexBox).checked = isHex;
  $(input).value = isHex ? [...bytes].map(hexOf).join(' ') : text;
}
const enteredBytes = (input, hexBox) => ($(hexBox).checked ? bytesOfHex : toBytes)($(input).value);
function bytesOfHex(text) {
  const digits = text.replace(/\s/g, '');
  if (!/^([0-9a-f]{2})*$/i.test(digits)) throw new Error('that is no sequence of hexadecimal bytes');
  return Uint8Array.from(digits.match(/../g) ?? [], (byte) => parseInt(byte, 16));
}
/** The TTL options for SET and HSETEX. An unchanged input keeps the current expiry. */
function ttlWords(input, before) {
  const text = $(input).value.trim();
  if (text === before) return ['KEEPTTL'];
  if (text === '') return [];
  const ms = Math.round(Number(text) * 1000);
  if (!(ms > 0)) throw new Error('the time to live must be more than 0 seconds');
  return ['PX', ms];
}

function showInputs(selector, isShown) {
  for (const input of document.querySelectorAll(selector)) input.closest('label').hidden = !isShown;
}
function addShortcuts(form, cancel) {
  $(form).addEventListener('keydown', (event) => {
    if (event.key === 'Escape') $(cancel).click();
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) $(form).requestSubmit();
  });
}
/** Acts on the second click. */
function onConfirmed(selector, act) {
  const button = $(selector), label = button.textContent;
  button.addEventListener('click', () => {
    if (button.textContent === label) button.textContent = 'Really ' + label.toLowerCase();
    else act();
  });
  button.addEventListener('blur', () => { button.textContent = label; });
}
`;
