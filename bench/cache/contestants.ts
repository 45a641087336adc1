/** The servers under comparison and their memory limits. */
import type { RedisPeer } from '../../test/support/installed.js';
import { redisCommand, ringshardCommand, type ServerCommand } from '../support/servers.js';
import { RINGSHARD, replay } from './replay.js';
import type { Trace } from './traces.js';

/** The peers' policy names in the table and the JSON output. */
export const PEER_POLICIES = ['LRU', 'LFU'] as const;
export type PeerPolicy = (typeof PEER_POLICIES)[number];

/** Estimates of Redis's base memory and its overhead per item. */
const REDIS_BYTES = 1024 ** 2;
const REDIS_ITEM_BYTES = 95;
const SIZE_CLASSES = 1.2;

/**
 * Uses one shard, because shards split the limit and evict independently. The values repeat one byte, so
 * compression would hide what the policy does.
 */
export function ringshardWith(limit: number, policy: PeerPolicy = 'LRU'): ServerCommand {
  return ringshardCommand(RINGSHARD, ['--shards', '1', '--maxmemory-compression', 'no', ...limited(limit, policy)]);
}

export function peerWith(peer: RedisPeer, policy: PeerPolicy, limit: number): ServerCommand {
  return redisCommand(peer, limited(limit, policy));
}

function limited(limit: number, policy: PeerPolicy): string[] {
  return ['--maxmemory', String(limit), '--maxmemory-policy', `allkeys-${policy.toLowerCase()}`];
}

/** Estimates the memory that Redis needs for `items` items. */
export function bytesForItems(items: number, valueBytes: number): number {
  return Math.round(REDIS_BYTES + items * (valueBytes * SIZE_CLASSES + REDIS_ITEM_BYTES));
}

const FILL = { keys: 3, warmup: 2.5 };

/** Measures how many items a full server holds. `about` is an estimate that sizes the fill. */
export async function itemsHeld(command: ServerCommand, about: number, valueBytes: number): Promise<number> {
  const keyCount = Math.ceil(FILL.keys * about);
  const keys = Uint32Array.from({ length: keyCount }, (_, i) => i);
  const fill: Trace = { name: 'fill', keys, keyCount, warmup: Math.floor(FILL.warmup * about) };
  const { items, evicted } = await replay(command, fill, valueBytes);
  if (evicted === 0) throw new Error(`${command.name} was not full with ${keyCount} items`);
  return Math.round(items);
}

const CLOSE = 0.01;
const TRIES = 6;

/** Searches for the memory limit at which ringshard holds closest to `items` items. */
export async function ringshardLimit(items: number, first: number, valueBytes: number): Promise<number> {
  let limit = first;
  let best = { limit, off: Number.POSITIVE_INFINITY };
  for (let i = 0; i < TRIES && best.off > CLOSE; i++) {
    const held = await itemsHeld(ringshardWith(limit), items, valueBytes);
    const off = Math.abs(held / items - 1);
    if (off < best.off) best = { limit, off };
    limit = Math.round((limit * items) / held);
  }
  return best.limit;
}
