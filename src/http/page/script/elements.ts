/** Shows a hash's fields or a set's members, one page at a time. Scans only as far as the page needs. */
export const ELEMENTS = String.raw`
const PAGE_ROWS = 50, PREVIEW_CHARACTERS = 120;
const COLLECTIONS = {
  hash: { noun: 'field', title: 'Field', count: 'HLEN', scan: 'HSCAN', scanWords: ['NOVALUES'], remove: 'HDEL', read: readFields },
  set: { noun: 'member', title: 'Member', count: 'SCARD', scan: 'SSCAN', scanWords: [], remove: 'SREM', read: readMembers },
};
/** The current scan: its key, pattern and cursor, the names found so far (base64), and the range that is shown. */
let listing, pageRequests = 0;

function startListing({ key, db, type }, pattern) {
  listing = { key, db, type, pattern, cursor: '0', isDone: false, names: [], from: 0, to: 0 };
  $('#element-pattern').value = pattern;
  $('#elements').className = type;
  $('#elements th').textContent = COLLECTIONS[type].title;
  $('#element-add').textContent = 'Add ' + COLLECTIONS[type].noun;
  $('#element-rows').replaceChildren();
  return showPage(0);
}

async function showPage(from) {
  const list = listing, request = ++pageRequests, { key, db } = list, kind = COLLECTIONS[list.type];
  const end = performance.now() + PATIENCE_MS;
  $('#element-range').textContent = 'loading';
  try {
    for (let count = PAGE_ROWS; !list.isDone && list.names.length <= from + PAGE_ROWS && performance.now() < end; count = Math.min(COUNT_MOST, count * 2)) {
      const [[next, names]] = await askBytes([[kind.scan, key, list.cursor, 'MATCH', list.pattern || '*', 'COUNT', count, ...kind.scanWords]], db);
      if (request !== pageRequests) return;
      list.names = [...new Set(list.names.concat(names))];
      list.cursor = textOf(fromBase64(next));
      list.isDone = list.cursor === '0';
    }
    if (list.isDone && from >= list.names.length) from = Math.max(0, from - PAGE_ROWS);
    const names = list.names.slice(from, from + PAGE_ROWS).map(fromBase64);
    const elements = names.length === 0 ? [] : await kind.read(list, names);
    if (request !== pageRequests) return;
    Object.assign(list, { from, to: from + names.length });
    fillTable('#element-rows', elements.map((element) => elementRow(list, element)), list.isDone ? 'none' : 'none yet: press Next to go on');
    $('#element-range').textContent = names.length === 0 ? '' : (from + 1) + ' to ' + list.to;
    $('#element-previous').disabled = from === 0;
    $('#element-next').disabled = list.isDone && list.to === list.names.length;
  } catch (error) {
    if (request !== pageRequests) return;
    fillTable('#element-rows', [], error.message);
    $('#element-range').textContent = '';
  }
}

/** The fields that still exist. A value above SHOWN_BYTES is not fetched, since no command reads a part of it. */
async function readFields({ key, db }, names) {
  const [ttls, ...lengths] = await askBytes([['HPTTL', key, 'FIELDS', names.length, ...names], ...names.map((name) => ['HSTRLEN', key, name])], db);
  const fields = names.map((name, i) => ({ name, ttl: ttls[i], length: lengths[i] }));
  const short = fields.filter(({ length }) => length <= SHOWN_BYTES);
  if (short.length > 0) {
    const [values] = await askBytes([['HMGET', key, ...short.map(({ name }) => name)]], db);
    short.forEach((field, i) => { field.bytes = values[i] === null ? null : fromBase64(values[i]); });
  }
  return fields.filter(({ ttl, bytes }) => ttl !== -2 && bytes !== null);
}

async function readMembers({ key, db }, names) {
  const [found] = await askBytes([['SMISMEMBER', key, ...names]], db);
  return names.filter((_, i) => found[i] === 1).map((name) => ({ name }));
}

function preview(bytes) {
  const text = nameOf(bytes);
  return text.length > PREVIEW_CHARACTERS ? text.slice(0, PREVIEW_CHARACTERS) + '\u2026' : text;
}

function elementRow(list, element) {
  const { name, bytes, length, ttl } = element, button = linkButton(preview(name), () => openElement(list, element));
  if (list.type === 'set') return row(textCell(button));
  return row(textCell(button), textCell(bytes === undefined ? make('i', WRITE.bytes(length) + ', too long to show') : preview(bytes)), ttl < 0 ? '\u2013' : duration(ttl));
}

function turnPage(from) {
  $('#elements .scroll').scrollTop = 0;
  showPage(from);
}
$('#element-search').addEventListener('submit', (event) => { event.preventDefault(); startListing(listing, $('#element-pattern').value); });
$('#element-previous').addEventListener('click', () => turnPage(Math.max(0, listing.from - PAGE_ROWS)));
$('#element-next').addEventListener('click', () => turnPage(listing.to));
`;
