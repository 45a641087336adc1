/** Units among other requests: shared lock rounds, order, waiters and atomicity. */

import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { ShardSet } from '../../../dist/base/shard-set.js';
import { withHeld } from '../../../dist/coordinator/handlers/compare-and-set/hold-key.js';
import { AGAIN, DONE } from '../../../dist/coordinator/transactions/scheduler/unit.js';
import { plain, request, type Word } from '../../support/raw-client.js';
import { LONG, UnitServer } from '../../support/unit-server.js';
import { waitFor } from '../../support/wait.js';

describe.each([
  [1, 'auto'],
  [4, 'auto'],
  [4, 'ring'],
] as const)('units with %i shards, dispatch %s', (shards, dispatch) => {
  let s: UnitServer;
  beforeAll(async () => {
    s = await UnitServer.start({ shards, dispatch });
  });
  beforeEach(() => s.call('FLUSHALL'));
  afterAll(() => s.close());

  async function pipeline(requests: readonly Word[][]): Promise<unknown[]> {
    const client = await s.open();
    client.send(Buffer.concat(requests.map((words) => request(...words))));
    return (await client.replies(requests.length)).map(plain);
  }

  it('keep their place in a pipeline, wherever they run', async () => {
    const incr = "return redis.call('incr', 'n')";
    const round = [
      ['EVAL', incr, 0],
      ['EVAL', LONG + incr, 0],
      ['EVAL', incr, 1, 'n'],
      ['INCR', 'n'],
    ];
    expect(await pipeline([...round, ...round])).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
  });

  it('run once each in a burst, which ends at a rerun, an error or a waiter', async () => {
    const step = (rest = '') => ['EVAL', `local n = redis.call('incr', 'n') ${rest} return n`, 0];
    const odd = [step(LONG), step('error(n)'), step("redis.call('lpush', 'list', n)")];
    const pop = step("n = redis.call('lpop', 'list') or n");
    // With the clock stopped, no slice ends a burst.
    const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
    onTestFinished(() => clock.mockRestore());
    const popped = s.call('BLPOP', 'list', 0);
    await waitFor(() => s.server.parts.blocked.size === 1);
    const replies: unknown[] = [];
    for (const one of odd) replies.push(...(await pipeline([step(), step(), one, pop])));
    expect(replies).toEqual([1, 2, 3, 4, 5, 6, expect.stringMatching(/^-ERR.* 7 /), 8, 9, 10, 11, 12]);
    expect(await popped).toEqual(['list', '11']);
  });

  it.each(['', LONG])('serve waiters after the whole script and before the next one: %#', async (prefix) => {
    const popped = s.call('BLPOP', 'list', 0);
    await waitFor(() => s.server.parts.blocked.size === 1);
    const push = `${prefix} redis.call('lpush', 'list', 'a') return redis.call('lpush', 'list', 'b')`;
    expect(
      await pipeline([
        ['EVAL', push, 0],
        ['EVAL', "return redis.call('lpop', 'list')", 0],
      ]),
    ).toEqual([2, 'a']);
    expect(await popped).toEqual(['list', 'b']);
  });

  it('report their key events once, in order and before later ones', async () => {
    const subscriber = await s.open();
    await subscriber.call('SUBSCRIBE', '__keyevent@0__:set');
    await s.call('CONFIG', 'SET', 'notify-keyspace-events', 'E$');
    await pipeline([
      ['EVAL', `redis.call('set', 0, 1) ${LONG} for i = 1, 998 do redis.call('set', i, 1) end`, 0],
      ['SET', 999, 1],
    ]);
    const keys = (await subscriber.replies(1000)).map((message) => Number((plain(message) as string[])[2]));
    expect(keys).toEqual(keys.map((_, i) => i));
    await s.call('CONFIG', 'SET', 'notify-keyspace-events', '');
  });

  const counting = (count: number) => Array(count).fill(['EVAL', "return redis.call('incr', KEYS[1])", 1, 'n']);

  /** Runs `act` on a machine where this much time passes between two readings of the clock. */
  function atPace<T>(msPerReading: number, act: () => Promise<T>): Promise<T> {
    let now = performance.now();
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => {
      now += msPerReading;
      return now;
    });
    return act().finally(() => clock.mockRestore());
  }

  it('share a lock round', async () => {
    const { units } = s.server.parts;
    await pipeline(counting(30));
    const rounds: number[] = [];
    // A shard's thread may take its lock for housekeeping between any two scripts, which costs a further round.
    while (rounds.length < 5) {
      const before = units.rounds;
      await atPace(0, () => pipeline(counting(30)));
      rounds.push(units.rounds - before);
    }
    expect(Math.min(...rounds), `${rounds}`).toBeLessThanOrEqual(1);
  });

  it('of a long pipeline let other clients in after a slice', async () => {
    const [busy, other] = [await s.open(), await s.open()];
    await Promise.all([busy.callWith(counting(1)[0]), other.call('PING')]);
    const seen = await atPace(0.2, async () => {
      busy.send(Buffer.concat(counting(200).map((words) => request(...words))));
      return (await Promise.all([other.call('GET', 'n'), busy.replies(200)]))[0];
    });
    expect(Number(seen)).toBeLessThan(100);
  });

  it('wait for a held key, and leave no trace meanwhile', async () => {
    const { parts } = s.server;
    const incr = "redis.call('incr', '{held}2') return redis.call('incr', 'held')";
    const { replies } = await withHeld(parts, Buffer.from('held'), {}, async () => {
      const { runs } = parts.executor.threads;
      const all = [
        s.call('EVAL', incr, 0),
        s.call('EVAL', LONG + incr, 0),
        pipeline([['MULTI'], ['EVAL', incr, 0], ['EXEC']]),
      ];
      await waitFor(() => parts.executor.threads.runs > runs + 1);
      expect(await s.call('EVAL', "return redis.call('get', '{held}2')", 0)).toBe(null);
      return { replies: Promise.all(all) };
    });
    await replies;
    expect(await s.call('MGET', 'held', '{held}2')).toEqual(['3', '3']);
  });

  it('are atomic among split commands, transactions and each other', async () => {
    const keys = ['a', 'b', 'c', 'd', 'e', 'f'];
    const incr = "local r = {} for i, key in ipairs(ARGV) do r[i] = redis.call('incr', key) end return r";
    const repeat = async (times: number, requests: (i: number) => Word[][]): Promise<void> => {
      const client = await s.open();
      for (let i = 0; i < times; i++) {
        client.send(Buffer.concat(requests(i).map((words) => request(...words))));
        const values = [plain((await client.replies(requests(i).length)).at(-1))].flat(2);
        expect(values).toEqual(keys.map(() => values[0]));
      }
    };
    const padding = Array.from({ length: 3000 }, (_, i) => [`pad${i}`, i]).flat();
    const mset = (value: number): Word[] => keys.flatMap((key) => [key, value]);
    await Promise.all([
      repeat(100, () => [['EVAL', incr, 0, ...keys]]),
      repeat(8, () => [['EVAL', LONG + incr, 0, ...keys]]),
      repeat(8, () => [['EVAL', LONG + incr, 0, ...[...keys].reverse()]]),
      repeat(100, (i) => [
        ['MSET', ...mset(i * 1000)],
        ['MGET', ...keys],
      ]),
      repeat(5, (i) => [
        ['MSET', ...padding, ...mset(i)],
        ['MGET', ...keys],
      ]),
      repeat(100, () => [['MULTI'], ...keys.map((key) => ['INCR', key]), ['EXEC']]),
      repeat(10, () => [['MULTI'], ['INCR', 'a'], ['EVAL', LONG + incr, 0, ...keys.slice(1)], ['EXEC']]),
    ]);
  });
});

it('a unit that keeps meeting held keys lets no new request pass, even if its attempts take several turns', async () => {
  const s = await UnitServer.start({ shards: 1 });
  onTestFinished(() => s.close());
  const { units, dispatcher } = s.server.parts;
  let attemptsLeft = Number.POSITIVE_INFINITY;
  let hasReserved = false;
  const order: string[] = [];
  units.submit({
    client: undefined,
    shards: new ShardSet().add(0),
    run: async () => {
      hasReserved ||= dispatcher.longLocks.shards.has(0);
      return --attemptsLeft > 0 ? AGAIN : DONE;
    },
    end: () => order.push('unit'),
  });
  await expect.poll(() => hasReserved).toBe(true);
  const client = await s.open();
  attemptsLeft = 10;
  order.push(String(await client.call('SET', 'k', 1)));
  expect(order).toEqual(['unit', 'OK']);
});
