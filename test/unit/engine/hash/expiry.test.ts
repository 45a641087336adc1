import { expect, it } from 'vitest';
import { SafeTime } from '../../../../src/acceptor/replication/reads/safe-time.js';
import type { Engine } from '../../../../src/shards/wasm/engine.js';
import { bulkBytes, request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, checkValues, expectNoLeak, housekeep, names, stringsOf } from '../../../support/values.js';
import { play } from '../script.js';

const MANY = names('f', 20_000);

function exportsOf(stack: Stack): Engine['exports'] {
  return (stack.shards[0] as Engine).exports;
}

async function statistic(stack: Stack, name: string): Promise<number> {
  return Number(new RegExp(`${name}[:=](\\d+)`).exec(await stack.line('INFO stats keyspace'))?.[1] ?? 0);
}

/** Sets fields of `h` that expire in a second. */
async function setExpiring(stack: Stack, fields: readonly string[], value = 'v'): Promise<void> {
  const pairs = fields.flatMap((field) => [field, value]);
  expect(await stack.ask('HSETEX', 'h', 'FIELDS', fields.length, ...pairs, 'EX', 1)).toBe(':1\r\n');
}

async function withoutActiveExpiry(): Promise<Stack> {
  const stack = new Stack({ enableDebugCommand: 'yes' });
  await play(stack, 'DEBUG SET-ACTIVE-EXPIRE 0 => OK');
  return stack;
}

it('frees many fields in small steps, and all their nodes', async () => {
  const stack = new Stack();
  await setExpiring(stack, MANY);
  await stack.line('HSET h kept 1');
  stack.clock.advance(2000);
  let steps = 0;
  while (exportsOf(stack).expireDue(stack.clock.now(), 256) !== 0) steps++;
  expect(steps).toBeGreaterThan(MANY.length / 300);
  housekeep(stack);
  expect(checkValues(stack)).toBe(1);
  expect(await statistic(stack, 'expired_subkeys')).toBe(MANY.length);
  expect(await statistic(stack, 'subexpiry')).toBe(0);
});

it.each([2, 600])('keeps the timer of %i fields wherever the hash goes', async (size) => {
  const stack = new Stack({ shards: 4 });
  await setExpiring(stack, names('f', size));
  await play(
    stack,
    `
    HSET h kept 1
    COPY h x => 1
    COPY h moved => 1
    MOVE moved 1 => 1
    EXPIRE x 100 => 1
    RENAME h d => OK`,
  );
  await stack.ask('RESTORE', 'restored', 0, bulkBytes(Buffer.from(await stack.line('DUMP d'), 'latin1')));
  expect(await stack.line('INFO keyspace')).toMatch(/db0:.*subexpiry=3\r\ndb1:.*subexpiry=1/);
  await play(stack, '+ 2000\nPING');
  expect(await statistic(stack, 'expired_subkeys')).toBe(4 * size);
  await expectNoLeak(stack);
});

it('reuses the memory of expired fields before it evicts, and moves timers when it compacts', async () => {
  const stack = new Stack({ maxmemory: '16mb', maxmemoryPolicy: 'allkeys-random' });
  const keys = names('h', 3000);
  const pairs = names('f', 15).flatMap((field) => [field, 'v'.repeat(240)]);
  await stack.askAll(...keys.map((key, i) => ['HSETEX', key, 'EX', i % 4 === 0 ? 9 : 1, 'FIELDS', 15, ...pairs]));
  stack.clock.advance(2000);
  // The shard gets no turn, and so no time for active expiry.
  const writer = stack.connect();
  for (const key of names('s', 900)) {
    writer.send(request('SET', key, 'v'.repeat(10_000)));
    stack.dispatcher.turn();
  }
  expect(String(writer.takeBytes())).toBe('+OK\r\n'.repeat(900));
  expect(await statistic(stack, 'evicted_keys')).toBe(0);
  await play(stack, '+ 9000\nPING\nDBSIZE => 900');
});

