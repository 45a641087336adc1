/** Passes options to the engines, at startup and after CONFIG SET. */
import type { Environment } from '../acceptor/environment.js';
import type { RequestParts } from '../acceptor/internal/parts.js';
import { commandId } from '../config/commands/table.js';
import {
  type Config,
  databasesWithRules,
  type EvictionPolicy,
  hasLog,
  type LiveConfig,
  limitOf,
  longestString,
  memoryBudget,
  policyOf,
  SHARD_MIN_BYTES,
} from '../config/index.js';
import { propertyOf } from '../config/options/table.js';
import { LIMIT_SHARED, SHARD_MAX_PAGES } from '../engine/layout/budget.js';
import {
  POLICY_BY_EXPIRY,
  POLICY_BY_FREQUENCY,
  POLICY_BY_MODIFICATION,
  POLICY_BY_SIZE,
  POLICY_COMPRESSES,
  POLICY_COMPRESSES_ALL,
  POLICY_FIFO,
  POLICY_NONE,
  POLICY_RANDOM,
  POLICY_VOLATILE_FIFO,
  POLICY_VOLATILE_RANDOM,
  POLICY_VOLATILE_TTL,
} from '../engine/layout/policy.js';
import { setBudget } from '../rings/budget.js';
import type { Engine, HashKey } from '../shards/wasm/engine.js';

const CONFIGURE = commandId('_config');
const ENCODINGS = commandId('_encodings');
const U32_MAX = 2 ** 32 - 1;
/** In the order of the arguments of the engine's `setEncodings`. */
const ENCODING_OPTIONS = [
  'hash-max-listpack-entries',
  'hash-max-listpack-value',
  'set-max-intset-entries',
  'set-max-listpack-entries',
  'set-max-listpack-value',
  'zset-max-listpack-entries',
  'zset-max-listpack-value',
  'list-max-listpack-size',
  'hll-sparse-max-bytes',
  'stream-node-max-entries',
] as const;

/** The limits of the compact encodings, in the order in which the shards take them. */
function encodingLimits(config: Config): number[] {
  return ENCODING_OPTIONS.map((name) => Math.min(config[propertyOf(name)], U32_MAX));
}

const PAGE = 4096;
/** Work in progress (replies, suspended requests, the index) may exceed the limit by 1/RESERVE_SHARE of a share. */
const RESERVE_SHARE = 64;
/** Bounds of that reserve, in pages. */
const RESERVE_MIN = 256;
const RESERVE_MAX = 4096;

const POLICIES: Readonly<Record<EvictionPolicy, number>> = {
  noeviction: POLICY_NONE,
  'allkeys-lru': POLICY_FIFO,
  'allkeys-lfu': POLICY_FIFO,
  'allkeys-lrm': POLICY_FIFO | POLICY_BY_MODIFICATION,
  'allkeys-random': POLICY_RANDOM,
  'volatile-lru': POLICY_VOLATILE_FIFO,
  'volatile-lfu': POLICY_VOLATILE_FIFO,
  'volatile-lrm': POLICY_VOLATILE_FIFO | POLICY_BY_MODIFICATION,
  'volatile-random': POLICY_VOLATILE_RANDOM,
  'volatile-ttl': POLICY_VOLATILE_TTL,
};

/** Where databases have different rules. The timer wheel, from which these policies take victims, has all their keys. */
const POLICIES_AMONG_OTHERS: typeof POLICIES = {
  ...POLICIES,
  'volatile-random': POLICY_VOLATILE_FIFO,
  'volatile-ttl': POLICY_VOLATILE_FIFO | POLICY_BY_EXPIRY,
};

/** A disk cache needs queues: most keys are cold, so a random key or the next to expire would free no memory. */
const POLICIES_WITH_DISK: typeof POLICIES = { ...POLICIES_AMONG_OTHERS, 'allkeys-random': POLICY_FIFO };

function policiesOf(config: Config): typeof POLICIES {
  if (config.diskCache !== 0) return POLICIES_WITH_DISK;
  return databasesWithRules(config).length === 0 ? POLICIES : POLICIES_AMONG_OTHERS;
}

const frequencyFlag = (policy: EvictionPolicy): number => (policy.endsWith('lfu') ? POLICY_BY_FREQUENCY : 0);

/** Adds the flags that the options give to an engine's policy. LRM and `volatile-ttl` promise an order, so no sizes. */
function withOptions(config: Config, policy: EvictionPolicy, number: number): number {
  if (config.maxmemoryWeighSizes && /l[rf]u$/.test(policy)) number |= POLICY_BY_SIZE;
  // A compressed string joins the tail of its queue, which LRM would take for a change.
  if (config.maxmemoryCompression && !policy.endsWith('lrm')) number |= POLICY_COMPRESSES;
  return config.debugCompressAll ? number | POLICY_COMPRESSES | POLICY_COMPRESSES_ALL : number;
}

/** The arguments of each call of the engine's `addDatabaseRule`. */
function databaseRules(config: Config): [number, number, number][] {
  return databasesWithRules(config).map((database) => {
    const policy = policyOf(config, database);
    const number = withOptions(config, policy, policiesOf(config)[policy]);
    return [database, number | frequencyFlag(policy), limitOf(config, database)];
  });
}

interface Limits {
  readonly pages: number;
  readonly target: number;
  readonly reserve: number;
}

