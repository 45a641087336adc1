/** Random picks are uniform. A Stack's generator has a fixed seed, so these tests cannot fail by chance. */

import { expect, it } from 'vitest';
import type { ShardPort } from '../../../../src/acceptor/shards/shard-port.js';
import { commandId } from '../../../../src/config/commands/table.js';
import { MARK_SIZE, writeMark } from '../../../../src/rings/messages/commit.js';
import { bytesOf } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, names, stringsOf } from '../../../support/values.js';

/** Pearson's statistic must be within five standard deviations of its mean. */
function expectUniform(outcomes: readonly string[], possible: number): void {
  const counts = new Map<string, number>();
  for (const outcome of outcomes) counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
  const mean = outcomes.length / possible;
  const statistic = [...counts.values()].reduce((sum, count) => sum + (count - mean) ** 2 / mean, 0);
  expect(counts.size).toBe(possible);
  expect(statistic).toBeLessThan(possible + 5 * Math.sqrt(2 * possible));
}

async function repeat(size: number, line: string, times: number): Promise<string[]> {
  const stack = new Stack();
  await stack.ask('SADD', 'all', ...names('m', size));
  const round = [['COPY', 'all', 's', 'REPLACE'], line.split(' ')];
  const replies = await stack.askAll(...Array.from({ length: times }, () => round).flat());
  return replies.filter((_, i) => i % 2 === 1);
}

it.each([
  ['SPOP s', 7, 7],
  ['SPOP s', 300, 300],
  ['SRANDMEMBER s', 300, 300],
  ['SRANDMEMBER s -3', 5, 5 ** 3],
  ['SRANDMEMBER s 4', 5, 5 * 4 * 3 * 2],
  ['SPOP s 2', 17, 17 * 16],
])('%s of %i members gives each of %i replies equally often', async (line, size, possible) => {
  expectUniform(await repeat(size, line, 6000), possible);
});

it.each(['SPOP s 100', 'SRANDMEMBER s -400'])('%s favours no member', async (line) => {
  expectUniform((await repeat(1000, line, 150)).flatMap(stringsOf), 1000);
});

it('refuses a count whose reply would exhaust memory', async () => {
  const stack = new Stack();
  await stack.askAll(['SADD', 's', ''], ['HSET', 'h', 'f', 'v'.repeat(1_000_000)]);
  expect(await stack.ask('SRANDMEMBER', 's', -1e12)).toMatch(/^-ERR value is out of range, the reply/);
  expect(await stack.line('HRANDFIELD h -1000 WITHVALUES')).toMatch(/^-ERR value is out of range, the reply/);
  expect(await askStrings(stack, 'HRANDFIELD', 'h', -1000)).toHaveLength(1000);
});

// Stored logs depend on this result, so it must never change.
it.each([
  [512, 128],
  [0, 128],
  [0, 0],
])('a logged SPOP has one result: thresholds %i and %i', async (setMaxIntsetEntries, setMaxListpackEntries) => {
  const stack = new Stack({ dispatch: 'ring', setMaxIntsetEntries, setMaxListpackEntries });
  await stack.ask('SADD', 's', ...names('', 80).reverse());
  const mark = new Uint8Array(MARK_SIZE);
  writeMark(new DataView(mark.buffer), 0, { index: 7, timeMs: stack.clock.now(), aheadMs: 0, databases: 16 });
  stack.dispatcher.send(stack.ports[0] as ShardPort, mark);
  for (const args of [['s'], ['s', '70'], ['s', '3']]) {
    void stack.internal.call(0, commandId('spop'), args.map(bytesOf), { logged: true });
    await stack.settle();
  }
  expect((await askStrings(stack, 'SMEMBERS', 's')).sort().join()).toBe('36,48,50,54,68,72');
});
