/** Sorted sets in the key browser: a ranking, with what the scores may stand for. */
import { make, muted } from '../../dom.js';
import { fromBase64, isSame, NO_BYTES, preview } from '../bytes.js';
import { linkButton, row, textCell } from '../elements.js';
import { localTime } from '../numbers.js';
import { ask } from '../requests.js';
import { type ChangedKey, type Check, change, type Write } from './change.js';
import { type ItemForm, openItem } from './item-form.js';
import { type OrderedKey, type OrderedKind, readRanks } from './ordered-kind.js';
import type { KeyAddress } from './selection.js';

/** JSON has no infinity, so such a score is a text. */
type Scored = readonly [member: string, score: number | string];
type MemberValues = [member: Uint8Array, score: string];

const YEAR_MS = 365 * 86_400_000;

export const SORTED_SET: OrderedKind<number> = {
  noun: 'member',
  count: 'ZCARD',
  columns: ['Place', 'Member', 'Score'],
  orders: ['Lowest first', 'Highest first'],
  target: 'member or score',
  adding: {
    title: 'New member',
    inputs: [
      ['Member', NO_BYTES],
      ['Score', '0'],
    ],
    save: addMember,
  },
  read: (owner, at = 0) => readRanks(owner, SORTED_SET.count, at, (from, to) => readRows(owner, from, to)),
  async find({ key, db, isReversed }, sought) {
    const rank = await ask<number | null>(db, isReversed ? 'ZREVRANK' : 'ZRANK', key, sought);
    if (rank !== null) return rank;
    if (typeof sought !== 'string' || Number.isNaN(Number(sought))) throw new Error('there is no such member');
    const bound = `(${Number(sought)}`;
    return ask<number>(db, 'ZCOUNT', key, ...(isReversed ? [bound, 'inf'] : ['-inf', bound]));
  },
};

async function readRows(owner: OrderedKey, from: number, to: number): Promise<HTMLElement[]> {
  const order = owner.isReversed ? ['REV'] : [];
  const members = await ask<Scored[]>(owner.db, 'ZRANGE', owner.key, from, to - 1, 'WITHSCORES', ...order);
  const meanings = await meaningsOf(owner, members);
  return members.map(([name, score], i) => {
    const member = fromBase64(name);
    const meaning = meanings[i];
    const link = linkButton(preview(member), () => openItem(owner, memberForm(member, String(score))));
    return row(from + i + 1, textCell(link), make('td', String(score), meaning ? muted('div', meaning) : ''));
  });
}

/**
 * Nothing marks a set as a geo index or a schedule, so the scores of the page must tell: Unix times of the years 2001
 * to 2096, or 52-bit geohashes. Times in microseconds look like both, and count as times if they are recent.
 */
async function meaningsOf({ key, db }: KeyAddress, members: readonly Scored[]): Promise<(string | null)[]> {
  const scores = members.map(([, score]) => Number(score));
  if (scores.length === 0) return [];
  const toMs =
    [1000, 1].find((factor) => scores.every((score) => score * factor >= 1e12 && score * factor < 4e12)) ??
    (scores.every((score) => Math.abs(score / 1000 - Date.now()) < YEAR_MS) ? 0.001 : undefined);
  if (toMs !== undefined) return scores.map((score) => `as a time: ${localTime(score * toMs).slice(0, 19)}`);
  if (!scores.every((score) => Number.isInteger(score) && score >= 2 ** 44 && score < 2 ** 52)) return [];
  const names = members.map(([name]) => fromBase64(name));
  const places = await ask<([number, number] | null)[]>(db, 'GEOPOS', key, ...names).catch(() => []);
  const degrees = (value: number, signs: string) => `${Math.abs(value).toFixed(5)}\u00a0${signs[Number(value < 0)]}`;
  return places.map((place) => place && `as a place: ${degrees(place[1], 'NS')}, ${degrees(place[0], 'EW')}`);
}

const isMissing = (member: Uint8Array): Check => ({
  read: ['ZSCORE', member],
  is: null,
  otherwise: 'there is such a member already',
});

async function addMember(owner: ChangedKey, [member, score]: MemberValues): Promise<Uint8Array> {
  await change(owner, [isMissing(member)], [['ZADD', score.trim(), member]]);
  return member;
}

function memberForm(old: Uint8Array, oldScore: string): ItemForm<MemberValues> {
  const isUnchanged: Check = { read: ['ZSCORE', old], is: Number(oldScore) };
  const removal: Write = ['ZREM', old];
  return {
    title: preview(old),
    inputs: [
      ['Member', old],
      ['Score', oldScore],
    ],
    async save(owner, [member, score]) {
      const addition: Write = ['ZADD', score.trim(), member];
      if (!isSame(member, old)) await change(owner, [isUnchanged, isMissing(member)], [addition, removal]);
      else if (score !== oldScore) await change(owner, [isUnchanged], [addition]);
      return member;
    },
    remove: (owner) => change(owner, [isUnchanged], [removal]),
  };
}
