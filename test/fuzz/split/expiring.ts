/** Draws units that look at a key several times around its expiry. As on one server, all their looks must agree. */
import { expect } from 'vitest';
import type { Random } from '../../support/random.js';
import { plain, type RawClient, request } from '../../support/raw-client.js';
import { CALL_ALL, type Words } from './requests.js';

const keysOf = (name: string) => Array.from({ length: 6 }, (_, i) => `${name}:${i}`);
export const EXPIRING = keysOf('expiring');
export const LASTING = keysOf('lasting');

const TTL_MAX_MS = 12;
/** A postponed expiry is twice as far. */
const NEAR_MS = 1000;
/** After a stall of over a second, a unit cannot keep its keys, and must say so. */
const LAPSED = /^-(TRYAGAIN|UNKNOWNOUTCOME) .*a key may have expired between its steps/;

/** A command, and whether its reply shows that the key exists. */
type Look = [command: Words, exists: (reply: unknown) => boolean];

function pttlShows(reply: unknown): boolean {
  expect(reply, 'a key has lost its TTL').not.toBe(-1);
  expect(reply, 'a postponed expiry shows').toBeLessThan(NEAR_MS);
  return reply !== -2;
}

const readsOf = (key: string, lasting: string): Look[] => [
  [['GET', key], (reply) => reply !== null],
  [['PTTL', key], pttlShows],
  [['MGET', key, lasting], (reply) => (reply as unknown[])[0] !== null],
  [['EXISTS', 'absent', key], (reply) => reply === 1],
];

const writesOf = (key: string, other: string): Look[] => [
  [['SET', key, 'value', 'XX', 'KEEPTTL'], (reply) => reply !== null],
  [['COPY', key, other, 'REPLACE'], (reply) => reply === 1],
];

/** Each sends the commands, and resolves to their replies or to an error. */
const FORMS = {
  transaction: (client, commands) => {
    client.send(Buffer.concat([['MULTI'], ...commands, ['EXEC']].map((words) => request(...words))));
    return client.replies(commands.length + 2).then((replies) => plain(replies.at(-1)));
  },
  declared: (client, commands) => script(client, commands, [...EXPIRING, ...LASTING, 'absent']),
  undeclared: (client, commands) => script(client, commands, []),
  // A canary: nothing keeps these commands together.
  loose: (client, commands) => Array.fromAsync(commands, (words) => client.callWith(words)),
} satisfies Record<string, (client: RawClient, commands: Words[]) => Promise<unknown>>;

export type Form = keyof typeof FORMS;

function script(client: RawClient, commands: Words[], keys: readonly string[]): Promise<unknown> {
  const used = keys.filter((key) => commands.flat().includes(key));
  return client.call(
    'EVAL',
    CALL_ALL('call'),
    used.length,
    ...used,
    ...commands.flatMap((one) => [one.length, ...one]),
  );
}

/** Sends one unit, and rejects if its looks disagree. Resolves to whether it has seen the key. */
export async function checkUnit(client: RawClient, form: Form, random: Random): Promise<boolean> {
  const key = random.pick(EXPIRING);
  const other = random.pick(EXPIRING.filter((one) => one !== key));
  const set: Words = ['SET', key, 'value', 'PX', random.between(1, TTL_MAX_MS)];
  // A unit that only reads has shared locks, and another way to keep its keys.
  const writes = random.chance(0.7);
  const look = () => random.pick([...readsOf(key, random.pick(LASTING)), ...(writes ? writesOf(key, other) : [])]);
  const filler = (): Words => [writes && random.chance(0.5) ? 'INCR' : 'GET', random.pick(LASTING)];
  const steps: (Look | [Words])[] = [writes && random.chance(0.3) ? [set, () => true] : look()];
  for (let looks = random.between(1, 3); looks > 0; looks--)
    steps.push(...Array.from({ length: random.below(4) }, (): [Words] => [filler()]), look());

  expect(await client.callWith(set)).toBe('OK');
  // The new name must get the TTL, whenever the key expires.
  if (random.chance(0.2))
    expect(await client.call('RENAME', key, other)).toMatch(new RegExp(`^OK|no such key|${LAPSED.source}`));
  const commands = steps.map(([words]) => words);
  const replies = await FORMS[form](client, commands);
  if (typeof replies === 'string' && LAPSED.test(replies)) return false;
  const text = `${form}: ${commands.map((words) => words.join(' ')).join('; ')} -> ${JSON.stringify(replies)}`;
  expect(text, 'an error').not.toContain('"-');
  const seen = new Set(steps.flatMap(([, exists], i) => exists?.((replies as unknown[])[i]) ?? []));
  if (seen.size !== 1) throw new Error(`${key} has come or gone within a unit\n${text}`);
  return seen.has(true);
}
