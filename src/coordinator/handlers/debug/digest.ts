/** DEBUG DIGEST and DIGEST-VALUE: hashes for comparing data between servers or over time. */

import { createHash } from 'node:crypto';
import type { Answer, CommandContext } from '../../../acceptor/clients/handler.js';
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import { parseReply } from '../../../acceptor/internal/parse-reply.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { PlacedReference } from '../../../acceptor/shards/reference.js';
import { takeBytes } from '../../../acceptor/shards/reference.js';
import { commandId } from '../../../config/commands/table.js';
import { Failure, Status } from '../../../rings/messages/value.js';
import type { Leaderless, LeaderlessParts } from '../../leaderless/leaderless.js';
import { optionsOf } from '../../request/replies.js';

type Parts = Environment & RequestParts & SchedulingParts & TrackingParts & LeaderlessParts;

const KEYS = commandId('keys');
const DIGEST = commandId('_digest');
const DIGEST_BYTES = 20;
/** Keys to fetch and hash in one step. */
const KEYS_AT_ONCE = 64;

/** A key as `_digest` describes it (engine/serial/digest.ts). `type` is 0 if it is missing. */
interface Described {
  readonly key: Uint8Array;
  readonly type: number;
  readonly expiry: number;
  readonly value: Uint8Array;
}

/** Hashes a value's type, whether it expires, and its bytes. */
export function valueDigest({ type, expiry, value }: Described): Buffer {
  if (type === 0) return Buffer.alloc(DIGEST_BYTES);
  return createHash('sha1')
    .update(Buffer.from([type, expiry === 0 ? 0 : 1]))
    .update(value)
    .digest();
}

/** Hashes a key with its value. Key digests are combined with XOR, so their order does not matter. */
export function keyDigest(database: number, found: Described): Buffer {
  if (found.type === 0) return Buffer.alloc(DIGEST_BYTES);
  const head = Buffer.alloc(8);
  head.writeUInt32LE(database, 0);
  head.writeUInt32LE(found.key.byteLength, 4);
  return createHash('sha1').update(head).update(found.key).update(valueDigest(found)).digest();
}

/** Returns forty zeros for an empty server. Concurrent writes may or may not be included. */
export async function digest(context: CommandContext<Parts>): Promise<Answer> {
  const { databases } = context.server.config.current;
  const sum = Buffer.alloc(DIGEST_BYTES);
  for (let database = 0; database < databases; database++) {
    for (const { shard, engine } of context.server.ports) {
      if (engine.exports.keysIn(database) === 0) continue;
      const keys = await keysOfShard(context, shard, database);
      if (keys === undefined) return new Failure(`ERR shard ${shard} can't list its keys`);
      for await (const found of describeAll(context, keys, database)) addDigest(sum, keyDigest(database, found));
    }
  }
  const { leaderless } = context.server;
  if (leaderless.hasRegisters) await addRegisters(sum, leaderless);
  return new Status(sum.toString('hex'));
}

async function addRegisters(sum: Buffer, leaderless: Leaderless): Promise<void> {
  const ask = async (key: string | undefined, ...args: string[]): Promise<unknown> => {
    const text = await leaderless.ask({ key, args, protocol: 2, isRead: true });
    const reply = parseReply(Buffer.from(text, 'latin1'), []);
    if (reply instanceof Error) throw new Failure(reply.message);
    return reply;
  };
  const add = async (key: Buffer): Promise<void> => {
    const name = key.toString('latin1');
    const [type, expiry, value] = ((await ask(name, '_digest', name)) ?? [0]) as [number, number, Buffer];
    addDigest(sum, keyDigest(leaderless.database as number, { key, type, expiry, value }));
  };
  const keys = (await ask(undefined, 'keys', '*')) as Buffer[];
  for (let at = 0; at < keys.length; at += KEYS_AT_ONCE) await Promise.all(keys.slice(at, at + KEYS_AT_ONCE).map(add));
}

export async function digestValue(context: CommandContext<Parts>, keys: readonly Uint8Array[]): Promise<Answer> {
  const digests: Status[] = [];
  for await (const found of describeAll(context, keys, optionsOf(context).database)) {
    digests.push(new Status(valueDigest(found).toString('hex')));
  }
  return digests;
}

function addDigest(sum: Buffer, digest: Buffer): void {
  for (let i = 0; i < DIGEST_BYTES; i++) sum[i] = (sum[i] as number) ^ (digest[i] as number);
}

async function* describeAll(
  context: CommandContext<Parts>,
  keys: readonly Uint8Array[],
  database: number,
): AsyncGenerator<Described> {
  for (let at = 0; at < keys.length; at += KEYS_AT_ONCE) {
    yield* await Promise.all(keys.slice(at, at + KEYS_AT_ONCE).map((key) => describe(context, key, database)));
  }
}

async function describe(
  { server: { internal } }: CommandContext<Parts>,
  key: Uint8Array,
  database: number,
): Promise<Described> {
  const { payload, references } = await internal.call(internal.shardOf(key), DIGEST, [key], { database });
  const reply = parseReply(payload, references);
  if (reply instanceof Error) throw new Failure(reply.message);
  const [type, expiry, value] = (reply ?? [0, 0, Buffer.alloc(0)]) as [number, number, Buffer];
  return { key, type, expiry, value: takeBytes(references[0] ?? value) };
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
