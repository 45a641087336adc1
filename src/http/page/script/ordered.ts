/**
 * Shows a list, sorted set or stream, one page at a time. A *kind* (list.ts, sorted-set.ts, stream.ts) has `read`, which
 * gives the page at a position with the positions of its neighbours; `find`, which turns the search text into a
 * position; and `adding`, the form for a new element (item-editor.ts).
 */
export const ORDERED = `
const ORDERED = { list: LIST, zset: SORTED_SET, stream: STREAM };
/** The key, its order, and the positions of this page (at) and its neighbours. The first page's may be undefined. */
let pager;

async function showOrdered({ key, db, type }, keepsPage) {
  const kind = ORDERED[type];
  if (!keepsPage || pager?.type !== type) {
    pager = { key, db, type, isReversed: type !== 'list' };
    const heads = kind.columns.map((title, i) => Object.assign(make('th', title), { scope: 'col', className: i === 1 ? 'text' : '' }));
    $('#ordered thead tr').replaceChildren(...heads);
    $('#ordered-rows').replaceChildren();
    $('#group-rows').replaceChildren();
    $('#group').hidden = $('#group-edit').hidden = true;
    $('#ordered-target').value = '';
    $('#ordered-aim').textContent = 'Go to ' + kind.target;
    kind.orders.forEach((title, i) => { $('#ordered-order').options[i].text = title; });
    $('#ordered-order').selectedIndex = Number(pager.isReversed);
    $('#element-add').textContent = 'Add ' + kind.noun;
  }
  await Promise.all([showPosition(pager.at), type === 'stream' && showGroups(pager)]);
}

/** The position may be a promise. */
async function showPosition(position) {
  const owner = pager, request = ++pageRequests;
  $('#ordered-range').textContent = 'loading';
  try {
    const { rows, range = '', at, previous, next } = await ORDERED[owner.type].read(owner, await position);
    if (request !== pageRequests) return;
    if (at !== owner.at) $('#ordered .scroll').scrollTop = 0;
    Object.assign(owner, { at, previous, next });
    fillTable('#ordered-rows', rows, 'none');
    $('#ordered-range').textContent = range;
    $('#ordered-previous').disabled = previous === undefined;
    $('#ordered-next').disabled = next === undefined;
  } catch (error) {
    if (request === pageRequests) $('#ordered-range').textContent = error.message;
  }
}

/** For kinds whose position is a rank in the order shown. Past the end, it gives the last page. */
async function readRanks({ key, db, type }, position, rowsOf) {
  const [count] = await askBytes([[ORDERED[type].count, key]], db);
  const at = Math.max(0, position < count ? position : count - PAGE_ROWS), end = Math.min(at + PAGE_ROWS, count);
  if (count === 0) return { rows: [] };
  const range = digits(at + 1) + ' to ' + digits(end) + ' of ' + digits(count);
  return { rows: await rowsOf(at, end, count), range, at, previous: at > 0 ? at - PAGE_ROWS : undefined, next: end < count ? end : undefined };
}

$('#ordered-search').addEventListener('submit', (event) => {
  event.preventDefault();
  const text = $('#ordered-target').value;
  showPosition(text === '' ? undefined : ORDERED[pager.type].find(pager, text));
});
$('#ordered-order').addEventListener('change', ({ target }) => { pager.isReversed = target.selectedIndex === 1; showPosition(undefined); });
$('#ordered-previous').addEventListener('click', () => showPosition(pager.previous));
$('#ordered-next').addEventListener('click', () => showPosition(pager.next));
$('#ordered-refresh').addEventListener('click', () => view(pager.key, pager.db, true));
`;
