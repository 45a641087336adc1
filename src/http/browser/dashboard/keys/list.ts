/** Lists in the key browser. Indexes shift while a queue is in use, so an edit needs the list to be as it was shown. */
import { fromBase64, isSame, NO_BYTES, preview } from '../bytes.js';
import { linkButton, row, textCell } from '../elements.js';
import { ask } from '../requests.js';
import { type Check, change, type Write } from './change.js';
import { type ItemForm, openItem } from './item-form.js';
import { type OrderedKey, type OrderedKind, readRanks } from './ordered-kind.js';

const MOVED = 'the list has changed meanwhile, so nothing was written; press Refresh';
/** A longer neighbour is not compared, so that the request stays small. */
const NEIGHBOUR_BYTES = 4096;

const NEW_ELEMENT: ItemForm<[Uint8Array, string]> = {
  title: 'New element',
  inputs: [
    ['Element', NO_BYTES],
    ['At the', ['tail', 'head']],
  ],
  async save(owner, [bytes, end]) {
    await change(owner, [], [[end === 'head' ? 'LPUSH' : 'RPUSH', bytes]]);
    return end === 'head' ? '0' : '-1';
  },
};

export const LIST: OrderedKind<number> = {
  noun: 'element',
  count: 'LLEN',
  columns: ['Index', 'Element'],
  orders: ['Head first', 'Tail first'],
  target: 'index, such as 500 or -1',
  adding: NEW_ELEMENT,
  read: (owner, at = 0) => readRanks(owner, LIST.count, at, (from, to, count) => readRows(owner, from, to, count)),
  async find({ key, db, isReversed }, sought) {
    if (!/^\s*-?\d+\s*$/.test(String(sought))) throw new Error('an index is an integer');
    const count = await ask<number>(db, 'LLEN', key);
    const index = Number(sought) + (Number(sought) < 0 ? count : 0);
    return isReversed ? count - 1 - index : index;
  },
};

async function readRows(owner: OrderedKey, from: number, to: number, count: number): Promise<HTMLElement[]> {
  const first = owner.isReversed ? count - to : from;
  const texts = await ask<string[]>(owner.db, 'LRANGE', owner.key, first, first + to - from - 1);
  const elements = texts.map(fromBase64);
  // Equal elements differ only in their surroundings.
  const checksFor = (edited: number): Check[] => [
    { read: ['LLEN'], is: count, otherwise: MOVED },
    ...elements.flatMap((is, i): Check[] =>
      i === edited || is.length <= NEIGHBOUR_BYTES ? [{ read: ['LINDEX', first + i], is, otherwise: MOVED }] : [],
    ),
  ];
  const rows = elements.map((bytes, i) => {
    const open = () => openItem(owner, elementForm(first + i, bytes, checksFor(i)));
    return row(first + i, textCell(linkButton(preview(bytes), open)));
  });
  return owner.isReversed ? rows.reverse() : rows;
}

function elementForm(index: number, old: Uint8Array, checks: readonly Check[]): ItemForm<[Uint8Array]> {
  return {
    title: `Index ${index}`,
    inputs: [['Element', old]],
    async save(owner, [bytes]): Promise<undefined> {
      if (!isSame(bytes, old)) await change(owner, checks, [['LSET', index, bytes]]);
    },
    remove(owner) {
      // No command removes by index.
      const marker = `removed:${crypto.getRandomValues(new Uint32Array(4)).join('')}`;
      const writes: Write[] = [
        ['LSET', index, marker],
        ['LREM', 1, marker],
      ];
      return change(owner, checks, writes);
    },
  };
}
