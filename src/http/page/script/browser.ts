/** The dashboard's key browser: finds keys by pattern, page by page. */
export const BROWSER = `
/** A search pauses after PATIENCE_MS, but not before LEAST_ROUNDS: one slow answer must not hide the other shards' keys. */
const WANTED = 50, PATIENCE_MS = 2000, LEAST_ROUNDS = 8, COUNT_MOST = 4096;
/** The current search. More continues it even if the form has changed since. */
let sought, cursor, searches = 0;
async function browse(again) {
  const search = ++searches, list = $('#keys'), more = $('#more');
  if (again) list.querySelector('li:not(:has(button))')?.remove();
  else {
    sought = { pattern: $('#pattern').value || '*', db: $('#db').value };
    cursor = '0';
    list.replaceChildren();
  }
  const { pattern, db } = sought, end = performance.now() + PATIENCE_MS;
  try {
    for (let found = 0, round = 0, count = 200; found < WANTED && (round++ < LEAST_ROUNDS || performance.now() < end); count = Math.min(COUNT_MOST, count * 2)) {
      const [[next, keys]] = await askBytes([['SCAN', cursor, 'MATCH', pattern, 'COUNT', count]], db);
      /* Discard the results of a superseded search. */
      if (search !== searches) return;
      for (const key of keys.map(fromBase64)) list.append(make('li', '', keyButton(key, db)));
      found += keys.length;
      cursor = textOf(fromBase64(next));
      if (cursor === '0') break;
    }
    if (list.children.length === 0) list.append(make('li', cursor === '0' ? 'no keys' : 'none yet: press More to go on'));
    more.disabled = cursor === '0';
  } catch (error) {
    if (search !== searches) return;
    list.replaceChildren(make('li', error.message));
    more.disabled = true;
  }
}

function keyButton(key, db) {
  const button = make('button', nameOf(key));
  button.className = 'key';
  button.addEventListener('click', () => {
    $('.keys [aria-current]')?.removeAttribute('aria-current');
    button.setAttribute('aria-current', 'true');
    view(key, db);
  });
  return button;
}

$('#browse').addEventListener('submit', (event) => { event.preventDefault(); browse(false); });
$('#more').addEventListener('click', () => browse(true));
/** Arrow keys move through the list. Outside a text field, a slash focuses the pattern. */
$('#keys').addEventListener('keydown', (event) => {
  const step = { ArrowDown: 'nextElementSibling', ArrowUp: 'previousElementSibling' }[event.key];
  if (step === undefined) return;
  event.preventDefault();
  event.target.closest('li')?.[step]?.querySelector('button')?.focus();
});
addEventListener('keydown', (event) => {
  if (event.key !== '/' || event.ctrlKey || event.metaKey || event.altKey || event.target.closest('input, textarea')) return;
  event.preventDefault();
  $('#pattern').focus();
});
`;
