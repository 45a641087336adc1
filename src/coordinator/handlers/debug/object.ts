/** DEBUG OBJECT, SDSLEN and other subcommands that show how values are stored. */

import type { Answer, CommandContext } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import { parseReply } from '../../../acceptor/internal/parse-reply.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import { commandId } from '../../../config/commands/table.js';
import { Failure, Status, Verbatim } from '../../../rings/messages/value.js';
import { optionsOf } from '../../request/replies.js';

type Parts = Environment & RequestParts;

const DEBUG_OBJECT = commandId('debug|object');
const NO_KEY = new Failure('ERR no such key');

interface ValueFacts {
  readonly address: number;
  readonly encoding: string;
  readonly bytes: number;
  /** The LRU clock at the last access, and the time since then. Both in seconds. */
  readonly clock: number;
  readonly idle: number;
}

/** Fetches a value's storage details from its shard. Returns undefined if the key does not exist. */
async function factsOf(context: CommandContext<Parts>, key: Uint8Array): Promise<ValueFacts | undefined> {
  const { server } = context;
  const { database } = optionsOf(context);
  const shard = server.internal.shardOf(key);
  const { payload } = await server.internal.call(shard, DEBUG_OBJECT, [key], { database });
  const reply = parseReply(payload);
  if (reply instanceof Error) throw new Failure(reply.message);
  if (!Array.isArray(reply)) return undefined;
  const [address, encoding, bytes, clock, idle] = reply;
  return {
    address: Number(address),
    encoding: String(encoding),
    bytes: Number(bytes),
    clock: Number(clock),
    idle: Number(idle),
  };
}

/** The uncompressed size of a string in RDB format, in bytes. */
export function serializedLength(encoding: string, bytes: number): number {
  if (encoding === 'int') return bytes <= 3 ? 2 : bytes <= 5 ? 3 : bytes <= 10 ? 5 : bytes + 1;
  if (bytes < 64) return bytes + 1;
  return bytes < 16384 ? bytes + 2 : bytes + 5;
}

export async function object(context: CommandContext<Parts>, key: Uint8Array): Promise<Answer> {
  const facts = await factsOf(context, key);
  if (facts === undefined) return NO_KEY;
  const { address, encoding, bytes, clock, idle } = facts;
  return new Status(
    `Value at:0x${address.toString(16)} refcount:1 encoding:${encoding} ` +
      `serializedlength:${serializedLength(encoding, bytes)} lru:${clock} lru_seconds_idle:${idle}`,
  );
}

/** Keys and values have no spare capacity, so the `avail` fields are 0. */
export async function sdslen(context: CommandContext<Parts>, key: Uint8Array): Promise<Answer> {
  const facts = await factsOf(context, key);
  if (facts === undefined) return NO_KEY;
  if (facts.encoding === 'int') return new Failure('ERR Not an sds encoded string.');
  const { byteLength } = key;
  return new Status(
    `key_sds_len:${byteLength}, key_sds_avail:0, key_zmalloc: ${byteLength}, ` +
      `val_sds_len:${facts.bytes}, val_sds_avail:0, val_zmalloc: ${facts.bytes}`,
  );
}

/** Handles subcommands for encodings that no value has here: returns `failure` if the key exists. */
export async function otherEncoding(context: CommandContext<Parts>, key: Uint8Array, failure: string): Promise<Answer> {
  return (await factsOf(context, key)) === undefined ? NO_KEY : new Failure(failure);
}

/** Reports how the keys of a database are distributed over the shards. */
export function hashTableStats({ server }: CommandContext<Parts>, database: number): Answer {
  if (database < 0 || database >= server.config.current.databases) return new Failure('ERR Out of range database');
  const lines = server.ports.map(({ shard, engine: { exports } }) => {
    const keys = exports.keysIn(database) >>> 0;
    return `shard ${shard}: ${keys} keys, ${exports.volatileKeysIn(database) >>> 0} of them with a time to live\n`;
  });
  return new Verbatim(`[Keys of database ${database}]\n${lines.join('')}`);
}
