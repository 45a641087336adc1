/** Shows a hash's fields or a set's members, one page at a time. Scans only as far as the page needs. */
import { $, $button, $input, make, messageOf, onSubmit } from '../../dom.js';
import { fromBase64, preview, toBase64 } from '../bytes.js';
import { fillTable, linkButton, row, textCell } from '../elements.js';
import { DASH, duration, WRITE } from '../numbers.js';
import { ask, askAll, type Command } from '../requests.js';
import { ELEMENT_TITLES, type NameChange, type NamedElement, openElement, type Unordered } from './element-form.js';
import { type KeyAddress, PAGE_ROWS, SCAN_COUNT_MOST, SCAN_PATIENCE_MS, SHOWN_BYTES, selection } from './selection.js';

export const UNORDERED = {
  hash: { noun: 'field', count: 'HLEN', scan: 'HSCAN', scanWords: ['NOVALUES'], read: readFields },
  set: { noun: 'member', count: 'SCARD', scan: 'SSCAN', scanWords: [], read: readMembers },
} as const;

export const isUnordered = (type: string): type is Unordered => type in UNORDERED;

/** A scan of one key. */
interface Listing extends KeyAddress {
  readonly type: Unordered;
  readonly pattern: string;
  cursor: string;
  isDone: boolean;
  /** Those found so far, in base64. */
  names: string[];
  /** The range of `names` that is shown. */
  from: number;
  to: number;
}

let listing: Listing | undefined;

export function showUnordered(type: Unordered, owner: KeyAddress, keepsPage: boolean): Promise<void> {
  return keepsPage && listing?.type === type ? showPage(listing, listing.from) : startListing(type, owner, '');
}

/** Puts an added name at the top of the page that is shown. */
export function noteNameChange({ added, removed }: NameChange): void {
  if (listing === undefined) return;
  const changed = [added, removed].map((name) => name && toBase64(name));
  listing.names = listing.names.filter((name) => !changed.includes(name));
  if (added !== undefined) listing.names.splice(listing.from, 0, toBase64(added));
}

function startListing(type: Unordered, { key, db }: KeyAddress, pattern: string): Promise<void> {
  listing = { key, db, type, pattern, cursor: '0', isDone: false, names: [], from: 0, to: 0 };
  $input('#element-pattern').value = pattern;
  $('#elements').className = type;
  $('#elements th').textContent = ELEMENT_TITLES[type];
  $('#element-add').textContent = `Add ${UNORDERED[type].noun}`;
  $('#element-rows').replaceChildren();
  return showPage(listing, 0);
}

/** Scans until the listing has more than `wanted` names, or the time is up, or the request is no longer current. */
async function scan(list: Listing, wanted: number, isCurrent: () => boolean): Promise<void> {
  const { key, db, pattern } = list;
  const kind = UNORDERED[list.type];
  const end = performance.now() + SCAN_PATIENCE_MS;
  let count = PAGE_ROWS;
  while (!list.isDone && list.names.length <= wanted && performance.now() < end) {
    const options = ['MATCH', pattern || '*', 'COUNT', count, ...kind.scanWords];
    const [next, names] = await ask<[string, string[]]>(db, kind.scan, key, list.cursor, ...options);
    if (!isCurrent()) return;
    list.names = [...new Set(list.names.concat(names))];
    list.cursor = atob(next);
    list.isDone = list.cursor === '0';
    count = Math.min(SCAN_COUNT_MOST, count * 2);
  }
}

async function showPage(list: Listing, start: number): Promise<void> {
  const request = ++selection.pageRequests;
  const isCurrent = () => request === selection.pageRequests;
  $('#element-range').textContent = 'loading';
  try {
    await scan(list, start + PAGE_ROWS, isCurrent);
    if (!isCurrent()) return;
    const from = list.isDone && start >= list.names.length ? Math.max(0, start - PAGE_ROWS) : start;
    const names = list.names.slice(from, from + PAGE_ROWS).map(fromBase64);
    const elements = names.length === 0 ? [] : await UNORDERED[list.type].read(list, names);
    if (!isCurrent()) return;
    list.from = from;
    list.to = from + names.length;
    fillPage(list, elements);
  } catch (error) {
    if (!isCurrent()) return;
    fillTable('#element-rows', [], messageOf(error));
    $('#element-range').textContent = '';
  }
}

function fillPage(list: Listing, elements: readonly NamedElement[]): void {
  const { from, to, isDone, names } = list;
  const rows = elements.map((element) => elementRow(list, element));
  fillTable('#element-rows', rows, isDone ? 'none' : 'none yet: press Next to go on');
  $('#element-range').textContent = from === to ? '' : `${from + 1} to ${to}`;
  $button('#element-previous').disabled = from === 0;
  $button('#element-next').disabled = isDone && to === names.length;
}

/** The fields that still exist. A value above SHOWN_BYTES is not fetched, since no command reads a part of it. */
async function readFields({ key, db }: KeyAddress, names: readonly Uint8Array[]): Promise<NamedElement[]> {
  const [ttls, expiries, ...lengths] = await askAll<[number[], number[], ...number[]]>(db, [
    ['HPTTL', key, 'FIELDS', names.length, ...names],
    ['HPEXPIRETIME', key, 'FIELDS', names.length, ...names],
    ...names.map((name): Command => ['HSTRLEN', key, name]),
  ]);
  const short = names.filter((_, i) => (lengths[i] ?? 0) <= SHOWN_BYTES);
  const values = short.length === 0 ? [] : await ask<(string | null)[]>(db, 'HMGET', key, ...short);
  return names.flatMap((name, i) => {
    const [ttl = -2, length = 0, value] = [ttls[i], lengths[i], values[short.indexOf(name)]];
    if (ttl === -2 || value === null) return [];
    return [
      { name, ttl, expiresAt: expiries[i] ?? -1, length, bytes: value === undefined ? undefined : fromBase64(value) },
    ];
  });
}

async function readMembers({ key, db }: KeyAddress, names: readonly Uint8Array[]): Promise<NamedElement[]> {
  const found = await ask<number[]>(db, 'SMISMEMBER', key, ...names);
  return names.filter((_, i) => found[i] === 1).map((name) => ({ name }));
}

function elementRow(list: Listing, element: NamedElement): HTMLElement {
  const { name, bytes, length = 0, ttl = -1 } = element;
  const link = textCell(linkButton(preview(name), () => openElement(list.type, list, element)));
  if (list.type === 'set') return row(link);
  const value = bytes === undefined ? make('i', `${WRITE.bytes(length)}, too long to show`) : preview(bytes);
  return row(link, textCell(value), ttl < 0 ? DASH : duration(ttl));
}

function turnPage(startOf: (list: Listing) => number): void {
  $('#elements .scroll').scrollTop = 0;
  if (listing !== undefined) showPage(listing, startOf(listing));
}

onSubmit($('#element-search'), () => {
  if (listing !== undefined) startListing(listing.type, listing, $input('#element-pattern').value);
});
$('#element-previous').addEventListener('click', () => turnPage(({ from }) => Math.max(0, from - PAGE_ROWS)));
$('#element-next').addEventListener('click', () => turnPage(({ to }) => to));
