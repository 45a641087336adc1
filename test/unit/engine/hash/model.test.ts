import { expect, it } from 'vitest';
import { Random } from '../../../support/random.js';
import type { Arg } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, checkValues, expectNoLeak, names, stringsOf } from '../../../support/values.js';
import { HashModel, integer } from './model.js';

/** With 4 shards, the first two share one. */
const KEYS = ['a', 'b', 'x'];
const ROUNDS = 300;

/** A random command, and the model's reply to it. */
function nextCommand(random: Random, model: HashModel, pool: readonly string[], now: number): [Arg[], string] {
  const key = random.pick(KEYS);
  const chosen = Array.from({ length: random.pick([1, 1, 3, 20, 300, pool.length]) }, () => random.pick(pool));
  const first = chosen[0] as string;
  const isLong = chosen.length < 30 && random.chance(0.15);
  const value = isLong ? 'v'.repeat(random.pick([60, 300, 20_000])) : String(random.below(1000));
  const pairs = chosen.flatMap((name) => [name, value]);
  const clause = ['FIELDS', chosen.length, ...chosen];
  const ms = random.chance(0.1) ? 0 : random.below(random.pick([300, 3000, 40_000]));
  const hash = model.open(key);
  const { fields } = hash;
  switch (random.below(16)) {
    case 0:
      return [['HSET', key, ...pairs], model.set(key, chosen, value, Infinity)];
    case 1:
      return [['HDEL', key, ...chosen], integer(chosen.filter((name) => fields.delete(name)).length)];
    case 2:
      return [['HGETDEL', key, ...clause], model.getAndExpire(key, chosen, 0)];
    case 3:
      return [['HGETEX', key, ...clause, 'PX', ms], model.getAndExpire(key, chosen, now + ms)];
    case 4:
      return [['HMGET', key, ...chosen], model.getAndExpire(key, chosen)];
    case 5:
      return [['HPERSIST', key, ...clause], model.expire(key, chosen, Infinity)];
    case 6: {
      const condition = random.pick(['NX', 'XX', 'GT', 'LT']);
      return [['HPEXPIRE', key, ms, condition, ...clause], model.expire(key, chosen, now + ms, condition)];
    }
    case 7:
      return [
        ['HPEXPIREAT', key, now + ms, 'NX', 'FIELDS', pool.length, ...pool],
        model.expire(key, pool, now + ms, 'NX'),
      ];
    case 8:
      return [['HPTTL', key, ...clause], model.each(key, chosen, integer(-2), ({ expiry }) => ttl(expiry, now))];
    case 9:
      return [['HSETNX', key, first, value], fields.has(first) ? integer(0) : model.set(key, [first], value)];
    case 10: {
      const sum = Number(fields.get(first)?.value ?? 0) + 7;
      if (Number.isNaN(sum)) return [['HINCRBY', key, first, 7], '-ERR hash value is not an integer\r\n'];
      model.set(key, [first], String(sum));
      return [['HINCRBY', key, first, 7], integer(sum)];
    }
    case 11: {
      const target = random.pick(KEYS.filter((other) => other !== key));
      return [['COPY', key, target, 'REPLACE'], model.copy(key, target)];
    }
    case 12:
      hash.expiry = now + ms * 10;
      return [['PEXPIRE', key, ms * 10], integer(Math.min(fields.size, 1))];
    default: {
      const condition = random.pick([[], [], [], ['FNX'], ['FXX']]);
      const keeps = random.chance(0.2);
      const isMet = condition.every((word) => chosen.every((name) => fields.has(name) === (word === 'FXX')));
      if (isMet) model.set(key, chosen, value, keeps ? undefined : now + ms);
      const options = [...condition, ...(keeps ? ['KEEPTTL'] : ['PX', ms])];
      return [['HSETEX', key, ...options, 'FIELDS', chosen.length, ...pairs], integer(Number(isMet))];
    }
  }
}

function ttl(expiry: number, now: number): string {
  return integer(expiry === Infinity ? -1 : expiry - now);
}

async function compareWhole(stack: Stack, model: HashModel, key: string): Promise<void> {
  expect((await askStrings(stack, 'KEYS', '*')).sort()).toEqual(KEYS.filter((k) => model.open(k).fields.size !== 0));
  const { fields, expiry } = model.open(key);
  const live = [...fields.keys()].sort();
  const scanned = await stack.line(`HSCAN ${key} 0 COUNT 100000 NOVALUES`);
  expect(stringsOf(scanned.slice(scanned.indexOf('*', 1))).sort()).toEqual(live);
  expect(await stack.ask('HLEN', key)).toBe(integer(fields.size));
  expect((await askStrings(stack, 'HKEYS', key)).sort()).toEqual(live);
  expect((await askStrings(stack, 'HRANDFIELD', key, 100_000)).sort()).toEqual(live);
  expect(await stack.ask('PTTL', key)).toBe(fields.size === 0 ? integer(-2) : ttl(expiry, stack.clock.now()));
  checkValues(stack);
}

it.each([
  { seed: 1, size: 4, shards: 1, dispatch: 'direct', isActive: false },
  { seed: 2, size: 40, shards: 4, dispatch: 'ring', isActive: true },
  { seed: 3, size: 1200, shards: 1, dispatch: 'direct', isActive: false },
  { seed: 4, size: 700, shards: 4, dispatch: 'auto', isActive: true },
] as const)('equals the model: %j', async ({ seed, size, isActive, ...options }) => {
  const random = new Random(seed);
  const stack = new Stack({ ...options, enableDebugCommand: 'yes' });
  const model = new HashModel(stack.clock.now);
  const pool = [...names('f', size), ...names('long'.repeat(40), Math.floor(size / 100))];
  expect(await stack.ask('DEBUG', 'SET-ACTIVE-EXPIRE', Number(isActive))).toBe('+OK\r\n');
  for (let round = 0; round < ROUNDS; round++) {
    const [args, expected] = nextCommand(random, model, pool, stack.clock.now());
    expect(await stack.ask(...args), `round ${round}: ${args[0]}`).toBe(expected);
    stack.clock.advance(random.pick([0, 1, 20, 100, 1000]));
    if (round % 10 === 0) await compareWhole(stack, model, random.pick(KEYS));
  }
  await expectNoLeak(stack);
});
