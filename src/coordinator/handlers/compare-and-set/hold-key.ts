/**
 * Holds a key on its shard (engine/command/hold.ts) while the acceptor works with its value. A transaction would lock
 * the whole shard instead, and the digest or the JSON of a large value takes tenths of a second.
 */

import { ReplyError } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { CallOptions } from '../../../acceptor/internal/internal-requests.js';
import type { InternalResult } from '../../../acceptor/internal/internal-result.js';
import { parseReply } from '../../../acceptor/internal/parse-reply.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import { type PlacedReference, takeBytes } from '../../../acceptor/shards/reference.js';
import { commandId } from '../../../config/commands/table.js';
import type { CollectionType } from './collection-types.js';

const HOLD = commandId('_hold');
const RELEASE = commandId('_release');
const DIGEST = commandId('_digest');
const FETCH = Buffer.from('1');
const EMPTY = Buffer.alloc(0);

/** The state of a held key. */
export interface Held {
  /** 0 if the key does not exist. */
  readonly type: number;
  /** Unix milliseconds; 0 means none. */
  readonly expiry: number | bigint;
  /** A string's bytes. For a collection it is empty, or the result of `elementsDigest`. */
  readonly value: Uint8Array;
}

/** Runs a command on the held key; `args` follow the key. Rejects with a `ReplyError` if it fails. */
export type CallOnKey = (command: number, ...args: readonly Uint8Array[]) => Promise<InternalResult>;

let nextToken = 1;

/** Other commands on the key wait while `body` runs. */
export async function withHeld<T>(
  { internal, dispatcher: { longLocks } }: RequestParts,
  key: Uint8Array,
  options: Pick<CallOptions, 'database' | 'logged'>,
  body: (held: Held, call: CallOnKey) => T | Promise<T>,
): Promise<T> {
  const shard = internal.shardOf(key);
  const error = options.logged !== true && longLocks.shards.has(shard) && (await longLocks.admit(shard));
  if (error) throw new ReplyError(error);
  const token = Buffer.from(String(nextToken++));
  const forced = { ...options, force: true };
  const call: CallOnKey = (command, ...args) => internal.call(shard, command, [key, ...args], forced).then(checked);
  const result = await internal.call(shard, HOLD, [token, FETCH, key], options);
  try {
    return await body(readHeld(checked(result)), call);
  } finally {
    void internal.call(shard, RELEASE, [token], forced);
  }
}

/** A hash of the elements of a collection. Empty if the key is missing. */
export async function elementsDigest(call: CallOnKey): Promise<Uint8Array> {
  const { payload, references } = await call(DIGEST);
  const reply = parseReply(payload, references);
  return Array.isArray(reply) ? bytesOf(reply[2]) : EMPTY;
}

/** The number of elements of a collection. */
export async function lengthOf({ count }: CollectionType, call: CallOnKey): Promise<number> {
  return count === undefined ? 0 : (parseReply((await call(count.id)).payload, []) as number);
}

function checked(result: InternalResult): InternalResult {
  if (result.error !== undefined) throw new ReplyError(result.error);
  return result;
}

function readHeld({ payload, references }: InternalResult): Held {
  const [item] = parseReply(payload, references) as unknown[];
  if (!Array.isArray(item)) return { type: 0, expiry: 0, value: EMPTY };
  const [type, expiry, value] = item;
  return { type, expiry, value: bytesOf(value ?? EMPTY) };
}

/** Returns the value's bytes, copying them from the shard's memory if the reply only refers to them. */
function bytesOf(value: unknown): Uint8Array {
  return Buffer.isBuffer(value) ? value : takeBytes((value as { reference: PlacedReference }).reference);
}