/**
 * A shard's limit, the budget of all shards, and a shard's reserve, in pages. With a log the engine does not enforce
 * the budget: page usage differs between replicas, and a write must fit on all of them. replication/memory/evictor.ts
 * enforces it.
 */
function limits(config: Config): Limits {
  const target = Math.floor(memoryBudget(config) / PAGE);
  if (hasLog(config)) return { pages: SHARD_MAX_PAGES, target, reserve: RESERVE_MAX };
  const reserve = Math.min(RESERVE_MAX, Math.max(RESERVE_MIN, Math.floor(target / config.shards / RESERVE_SHARE)));
  return { pages: config.shards === 1 ? target : LIMIT_SHARED, target, reserve };
}

/** Initializes a memory as an empty shard. */
export function initShard(engine: Engine, shard: number, config: LiveConfig, key: HashKey, now: number): void {
  const { current } = config;
  const { reserve } = limits(current);
  // `maxmemory` may be less than initialization needs, so it is applied afterwards.
  const most = SHARD_MIN_BYTES / PAGE;
  engine.exports.initShard(shard, current.shards, current.databases, most, reserve, now, ...key);
  if (engine.disk !== undefined) engine.exports.enableDisk(current.debugDiskCacheAll);
  engine.exports.setEncodings(...encodingLimits(current));
  for (const rule of databaseRules(current)) engine.exports.addDatabaseRule(...rule);
  engine.exports.configure(...settingsOf(current));
  engine.exports.setMeasuring(...largeSizes(current), 0);
}

/** The thresholds of COMMANDLOG, for the engine's `setMeasuring`. */
function largeSizes(current: Config): [number, number] {
  const size = (threshold: number): number => (threshold < 0 ? 0 : Math.min(Math.max(threshold, 1), U32_MAX));
  return [size(current.commandlogRequestLargerThan), size(current.commandlogReplyLargerThan)];
}

/** The arguments of the engine's `configure`. */
function settingsOf(current: Config): [number, number, number, number, number, number] {
  const { pages, target, reserve } = limits(current);
  const name = current.maxmemoryPolicy;
  const policy = withOptions(current, name, policiesOf(current)[name]);
  return [pages, target, reserve, policy, frequencyFlag(name), longestString(current)];
}

export function applyToAcceptor({ current }: LiveConfig, { exports, memory }: Engine): void {
  setBudget(memory, Math.floor(current.maxmemory / PAGE), current.shards);
  const held = Math.min(current.clientQueryBufferLimit, U32_MAX);
  exports.setFramerLimits(longestString(current), current.protoMaxArgs, held);
  exports.setMemcachedItemMax(current.memcachedItemSizeMax);
}

/** The settings that are no options. */
interface LiveSettings {
  readonly sampleRatio: () => number;
  readonly keepsLog: () => boolean;
}

/** The options that `configure` and `applyToAcceptor` depend on. */
const LIMIT_OPTIONS = [
  'maxmemory',
  'maxmemory-policy',
  'maxmemory-weigh-sizes',
  'maxmemory-compression',
  'debug-compress-all',
  'database-maxmemory',
  'database-maxmemory-policy',
  'proto-max-bulk-len',
  'client-query-buffer-limit',
  'memcached-item-size-max',
  'commandlog-request-larger-than',
  'commandlog-reply-larger-than',
] as const;

/**
 * Reapplies the settings when CONFIG SET changes one. They reach a shard before later requests. Returns a function that
 * sends them immediately.
 */
export function watchSettings(
  { config, internal, acceptor, dispatcher: { order } }: Environment & RequestParts,
  { sampleRatio, keepsLog }: LiveSettings,
): () => Promise<void> {
  const sendToShards = async (command: number, numbers: readonly number[]): Promise<void> => {
    const args = numbers.map((number) => Buffer.from(String(number)));
    await Promise.all(Array.from({ length: config.current.shards }, (_, shard) => internal.call(shard, command, args)));
  };
  const configureShards = (): Promise<void> => {
    // `appendonly` changes before the log has actually been switched.
    const settings = settingsOf({ ...config.current, maxmemory: config.memoryLimit, appendonly: keepsLog() });
    const rules = databaseRules(config.current).flat();
    return sendToShards(CONFIGURE, [...settings, ...largeSizes(config.current), sampleRatio(), ...rules]);
  };
  const applyLimits = (): Promise<void> => {
    applyToAcceptor(config, acceptor.engine);
    return configureShards();
  };
  const applyEncodings = (): Promise<void> => sendToShards(ENCODINGS, encodingLimits(config.current));
  const beforeLaterInput = (apply: () => Promise<void>): void => {
    const work = {};
    order.enter(work);
    // Deferred until CONFIG SET has applied all its options or rolled them back.
    queueMicrotask(async () => {
      const applied = apply();
      // A shard runs batches from the log before those of its request ring, so a place in that ring is not enough.
      if (keepsLog()) await applied;
      order.leave(work);
    });
  };
  for (const name of LIMIT_OPTIONS) {
    // With the same value, only this group's share of `maxmemory` has changed. No request needs to wait for that.
    config.on(name, (value, previous) =>
      value === previous ? queueMicrotask(applyLimits) : beforeLaterInput(applyLimits),
    );
  }
  for (const name of ENCODING_OPTIONS) config.on(name, () => beforeLaterInput(applyEncodings));
  return configureShards;
}
