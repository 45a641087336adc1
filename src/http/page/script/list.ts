/** Lists in the key browser (ordered.ts). Indexes shift while a queue is in use, so edits go by value where they can. */
export const LIST = String.raw`
const LIST = {
  noun: 'element', count: 'LLEN', columns: ['Index', 'Element'], orders: ['Head first', 'Tail first'], target: 'index, such as 500 or -1',
  read: (owner, position = 0) => readRanks(owner, position, async (from, to, count) => {
    const first = owner.isReversed ? count - to : from;
    const [elements] = await askBytes([['LRANGE', owner.key, first, first + to - from - 1]], owner.db);
    const rows = elements.map(fromBase64).map((bytes, i) => row(first + i, textCell(linkButton(preview(bytes), () => openItem(owner, listForm(first + i, bytes))))));
    return owner.isReversed ? rows.reverse() : rows;
  }),
  async find({ key, db, isReversed }, text) {
    if (!/^\s*-?\d+\s*$/.test(text)) throw new Error('an index is an integer');
    const [count] = await askBytes([['LLEN', key]], db), index = Number(text) + (Number(text) < 0 ? count : 0);
    return isReversed ? count - 1 - index : index;
  },
  adding: () => ({
    title: 'New element',
    inputs: [['Element', NO_BYTES], ['At the', ['tail', 'head']]],
    async save(key, db, bytes, end) {
      await askBytes([[end === 'head' ? 'LPUSH' : 'RPUSH', key, bytes]], db);
      return end === 'head' ? '0' : '-1';
    },
  }),
};

function listForm(index, old) {
  const gone = new Error('the element has moved or is gone');
  /** The count with which LREM removes just this element; 0 if it is between two equal ones. */
  async function locate(key, db) {
    const [first, last, there] = await askBytes([['LPOS', key, old], ['LPOS', key, old, 'RANK', -1], ['LINDEX', key, index]], db);
    if (first === null || (first !== last && there !== toBase64(old))) throw gone;
    return first === last || first === index ? 1 : last === index ? -1 : 0;
  }
  return {
    title: 'Index ' + index,
    inputs: [['Element', old]],
    async save(key, db, bytes) {
      if (toBase64(bytes) === toBase64(old)) return;
      if (await locate(key, db) !== 1) await askBytes([['LSET', key, index, bytes]], db);
      /* Two requests, so that a refused insertion loses nothing. */
      else if ((await askBytes([['LINSERT', key, 'AFTER', old, bytes]], db))[0] > 0) await askBytes([['LREM', key, 1, old]], db);
      else throw gone;
    },
    async remove(key, db) {
      /* No command removes by index. The first LREM tests the permission, so that the marker cannot stay behind. */
      const count = await locate(key, db), marker = 'removed:' + crypto.getRandomValues(new Uint32Array(4)).join('');
      await askBytes([['LREM', key, count, count === 0 ? marker : old]], db);
      if (count === 0) await askBytes([['LSET', key, index, marker], ['LREM', key, 1, marker]], db);
    },
  };
}
`;
