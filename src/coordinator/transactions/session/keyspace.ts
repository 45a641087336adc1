/** A unit's commands on whole databases: DBSIZE, KEYS, SCAN, RANDOMKEY, flushes, SWAPDB, invalidations and searches. */
import type { Command } from '../../../config/commands/table.js';
import { SHARDS_MAX } from '../../../engine/layout/placement.js';
import { CONTEXT_UNCOUNTED } from '../../../engine/layout/unit.js';
import { isWholeScan, JoinedPages } from '../../request/whole-scan.js';
import type { Argument, Steps } from './contract.js';
import type { OpenCall } from './open-call.js';
import { readIndex } from './search.js';
import { type UnitShards, widerFlush } from './unit-shards.js';

type Handler = (call: OpenCall, command: Command, args: readonly Argument[]) => Steps;

/** Runs the command on every shard, and calls `afterEach` unless it has failed. Returns false after an error. */
function* onAll(call: OpenCall, command: Command, args: readonly Argument[], afterEach?: () => void): Steps<boolean> {
  for (const shard of call.unit.engines.keys()) {
    yield* call.run(command, [{ shard, args }], shard === 0 ? 0 : CONTEXT_UNCOUNTED);
    if (call.reply.hasFailed) return false;
    afterEach?.();
  }
  return true;
}

const change: Handler = function* (call, command, args) {
  if (!(yield* onAll(call, command, args, () => call.reply.set('+OK\r\n')))) return;
  const { unit } = call;
  if (command.name === 'flushall') unit.flushed = 'flushall';
  if (command.name === 'flushdb')
    unit.flushed = widerFlush(unit.flushed, unit.database === 0 ? 'flushdb 0' : 'flushdb');
};

const dbsize: Handler = function* (call, command, args) {
  let sum = 0;
  const add = (): void => {
    sum += call.reply.takeCount();
  };
  if (yield* onAll(call, command, args, add)) call.reply.set(`:${sum}\r\n`);
};

const keys: Handler = function* (call, command, args) {
  call.elements = 0;
  if (yield* onAll(call, command, args)) call.reply.prepend(`*${call.elements}\r\n`);
};

/** The cursor's low bits name the shard (engine/command/scan.ts). Any shard can refuse a malformed one. */
function scanShard(call: OpenCall, command: Command, args: readonly Argument[], flags: number): Steps {
  const digits = typeof args[0] === 'object' ? undefined : /^[+-]?\d{1,40}$/.exec(String(args[0]))?.[0];
  const shard = Number(BigInt(digits ?? 0) & BigInt(SHARDS_MAX - 1));
  return call.run(command, [{ shard: shard < call.unit.engines.length ? shard : 0, args }], flags);
}

const scan: Handler = function* (call, command, args) {
  const { unit, reply } = call;
  const isWhole = isWholeScan(args, () => keysByShard(unit));
  yield* scanShard(call, command, args, 0);
  if (!isWhole) return;
  const pages = new JoinedPages();
  while (!reply.hasFailed) {
    const { bytes, start, end } = yield* reply.join();
    if (!pages.add(Buffer.from(bytes.subarray(start, end)))) return reply.append(pages.reply);
    yield;
    yield* scanShard(call, command, [pages.cursor, ...args.slice(1)], CONTEXT_UNCOUNTED);
  }
};

function keysByShard(unit: UnitShards): number[] {
  return unit.engines.map((_, shard) => unit.use(shard).exports.keysIn(unit.database) >>> 0);
}

/** Draws a shard by its number of keys. All of them may have expired, so the other shards follow. */
const randomkey: Handler = function* (call, command, args) {
  const { unit, reply } = call;
  const counts = keysByShard(unit);
  let rank = Math.random() * counts.reduce((sum, count) => sum + count, 0);
  let drawn = 0;
  while (drawn < counts.length - 1 && rank >= (counts[drawn] as number)) rank -= counts[drawn++] as number;
  for (let i = 0; i < counts.length && reply.isNull; i++) {
    reply.clear();
    yield* call.run(command, [{ shard: (drawn + i) % counts.length, args }], i === 0 ? 0 : CONTEXT_UNCOUNTED);
  }
};

export const KEYSPACE: ReadonlyMap<string, Handler> = new Map([
  ...Object.entries({ dbsize, keys, scan, randomkey, 'ft.search': readIndex, 'ft.info': readIndex }),
  ...['flushdb', 'flushall', 'swapdb', 'cache.invalidate', 'cache.stale'].map((name) => [name, change] as const),
]);
