/** How long an idle shard's thread sleeps, and what wakes it. */
import { expect, it } from 'vitest';
import type { ShardPort } from '../../../src/acceptor/shards/shard-port.js';
import { Doorbell } from '../../../src/rings/doorbell.js';
import { DOORBELL, nextExpiry } from '../../../src/rings/shard-rings.js';
import type { DutyCycle } from '../../../src/shards/duty-cycle.js';
import { Stack } from '../../support/stack.js';

/** The resolution of the timer wheel. */
const SLOT_MS = 64;

function idleShard() {
  const stack = new Stack({ shards: 1, dispatch: 'direct' });
  const cycle = stack.cycles[0] as DutyCycle;
  const port = stack.ports[0] as ShardPort;
  const { engine } = port;
  /** Runs the thread's loop up to its next sleep, and returns the length of that. */
  const wake = (afterMs: number): number => {
    stack.clock.advance(afterMs);
    while (cycle.doWork());
    expect(cycle.rest()).toBe(true);
    return cycle.pauseMs(false);
  };
  const next = () => nextExpiry(engine.words)[0] as number;
  return { stack, port, wake, next, bell: new Doorbell(engine.words, DOORBELL) };
}

it('sleeps for seconds while nothing expires soon', async () => {
  const { stack, wake, next } = idleShard();
  await stack.line('SET plain 1');
  expect(wake(100)).toBe(2000);
  expect(next()).toBe(Number.POSITIVE_INFINITY);
  await stack.line('SET late 1 EX 3600');
  expect(wake(100)).toBe(2000);
});

it('does its housekeeping soon after a wake-up that came too early for it', () => {
  const { wake } = idleShard();
  wake(100);
  expect(wake(30)).toBeCloseTo(70, 0);
  expect(wake(70)).toBe(2000);
});

it.each(['SET key 1 PX 900', 'HSETEX key PX 900 FIELDS 1 field 1'])('wakes for the expiry of %s', async (line) => {
  const { stack, wake } = idleShard();
  await stack.line(line);
  const pause = wake(100);
  expect(100 + pause).toSatisfy((ms: number) => ms > 900 && ms <= 900 + SLOT_MS);
  wake(pause);
  expect(await stack.line('DBSIZE')).toBe(':0\r\n');
});

it.each([1, 16_300, 16_500, 4_190_000, 4_200_000, 1_073_000_000, 1_100_000_000, 400_000_000_000])(
  'frees a key with a TTL of %d ms on time, in a few steps',
  async (ms) => {
    const { stack, wake, next } = idleShard();
    wake(100);
    const end = stack.clock.now() + ms;
    await stack.line(`SET key 1 PX ${ms}`);
    await stack.line(`SET later 1 PX ${3 * ms + 1000}`);
    wake(100);
    let steps = 0;
    for (; (await stack.line('DBSIZE')) === ':2\r\n'; steps++) {
      expect(next()).toBeLessThanOrEqual(end + SLOT_MS);
      expect(steps).toBeLessThan(8);
      wake(Math.max(100, next() - stack.clock.now()));
    }
    expect(await stack.line('DBSIZE')).toBe(':1\r\n');
  },
);

it('is woken once after the acceptor has used the shard, also if it was not asleep at first', async () => {
  const { stack, port, wake, bell } = idleShard();
  await stack.line('SET key 1 PX 900');
  bell.cancel();
  port.wakeIfUntidy();
  wake(0);
  port.wakeIfUntidy();
  expect(bell.hasSleeper).toBe(false);
  wake(100);
  port.wakeIfUntidy();
  expect(bell.hasSleeper).toBe(true);
});
