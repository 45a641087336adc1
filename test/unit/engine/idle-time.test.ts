/** The time since a key's last use: exact for a day, then to 512 s, for 190 days. */
import { expect, it } from 'vitest';
import { Random } from '../../support/random.js';
import { SEED } from '../../support/seed.js';
import { Stack } from '../../support/stack.js';
import { names } from '../../support/values.js';

const HOUR = 3600;
const DAY = 24 * HOUR;
const COARSE = 512;

async function idleTimes(stack: Stack, keys: readonly string[]): Promise<number[]> {
  const replies = await stack.askAll(...keys.map((key) => ['OBJECT', 'IDLETIME', key]));
  return replies.map((reply) => Number(reply.slice(1)));
}

function isRight(reported: number, seconds: number): boolean {
  return seconds <= DAY ? reported === seconds : reported >= seconds && reported < seconds + COARSE;
}

it.each([
  ['passes with housekeeping', 2 * HOUR],
  ['jumps', 9 * DAY],
])('follows a model while the time %s', async (_, mostStep) => {
  const stack = new Stack();
  const random = new Random(SEED);
  // Enough keys for several segments of the index.
  const keys = names('key', 1500);
  await stack.askAll(...keys.map((key) => ['SET', key, 'v']));
  const usedAt = keys.map(() => 0);
  for (let step = 0, time = 0; step < 100 && time < 180 * DAY; step++) {
    const seconds = random.between(1, random.chance(0.2) ? 100 : mostStep);
    time += seconds;
    stack.clock.advance(seconds * 1000);
    if (mostStep < DAY) await stack.settle();
    const used = Array.from({ length: 10 }, () => random.below(keys.length));
    await stack.askAll(...used.map((i) => [...random.pick([['GET'], ['GETEX']]), keys[i] as string]));
    for (const i of used) usedAt[i] = time;
    const wrong = (await idleTimes(stack, keys)).filter((idle, i) => !isRight(idle, time - (usedAt[i] as number)));
    expect(wrong, `seed ${SEED}, after ${time} s`).toEqual([]);
  }
});

it('stays at about 190 days', async () => {
  const stack = new Stack();
  await stack.line('SET old v');
  for (const days of [195, 100, 1000]) {
    stack.clock.advance(days * DAY * 1000);
    const [idle = 0] = await idleTimes(stack, ['old']);
    expect(Math.round(idle / DAY)).toBe(191);
  }
});

it('takes a long idle time from RESTORE', async () => {
  const stack = new Stack();
  await stack.line('SET source v');
  const payload = Buffer.from((await stack.line('DUMP source')).replace(/^\$\d+\r\n/, '').slice(0, -2), 'latin1');
  for (const seconds of [0, DAY, 40 * HOUR, 100 * DAY]) {
    await stack.ask('RESTORE', 'copy', 0, payload, 'REPLACE', 'IDLETIME', seconds);
    const [idle = -1] = await idleTimes(stack, ['copy']);
    expect(isRight(idle, seconds), `${idle} for ${seconds}`).toBe(true);
  }
});
