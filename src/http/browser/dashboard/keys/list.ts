/** Lists in the key browser. Indexes shift while a queue is in use, so edits go by value where they can. */
import { fromBase64, isSame, NO_BYTES, preview, toBase64 } from '../bytes.js';
import { linkButton, row, textCell } from '../elements.js';
import { ask, askAll } from '../requests.js';
import { type ItemForm, openItem } from './item-form.js';
import { type OrderedKey, type OrderedKind, readRanks } from './ordered-kind.js';
import type { KeyAddress } from './selection.js';

const GONE = 'the element has moved or is gone';

const NEW_ELEMENT: ItemForm<[Uint8Array, string]> = {
  title: 'New element',
  inputs: [
    ['Element', NO_BYTES],
    ['At the', ['tail', 'head']],
  ],
  async save({ key, db }, [bytes, end]) {
    await ask(db, end === 'head' ? 'LPUSH' : 'RPUSH', key, bytes);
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
  const elements = await ask<string[]>(owner.db, 'LRANGE', owner.key, first, first + to - from - 1);
  const rows = elements.map(fromBase64).map((bytes, i) => {
    const open = () => openItem(owner, elementForm(first + i, bytes));
    return row(first + i, textCell(linkButton(preview(bytes), open)));
  });
  return owner.isReversed ? rows.reverse() : rows;
}

/** The count with which LREM removes just this element; 0 if it is between two equal ones. */
async function locate({ key, db }: KeyAddress, index: number, bytes: Uint8Array): Promise<number> {
  const [first, last, there] = await askAll(db, [
    ['LPOS', key, bytes],
    ['LPOS', key, bytes, 'RANK', -1],
    ['LINDEX', key, index],
  ]);
  if (first === null || (first !== last && there !== toBase64(bytes))) throw new Error(GONE);
  if (first === last || first === index) return 1;
  return last === index ? -1 : 0;
}

function elementForm(index: number, old: Uint8Array): ItemForm<[Uint8Array]> {
  return {
    title: `Index ${index}`,
    inputs: [['Element', old]],
    async save(owner, [bytes]): Promise<undefined> {
      const { key, db } = owner;
      if (isSame(bytes, old)) return;
      if ((await locate(owner, index, old)) !== 1) await ask(db, 'LSET', key, index, bytes);
      // Two requests, so that a refused insertion loses nothing.
      else if ((await ask<number>(db, 'LINSERT', key, 'AFTER', old, bytes)) > 0) await ask(db, 'LREM', key, 1, old);
      else throw new Error(GONE);
    },
    async remove(owner) {
      const { key, db } = owner;
      const count = await locate(owner, index, old);
      if (count !== 0) return ask(db, 'LREM', key, count, old);
      // No command removes by index. The first LREM tests the permission, so that the marker cannot stay behind.
      const marker = `removed:${crypto.getRandomValues(new Uint32Array(4)).join('')}`;
      await ask(db, 'LREM', key, 0, marker);
      return askAll(db, [
        ['LSET', key, index, marker],
        ['LREM', key, 1, marker],
      ]);
    },
  };
}