it('does not count a hash with expiring fields as volatile, and refuses a long write whole', async () => {
  const stack = new Stack({ maxmemory: '16mb', maxmemoryPolicy: 'volatile-ttl' });
  await setExpiring(stack, MANY, 'v'.repeat(200));
  while ((await stack.ask('APPEND', await stack.line('DBSIZE'), 'v'.repeat(200_000))).startsWith(':'));
  const pairs = MANY.flatMap((field) => [field, 'w']);
  expect(await stack.ask('HSETEX', 'h', 'FIELDS', MANY.length, ...pairs)).toMatch(/^-OOM/);
  await play(stack, 'HLEN h => 20000\nHTTL h FIELDS 2 f0 f19999 => [1 1]');
  await expectNoLeak(stack);
});

it('hides expired fields from reads outside the log, and frees none', async () => {
  const stack = new Stack();
  await setExpiring(stack, MANY);
  await play(stack, 'COPY h gone\nHEXPIRE h 9 FIELDS 2 f1 f2\nHSETEX small EX 1 FIELDS 1 a 1\nHSET small b 2');
  exportsOf(stack).setReplicated(1);
  new SafeTime(stack.ports).advanceTo(stack.clock.now() + 2000);
  await play(
    stack,
    `
    + 2000
    HLEN h => 2
    HVALS h => ["v" "v"]
    HGET h f0 => nil
    HGETALL small => ["b" "2"]
    HRANDFIELD small -3 => ["b" "b" "b"]
    TYPE gone => none
    DBSIZE => 3`,
  );
  expect(await stack.line('HRANDFIELD h')).toMatch(/^\$2\r\nf[12]\r\n$/);
  expect(new Set(await askStrings(stack, 'HRANDFIELD', 'h', -1000))).toEqual(new Set(['f1', 'f2']));
  expect(await statistic(stack, 'expired_subkeys')).toBe(0);
});

it.each([0, 300])('removes the key with its last live field, among %i other names', async (others) => {
  const stack = await withoutActiveExpiry();
  await setExpiring(stack, names('f', 2000));
  await play(stack, 'HSET h kept 1\n+ 2000');
  expect(await stack.ask('HDEL', 'h', 'kept', ...names('f', others))).toBe(':1\r\n');
  await play(stack, 'DBSIZE => 0');
  expect(await statistic(stack, 'expired_subkeys')).toBe(2000);
  await expectNoLeak(stack);
});

/** Runs a long command, during which the fields' time passes. Returns its reply. */
async function interrupted(stack: Stack, ...args: readonly string[]): Promise<Buffer> {
  const client = stack.connect();
  client.send(request(...args));
  stack.dispatcher.turn();
  expect(exportsOf(stack).suspendedBatches()).toBe(1);
  stack.clock.advance(2000);
  exportsOf(stack).expireDue(stack.clock.now(), 256);
  await stack.settle();
  return client.takeBytes();
}

it('judges expiry at the start of a long reply', async () => {
  const stack = new Stack();
  await setExpiring(stack, MANY);
  expect(stringsOf(await interrupted(stack, 'HKEYS', 'h'))).toHaveLength(MANY.length);
  await play(stack, 'DBSIZE => 0');
});

it('judges expiry at the start of a long write', async () => {
  const stack = new Stack();
  const fields = names('f', 1000);
  await setExpiring(stack, fields);
  const reply = await interrupted(stack, 'HPERSIST', 'h', 'FIELDS', '1000', ...fields);
  expect(String(reply)).toBe(`*1000\r\n${':1\r\n'.repeat(1000)}`);
  await play(stack, 'HLEN h => 1000');
  expect(await statistic(stack, 'expired_subkeys')).toBe(0);
});

it.each([16_000, 17_000])('HGETDEL returns many values of %i bytes', async (bytes) => {
  const stack = new Stack();
  const fields = names('f', 250);
  await setExpiring(stack, fields, 'v'.repeat(bytes));
  const values = await askStrings(stack, 'HGETDEL', 'h', 'FIELDS', 250, ...fields);
  expect(values.filter((value) => value === 'v'.repeat(bytes)).length).toBe(250);
  await expectNoLeak(stack);
});
