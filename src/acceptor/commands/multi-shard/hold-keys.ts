/** Holds keys on their shards (engine/command/hold.ts) while the acceptor works with their values. */

import { commandId } from '../../../commands/table.js';
import type { Answer, CommandContext } from '../../handler.js';
import type { InternalRequests } from '../../internal/internal-requests.js';
import type { InternalResult } from '../../internal/internal-result.js';
import { parseReply } from '../../internal/parse-reply.js';
import type { RequestParts } from '../../internal/parts.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import { type PlacedReference, takeBytes } from '../../shards/reference.js';
import { errorAmong, optionsOf } from '../replies.js';

type Parts = RequestParts & SchedulingParts;

const HOLD = commandId('_hold');
const RELEASE = commandId('_release');

/** The state of a held key. `value` is empty unless it was fetched. */
export interface HeldKey {
  readonly shard: number;
  readonly key: Uint8Array;
  /** 0 if the key does not exist. */
  readonly type: number;
  /** Unix milliseconds; 0 means none. */
  readonly expiry: number | bigint;
  readonly value: Uint8Array;
}

export interface KeyToHold {
  readonly shard: number;
  readonly key: Uint8Array;
}

let nextToken = 1;

/** Returns a unique token that identifies one hold. */
export function newToken(): Buffer {
  return text(nextToken++);
}

const EMPTY = new Uint8Array(0);

function text(n: number | bigint): Buffer {
  return Buffer.from(String(n));
}

/**
 * Holds keys while `body` runs, and fetches their values if `fetch` is set. Request all keys in one call: commands that
 * acquire keys one by one could deadlock.
 */
export function withHeld(
  context: CommandContext<Parts>,
  keys: readonly KeyToHold[],
  fetch: boolean,
  body: (held: readonly HeldKey[]) => Promise<Answer> | Answer,
  database = optionsOf(context).database,
): Promise<Answer> {
  const change = () => holding(context, keys, fetch, body, database);
  // A change from the log already runs alone: the log waits for it.
  return context.isLogged === true ? change() : context.server.longChanges.make(change);
}

async function holding(
  context: CommandContext<Parts>,
  keys: readonly KeyToHold[],
  fetch: boolean,
  body: (held: readonly HeldKey[]) => Promise<Answer> | Answer,
  database: number,
): Promise<Answer> {
  const { internal } = context.server;
  const { logged } = optionsOf(context);
  const token = newToken();
  const shards = [...new Set(keys.map(({ shard }) => shard))];
  const results = await Promise.all(
    shards.map((shard) => {
      const own = keys.filter((key) => key.shard === shard).map(({ key }) => key);
      return internal.call(shard, HOLD, [token, text(fetch ? 1 : 0), ...own], { database, logged });
    }),
  );
  try {
    const error = errorAmong(results);
    if (error !== undefined) return error;
    const byShard = new Map(shards.map((shard, i) => [shard, readHeld(results[i] as InternalResult).values()]));
    const held = keys.map(({ shard, key }) => ({ shard, key, ...(byShard.get(shard)?.next().value as Found) }));
    return await body(held);
  } finally {
    for (const shard of shards) void internal.call(shard, RELEASE, [token], { force: true, logged });
  }
}

type Found = Omit<HeldKey, 'shard' | 'key'>;

export function readHeld({ payload, references }: InternalResult): Found[] {
  const items = parseReply<PlacedReference>(payload, references);
  if (!Array.isArray(items)) return [];
  return items.map((item) => {
    if (item === null) return { type: 0, expiry: 0, value: EMPTY };
    if (!Array.isArray(item)) return { type: item as number, expiry: 0, value: EMPTY };
    const [type, expiry, value] = item;
    return { type: type as number, expiry: expiry as number | bigint, value: bytesOf(value) };
  });
}

/** Returns the value's bytes, copying them from the shard's memory if the reply only refers to them. */
function bytesOf(value: unknown): Uint8Array {
  return Buffer.isBuffer(value) ? value : takeBytes((value as { reference: PlacedReference }).reference);
}

export function toHold(internal: InternalRequests, key: Uint8Array): KeyToHold {
  return { key, shard: internal.shardOf(key) };
}
