/** A stream's entries in the key browser. A page's position is the ID at its top. */
import { type Content, classed, make, muted } from '../../dom.js';
import { fromBase64, NO_BYTES, preview } from '../bytes.js';
import { linkButton, row, textCell } from '../elements.js';
import { localTime } from '../numbers.js';
import { askAll, type Command } from '../requests.js';
import { change } from './change.js';
import { type Input, type ItemForm, openItem } from './item-form.js';
import type { OrderedKind } from './ordered-kind.js';
import { type KeyAddress, PAGE_ROWS } from './selection.js';

/** The strings are fields and values in turn. All is in base64. */
export type Entry = readonly [id: string, strings: readonly string[]];

const PREVIEW_FIELDS = 8;
const FORM_FIELDS = 500;

const FIELD_INPUTS: readonly Input[] = [
  ['Field', NO_BYTES],
  ['Value', NO_BYTES],
];

const NEW_ENTRY: ItemForm<[id: string, ...strings: Uint8Array[]]> = {
  title: 'New entry',
  inputs: [['ID (* for automatic)', '*'], ...FIELD_INPUTS],
  more: FIELD_INPUTS,
  async save(owner, [id, ...strings]) {
    if (!/^[\d*-]+$/.test(id.trim())) throw new Error('an ID is * or two numbers, such as 5-0');
    // A pair of inputs that are both empty is left out.
    const filled = strings.filter((bytes, i) => bytes.length > 0 || strings[i ^ 1]?.length);
    if (filled.length === 0) throw new Error('an entry needs a field');
    return change(owner, [], [['XADD', id.trim(), ...filled]]);
  },
};

export const STREAM: OrderedKind<string> = {
  noun: 'entry',
  count: 'XLEN',
  columns: ['ID and time', 'Fields'],
  orders: ['Oldest first', 'Newest first'],
  target: 'ID, or time such as 2030-01-31 14:00',
  adding: NEW_ENTRY,
  async read(owner, at) {
    const { key, db, isReversed } = owner;
    const [down, up, top, bottom] = isReversed ? ['XREVRANGE', 'XRANGE', '+', '-'] : ['XRANGE', 'XREVRANGE', '-', '+'];
    const commands: Command[] = [[down, key, at ?? top, bottom, 'COUNT', PAGE_ROWS + 1]];
    if (at !== undefined) commands.push([up, key, at, top, 'COUNT', PAGE_ROWS + 1]);
    const [entries, above = []] = await askAll<[Entry[], Entry[]?]>(db, commands);
    const idOf = (entry: Entry | undefined) => entry && atob(entry[0]);
    const before = above.filter((entry) => idOf(entry) !== at).slice(0, PAGE_ROWS);
    const rows = entries.slice(0, PAGE_ROWS).map((entry) => entryRow(owner, entry));
    return { rows, at, previous: idOf(before.at(-1)), next: idOf(entries[PAGE_ROWS]) };
  },
  async find({ isReversed }, sought) {
    const text = String(sought).trim();
    if (/^\d+-\d+$/.test(text)) return text.split('-').map(BigInt).join('-');
    // Without a time of day, a date would be taken as UTC.
    const date = text.includes(':') ? text.replace(' ', 'T') : `${text}T00:00`;
    const ms = /^\d+$/.test(text) ? BigInt(text) : Date.parse(date);
    if (!(ms >= 0)) throw new Error('that is neither an ID nor a time');
    return `${ms}-${isReversed ? 2n ** 64n - 1n : 0}`;
  },
};

/** Local time. Empty for an ID that is evidently a counter. */
function entryTime(id: string): string {
  const ms = Number.parseInt(id, 10);
  return ms < 1e11 || ms >= 1e13 ? '' : localTime(ms);
}

/** The first fields, each as a label and bytes. */
export function fieldsOf(strings: readonly string[], most = FORM_FIELDS): [label: string, value: Uint8Array][] {
  const bytesAt = (i: number) => fromBase64(strings[i] ?? '');
  const length = Math.min(most, strings.length / 2);
  return Array.from({ length }, (_, i) => [preview(bytesAt(2 * i)), bytesAt(2 * i + 1)]);
}

function entryRow(owner: KeyAddress, [name, strings]: Entry): HTMLElement {
  const id = atob(name);
  const count = strings.length / 2;
  const fields = fieldsOf(strings, PREVIEW_FIELDS).flatMap(([field, bytes]): Content[] => [
    classed('field', make('span', muted('span', `${field}:\u00a0`), preview(bytes))),
    ' ',
  ]);
  if (count > PREVIEW_FIELDS) fields.push(muted('i', `and ${count - PREVIEW_FIELDS} more`));
  const open = () =>
    openItem(owner, {
      title: `Entry ${id}${count > FORM_FIELDS ? `, first ${FORM_FIELDS} fields` : ''}`,
      inputs: fieldsOf(strings),
      remove: (stream) =>
        change(
          stream,
          [{ read: ['XRANGE', id, id], at: [0, 0], is: id, otherwise: 'the entry is gone' }],
          [['XDEL', id]],
        ),
    });
  return row(make('td', linkButton(id, open), muted('time', entryTime(id))), textCell(...fields));
}
