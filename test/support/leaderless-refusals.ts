/** What a server with `--leaderless-database 15` refuses, with or without a log. */
import { expect } from 'vitest';
import type { RawClient, Word } from './raw-client.js';

type Refusal = readonly [request: string | readonly Word[], reason: string];

const script = (source: string): Word[] => ['EVAL', source, 0];

const WITHIN: readonly Refusal[] = [
  ['MGET a b', 'several keys'],
  ['DEL a b', 'several keys'],
  ['RENAME a b', 'several keys'],
  ['SORT a BY w*', 'several keys'],
  ['SORT a STORE b', 'several keys'],
  [['EVAL', 'return 1', 2, 'a', 'b'], 'several keys'],
  [script('return 1'), 'needs exactly one key'],
  ['FCALL f 1 a', 'no FCALL'],
  ['MOVE a 0', 'no MOVE'],
  ['COPY a a DB 0', 'no COPY'],
  ['BLPOP a 0', 'no command blocks'],
  ['XREAD BLOCK 0 STREAMS a $', 'no command blocks'],
  ['WATCH a', 'no transactions'],
  ['CLIENT TRACKING ON', 'no CLIENT TRACKING'],
  ['DEBUG POPULATE 1', 'DEBUG cannot reach'],
  ['SWAPDB 15 0', 'cannot pass between'],
  [['SET', 'a', 'x'.repeat(2 * 1024 ** 2)], 'too large'],
  [['RPUSH', 'a', ...Array.from({ length: 20_000 }, () => 'x')], 'too large'],
];

const FROM_OUTSIDE: readonly Refusal[] = [
  ['MOVE a 15', 'cannot pass between'],
  ['COPY a b REPLACE db 15', 'cannot pass between'],
  ['SWAPDB 0 15', 'cannot pass between'],
];

const IN_UNITS: readonly Refusal[] = [...FROM_OUTSIDE, ['SELECT 15', 'cannot select'], ['FLUSHALL', 'use FLUSHDB']];

const wordsOf = (request: Refusal[0]): readonly Word[] => (typeof request === 'string' ? request.split(' ') : request);

async function expectRefused(client: RawClient, [request, reason]: Refusal): Promise<void> {
  const words = wordsOf(request);
  expect(await client.call(...words), String(words[0])).toMatch(new RegExp(`^-ERR .*${reason}`));
}

async function expectAborted(client: RawClient, refusal: Refusal): Promise<void> {
  await client.call('MULTI');
  await expectRefused(client, refusal);
  expect(await client.call('EXEC')).toMatch(/^-EXECABORT/);
}

/** `client` begins in database 0, and the server allows DEBUG. */
export async function expectRefusals(client: RawClient): Promise<void> {
  await client.call('SET', 'a', 'outside');
  for (const refusal of FROM_OUTSIDE) await expectRefused(client, refusal);
  for (const [request, reason] of IN_UNITS) {
    await expectAborted(client, [request, reason]);
    await expectRefused(client, [[...script('return redis.call(unpack(ARGV))'), ...wordsOf(request)], reason]);
  }
  expect([await client.call('COPY', 'a', 'b', 'DB', 14), await client.call('MOVE', 'a', 14)]).toEqual([1, 1]);
  await client.call('CLIENT', 'TRACKING', 'ON');
  await expectRefused(client, ['SELECT 15', 'no CLIENT TRACKING']);
  await client.call('CLIENT', 'TRACKING', 'OFF');
  await client.call('SELECT', 15);
  for (const refusal of WITHIN) await expectRefused(client, refusal);
  await expectAborted(client, ['SET a 1', 'no transactions']);
  expect(await client.call('EXISTS', 'a')).toBe(0);
}
