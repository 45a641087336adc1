/** Shows a list, sorted set or stream, one page at a time. */
import { $, $button, $input, find, make, messageOf, onSubmit } from '../../dom.js';
import { fillTable } from '../elements.js';
import { clearGroups, showGroups } from './consumer-groups.js';
import type { Value } from './item-form.js';
import { LIST } from './list.js';
import type { OrderedKind, Position } from './ordered-kind.js';
import { type KeyAddress, PAGE_ROWS, selection } from './selection.js';
import { SORTED_SET } from './sorted-set.js';
import { STREAM } from './stream.js';

/** By the name that TYPE gives. */
export const ORDERED: Readonly<Record<string, OrderedKind>> = { list: LIST, zset: SORTED_SET, stream: STREAM };

/** The key that is shown, and the positions of its page and that page's neighbours. */
interface Pager extends KeyAddress {
  readonly kind: OrderedKind;
  isReversed: boolean;
  at?: Position | undefined;
  previous?: Position | undefined;
  next?: Position | undefined;
}

const orderChoice = find('#ordered-order', HTMLSelectElement);
const targetInput = $input('#ordered-target');
let pager: Pager | undefined;

export async function showOrdered(kind: OrderedKind, { key, db }: KeyAddress, keepsPage: boolean): Promise<void> {
  if (!keepsPage || pager?.kind !== kind) {
    pager = { key, db, kind, isReversed: kind !== LIST };
    reset(pager);
  }
  await Promise.all([showPosition(({ at }) => at), kind === STREAM && showGroups(pager)]);
}

function reset({ kind, isReversed }: Pager): void {
  const heads = kind.columns.map((title, i) =>
    Object.assign(make('th', title), { scope: 'col', className: i === 1 ? 'text' : '' }),
  );
  $('#ordered thead tr').replaceChildren(...heads);
  $('#ordered-rows').replaceChildren();
  clearGroups();
  targetInput.value = '';
  $('#ordered-aim').textContent = `Go to ${kind.target}`;
  orderChoice.replaceChildren(...kind.orders.map((title) => make('option', title)));
  orderChoice.selectedIndex = Number(isReversed);
  $('#element-add').textContent = `Add ${kind.noun}`;
}

/** Shows the first page if `positionOf` gives no position. */
async function showPosition(positionOf: (shown: Pager) => Position | undefined | Promise<Position>): Promise<void> {
  const shown = pager;
  if (shown === undefined) return;
  const request = ++selection.pageRequests;
  $('#ordered-range').textContent = 'loading';
  try {
    const { rows, range = '', at, previous, next } = await shown.kind.read(shown, await positionOf(shown));
    if (request !== selection.pageRequests) return;
    if (at !== shown.at) $('#ordered .scroll').scrollTop = 0;
    Object.assign(shown, { at, previous, next });
    fillTable('#ordered-rows', rows);
    $('#ordered-range').textContent = range;
    $button('#ordered-previous').disabled = previous === undefined;
    $button('#ordered-next').disabled = next === undefined;
  } catch (error) {
    if (request === selection.pageRequests) $('#ordered-range').textContent = messageOf(error);
  }
}

/** Makes the page with that element the one to show next. It may have been popped already, which is no failure. */
export async function aimAt(sought: Value): Promise<void> {
  const shown = pager;
  if (shown === undefined) return;
  const position = await shown.kind.find(shown, sought).catch(() => shown.at);
  if (typeof position === 'number') shown.at = position - (position % PAGE_ROWS);
  else shown.at = shown.isReversed ? undefined : position;
}

onSubmit($('#ordered-search'), () => {
  const text = targetInput.value;
  showPosition((shown) => (text === '' ? undefined : shown.kind.find(shown, text)));
});
orderChoice.addEventListener('change', () => {
  if (pager !== undefined) pager.isReversed = orderChoice.selectedIndex === 1;
  showPosition(() => undefined);
});
$('#ordered-previous').addEventListener('click', () => showPosition(({ previous }) => previous));
$('#ordered-next').addEventListener('click', () => showPosition(({ next }) => next));
