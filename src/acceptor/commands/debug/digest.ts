/** DEBUG DIGEST and DIGEST-VALUE: hashes for comparing data between servers or over time. */

import { createHash } from 'node:crypto';
import { commandId } from '../../../commands/table.js';
import { Failure, OK, Status } from '../../../message/value.js';
import type { Environment } from '../../environment.js';
import type { Answer, CommandContext } from '../../handler.js';
import { parseReply } from '../../internal/parse-reply.js';
import type { RequestParts } from '../../internal/parts.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import type { PlacedReference } from '../../shards/reference.js';
import type { TrackingParts } from '../../tracking/parts.js';
import { type HeldKey, toHold, withHeld } from '../multi-shard/hold-keys.js';

type Parts = Environment & RequestParts & SchedulingParts & TrackingParts;

const KEYS = commandId('keys');
const DIGEST_BYTES = 20;
/** Keys to hold and hash in one step. */
const KEYS_AT_ONCE = 64;

/** Hashes a value's type, whether it expires, and its bytes. */
export function valueDigest({ type, expiry, value }: Pick<HeldKey, 'type' | 'expiry' | 'value'>): Buffer {
  if (type === 0) return Buffer.alloc(DIGEST_BYTES);
  return createHash('sha1')
    .update(Buffer.from([type, expiry === 0 ? 0 : 1]))
    .update(value)
    .digest();
}

/** Hashes a key with its value. Key digests are combined with XOR, so their order does not matter. */
export function keyDigest(database: number, held: Pick<HeldKey, 'key' | 'type' | 'expiry' | 'value'>): Buffer {
  if (held.type === 0) return Buffer.alloc(DIGEST_BYTES);
  const head = Buffer.alloc(8);
  head.writeUInt32LE(database, 0);
  head.writeUInt32LE(held.key.byteLength, 4);
  return createHash('sha1').update(head).update(held.key).update(valueDigest(held)).digest();
}

/** Returns forty zeros for an empty server. Concurrent writes may or may not be included. */
export async function digest(context: CommandContext<Parts>): Promise<Answer> {
  const { databases } = context.server.config.current;
  const sum = Buffer.alloc(DIGEST_BYTES);
  for (let database = 0; database < databases; database++) {
    const failure = await forEachKey(context, database, (held) => addDigest(sum, keyDigest(database, held)));
    if (failure !== undefined) return failure;
  }
  return new Status(sum.toString('hex'));
}

export async function digestValue(context: CommandContext<Parts>, keys: readonly Uint8Array[]): Promise<Answer> {
  const { internal } = context.server;
  return withHeld(
    context,
    keys.map((key) => toHold(internal, key)),
    true,
    (held) => held.map((found) => new Status(valueDigest(found).toString('hex'))),
  );
}

function addDigest(sum: Buffer, digest: Buffer): void {
  for (let i = 0; i < DIGEST_BYTES; i++) sum[i] = (sum[i] as number) ^ (digest[i] as number);
}

/** Calls `visit` for every key in a database. Returns an error reply, or undefined on success. */
async function forEachKey(
  context: CommandContext<Parts>,
  database: number,
  visit: (held: HeldKey) => void,
): Promise<Answer | undefined> {
  for (const { shard, engine } of context.server.ports) {
    if (engine.exports.keysIn(database) === 0) continue;
    const keys = await keysOfShard(context, shard, database);
    if (keys === undefined) return new Failure(`ERR shard ${shard} can't list its keys`);
    for (let at = 0; at < keys.length; at += KEYS_AT_ONCE) {
      const some = keys.slice(at, at + KEYS_AT_ONCE).map((key) => ({ shard, key }));
      const body = (held: readonly HeldKey[]) => {
        for (const found of held) visit(found);
        return OK;
      };
      const answer = await withHeld(context, some, true, body, database);
      if (answer !== OK) return answer;
    }
  }
  return undefined;
}

async function keysOfShard(
  { server }: CommandContext<Parts>,
  shard: number,
  database: number,
): Promise<readonly Uint8Array[] | undefined> {
  const { payload, references, count } = await server.internal.call(shard, KEYS, [Buffer.from('*')], { database });
  if (count < 0) return undefined;
  // A shard's KEYS reply has no array header.
  const header = Buffer.from(`*${count}\r\n`);
  const placed = references.map((reference) => ({ ...reference, at: reference.at + header.length }));
  const keys = parseReply<PlacedReference>(Buffer.concat([header, payload]), placed);
  return Array.isArray(keys) ? keys.filter(Buffer.isBuffer) : undefined;
}
