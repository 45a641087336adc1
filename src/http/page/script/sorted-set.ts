/** Sorted sets in the key browser (ordered.ts): a ranking. */
export const SORTED_SET = `
const SORTED_SET = {
  noun: 'member', count: 'ZCARD', columns: ['Place', 'Member', 'Score'], orders: ['Lowest first', 'Highest first'], target: 'member or score',
  read: (owner, position = 0) => readRanks(owner, position, async (from, to) => {
    const [members] = await askBytes([['ZRANGE', owner.key, from, to - 1, 'WITHSCORES', ...owner.isReversed ? ['REV'] : []]], owner.db);
    return members.map(([name, score], i) => {
      const member = fromBase64(name);
      return row(from + i + 1, textCell(linkButton(preview(member), () => openItem(owner, memberForm(member, String(score))))), score);
    });
  }),
  async find({ key, db, isReversed }, sought) {
    const [rank] = await askBytes([[isReversed ? 'ZREVRANK' : 'ZRANK', key, sought]], db);
    if (rank !== null) return rank;
    if (typeof sought !== 'string' || Number.isNaN(Number(sought))) throw new Error('there is no such member');
    const bound = '(' + Number(sought);
    return (await askBytes([['ZCOUNT', key, ...isReversed ? [bound, 'inf'] : ['-inf', bound]]], db))[0];
  },
  adding: () => ({ title: 'New member', inputs: [['Member', NO_BYTES], ['Score', '0']], save: addScored }),
};

async function addScored(key, db, member, score) {
  const [count] = await askBytes([['ZADD', key, 'NX', score.trim(), member]], db);
  if (count === 0) throw new Error('there is such a member already');
  return member;
}

function memberForm(old, oldScore) {
  async function remove(key, db) { await askBytes([['ZREM', key, old]], db); }
  async function save(key, db, member, score) {
    const [current] = await askBytes([['ZSCORE', key, old]], db);
    if (current === null) throw new Error('the member is gone');
    /* An untouched score is not written back: another client may have changed it. */
    if (toBase64(member) !== toBase64(old)) {
      await addScored(key, db, member, score === oldScore ? String(current) : score);
      await remove(key, db);
    } else if (score !== oldScore) await askBytes([['ZADD', key, 'XX', score.trim(), member]], db);
    return member;
  }
  return { title: preview(old), inputs: [['Member', old], ['Score', oldScore]], save, remove };
}
`;
