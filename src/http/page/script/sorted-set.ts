/** Sorted sets in the key browser (ordered.ts): a ranking, with what the scores may stand for. */
export const SORTED_SET = `
const SORTED_SET = {
  noun: 'member', count: 'ZCARD', columns: ['Place', 'Member', 'Score'], orders: ['Lowest first', 'Highest first'], target: 'member or score',
  read: (owner, position = 0) => readRanks(owner, position, async (from, to) => {
    const [members] = await askBytes([['ZRANGE', owner.key, from, to - 1, 'WITHSCORES', ...owner.isReversed ? ['REV'] : []]], owner.db);
    const meanings = await meaningsOf(owner, members);
    return members.map(([name, score], i) => {
      const member = fromBase64(name);
      return row(from + i + 1, textCell(linkButton(preview(member), () => openItem(owner, memberForm(member, String(score))))), make('td', String(score), ...meanings[i] ? [muted('div', meanings[i])] : []));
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

/**
 * Nothing marks a set as a geo index or a schedule, so the scores of the page must tell: Unix times of the years 2001
 * to 2096, or 52-bit geohashes. Times in microseconds look like both, and count as times if they are recent.
 */
async function meaningsOf({ key, db }, members) {
  const areAll = (holds) => members.length > 0 && members.every(([, score]) => holds(score));
  const YEAR_MS = 365 * 86400e3;
  const toMs = [1000, 1].find((factor) => areAll((score) => score * factor >= 1e12 && score * factor < 4e12))
    ?? (areAll((score) => Math.abs(score / 1000 - Date.now()) < YEAR_MS) ? 0.001 : undefined);
  if (toMs !== undefined) return members.map(([, score]) => 'as a time: ' + localTime(score * toMs).slice(0, 19));
  if (!areAll((score) => Number.isInteger(score) && score >= 2 ** 44 && score < 2 ** 52)) return [];
  const [places] = await askBytes([['GEOPOS', key, ...members.map(([name]) => fromBase64(name))]], db).catch(() => [[]]);
  const degrees = (value, signs) => Math.abs(value).toFixed(5) + '\\u00a0' + signs[Number(value < 0)];
  return places.map((place) => place && 'as a place: ' + degrees(place[1], 'NS') + ', ' + degrees(place[0], 'EW'));
}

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
