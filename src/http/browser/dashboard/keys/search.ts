/** Finds keys by pattern, page by page. */
import { $, $button, $input, make, messageOf, onSubmit } from '../../dom.js';
import { fromBase64, nameOf } from '../bytes.js';
import { linkButton } from '../elements.js';
import { ask } from '../requests.js';
import { PAGE_ROWS, SCAN_COUNT_MOST, SCAN_PATIENCE_MS } from './selection.js';
import { view } from './view.js';

/** A search does not pause before this many rounds: one slow answer must not hide the other shards' keys. */
const LEAST_ROUNDS = 8;

const list = $('#keys');
const more = $button('#more');
/** The current search. "More" continues it even if the form has changed since. */
let sought = { pattern: '*', db: '0', cursor: '0' };
/** Only the latest request's answers are shown. */
let requests = 0;

export function searchKeys(): void {
  sought = { pattern: $input('#pattern').value || '*', db: $input('#db').value, cursor: '0' };
  list.replaceChildren();
  findMore();
}

async function findMore(): Promise<void> {
  const request = ++requests;
  list.querySelector('li:not(:has(button))')?.remove();
  try {
    await scanPage(() => request === requests);
    if (request !== requests) return;
    const isDone = sought.cursor === '0';
    if (list.children.length === 0) list.append(make('li', isDone ? 'no keys' : 'none yet: press More to go on'));
    more.disabled = isDone;
  } catch (error) {
    if (request !== requests) return;
    list.replaceChildren(make('li', messageOf(error)));
    more.disabled = true;
  }
}

async function scanPage(isCurrent: () => boolean): Promise<void> {
  const { pattern, db } = sought;
  const end = performance.now() + SCAN_PATIENCE_MS;
  for (let found = 0, round = 0; found < PAGE_ROWS && (round < LEAST_ROUNDS || performance.now() < end); round++) {
    const count = Math.min(SCAN_COUNT_MOST, 200 * 2 ** round);
    const [next, keys] = await ask<[string, string[]]>(db, 'SCAN', sought.cursor, 'MATCH', pattern, 'COUNT', count);
    if (!isCurrent()) return;
    for (const key of keys) list.append(keyItem(fromBase64(key), db));
    found += keys.length;
    sought.cursor = atob(next);
    if (sought.cursor === '0') return;
  }
}

function keyItem(key: Uint8Array, db: string): HTMLElement {
  const button = linkButton(nameOf(key), () => {
    list.querySelector('[aria-current]')?.removeAttribute('aria-current');
    button.setAttribute('aria-current', 'true');
    view(key, db);
  });
  return make('li', button);
}

onSubmit($('#browse'), searchKeys);
more.addEventListener('click', findMore);
list.addEventListener('keydown', (event) => {
  if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;
  event.preventDefault();
  const item = document.activeElement?.closest('li');
  (event.key === 'ArrowDown' ? item?.nextElementSibling : item?.previousElementSibling)
    ?.querySelector('button')
    ?.focus();
});
// Outside a text field, a slash focuses the pattern.
addEventListener('keydown', (event) => {
  if (event.key !== '/' || event.ctrlKey || event.metaKey || event.altKey) return;
  if (document.activeElement?.matches('input, textarea')) return;
  event.preventDefault();
  $('#pattern').focus();
});
