/** Reads whole keys, as the commands that recreate them or as dumps. */

import { type CacheEntry, requestsOfEntry } from '../../../acceptor/clients/in-process/cache-entry.js';
import { type Reply, ReplyError, ReplyParser } from '../../../acceptor/clients/in-process/reply-parser.js';
import { atOnce, type Slices, type Steps } from '../../../acceptor/scheduling/slices.js';
import { sumOf } from '../../../base/sum.js';
import { monotonic } from '../../../base/system/clocks.js';
import { Failure } from '../../../rings/messages/value.js';
import { begins, bytesOf, integerOf, type Received, type Words } from '../../partition/routing/call.js';
import type { Dumps } from '../scripts/task.js';

/** Commands on one key. Several run as a transaction. */
export type OnKey = readonly [key: Uint8Array, ...commands: Words[]];

/** Sends requests together, and resolves to the reply of each. It rejects with a Failure that ends the attempt. */
export type Ask = (requests: readonly OnKey[], writes: boolean) => Promise<Received[]>;

/** The most that one command fetches from the groups of its keys. */
export const FETCHED_MAX = 64 * 1024 ** 2;

/** Fetching a larger collection would cost a script more than its calls do. */
const SMALL_BYTES = 4096;
const SMALL_FOR_MS = 500;
/** A long string may take little memory, if it is compressed or on disk. */
const SMALL_TYPES = ['+none', '+hash', '+list', '+set', '+zset'];

/** Unlike a script's own errors, CROSSSLOT cannot be caught. */
const TOO_LARGE = new Failure(
  'CROSSSLOT a command on keys of several slots can read at most 64 MiB: give these keys one hash tag',
);

export interface Copy {
  /** In Unix milliseconds. Negative without an expiry. */
  readonly expiresAt: number;
  /** None for a missing key. */
  readonly commands: readonly Words[];
}

/** Rejects if the reply is an error. */
export async function decoded(slices: Slices, reply: Received): Promise<Reply> {
  const value = await slices.run(decodeReply(reply));
  if (value instanceof Failure) throw value;
  return value;
}

/** Resolves to the decoded replies. Rejects with the first error among them. */
export async function askValues(slices: Slices, ask: Ask, requests: readonly OnKey[]): Promise<Reply[]> {
  const values: Reply[] = [];
  for (const reply of requests.length === 0 ? [] : await ask(requests, false))
    values.push(await decoded(slices, reply));
  return values;
}

/** Resolves to the expiry of each key: -1 if it has none, and -2 if it is missing. */
export function readExpiries(slices: Slices, ask: Ask, keys: readonly Uint8Array[]): Promise<Reply[]> {
  return askValues(
    slices,
    ask,
    keys.map((key) => [key, ['pexpiretime', [key]]]),
  );
}

/** Rejects if the keys have more than `maxBytes`. */
export async function readCopies(
  slices: Slices,
  ask: Ask,
  keys: readonly Uint8Array[],
  maxBytes: number,
): Promise<Copy[]> {
  const each = (name: string): OnKey[] => keys.map((key) => [key, [name, [key]]]);
  const facts = await askValues(slices, ask, ['pexpiretime', 'type', 'memory|usage'].flatMap(each));
  const [expiries, types, sizes] = [facts.splice(0, keys.length), facts.splice(0, keys.length), facts];
  if (sumOf(sizes, Number) > maxBytes) throw TOO_LARGE;
  // A dump has no room for a string's tags and flags.
  const reads = keys.map((key, i): OnKey => [key, [String(types[i]) === 'string' ? 'cache.entry' : 'dump', [key]]]);
  const values = (await askValues(slices, ask, reads)) as (Buffer | CacheEntry | null)[];
  // A compressed value is larger than its memory.
  if (sumOf(values, (value) => (Array.isArray(value) ? value[0] : value)?.length ?? 0) > maxBytes) throw TOO_LARGE;
  return keys.map((key, i) => copyOf(key, values[i] ?? null, Number(expiries[i])));
}

/** The keys that were found small lately. Asking each time would take as long as the copies save. */
const small = { keys: new Set<string>(), until: 0 };

/** Dumps those of the keys that are small collections, or missing. */
export async function dumpSmall(ask: Ask, database: number, keys: readonly string[]): Promise<Dumps> {
  const request = (name: string, key: string): OnKey => {
    const bytes = Buffer.from(key, 'latin1');
    return [bytes, [name, [bytes]]];
  };
  const nameOf = (key: string): string => `${database} ${key}`;
  if (monotonic() > small.until) Object.assign(small, { keys: new Set(), until: monotonic() + SMALL_FOR_MS });
  const known = small.keys;
  const unknown = keys.filter((key) => !known.has(nameOf(key)));
  const facts = await ask(
    unknown.flatMap((key) => [request('type', key), request('memory|usage', key)]),
    false,
  );
  for (const [i, key] of unknown.entries()) {
    const [type, size] = facts.slice(2 * i) as [Received, Received];
    if (SMALL_TYPES.some((name) => begins(type, name)) && (integerOf(size) ?? 0) < SMALL_BYTES) known.add(nameOf(key));
  }
  const chosen = keys.filter((key) => known.has(nameOf(key)));
  const dumps = new Map<string, Uint8Array | null>();
  const requests = chosen.map((key) => request('dump', key));
  for (const [i, reply] of (await ask(requests, false)).entries()) {
    const key = chosen[i] as string;
    const dump = reply instanceof Failure || bytesOf(reply) > SMALL_BYTES ? undefined : atOnce(decodeReply(reply));
    // A copy of its own size, because a thread would get a copy of the whole pool.
    if (dump === null || dump instanceof Uint8Array) dumps.set(key, dump && new Uint8Array(dump));
    else known.delete(nameOf(key));
  }
  return dumps;
}

export function copyOf(key: Uint8Array, value: Buffer | CacheEntry | null, expiresAt: number): Copy {
  if (Buffer.isBuffer(value))
    return { expiresAt, commands: [['restore', [key, Math.max(expiresAt, 0), value, 'replace', 'absttl']]] };
  if (value === null || value[0] === null) return { expiresAt: -1, commands: [] };
  const plain = [['set', key, value[0], ...(expiresAt < 0 ? [] : ['pxat', expiresAt])]];
  const requests = requestsOfEntry(key, value, expiresAt, 'absolute') ?? plain;
  return { expiresAt, commands: requests.map(([name, ...args]) => [String(name).toLowerCase(), args]) };
}

/** Decodes one reply, with its strings as bytes. */
function* decodeReply(pieces: Received): Steps<Reply | Failure> {
  if (pieces instanceof Failure) return pieces;
  const replies: Reply[] = [];
  const parser = new ReplyParser({ wantsBytes: () => true, reply: (reply) => replies.push(reply), push: () => {} });
  for (const piece of pieces) {
    parser.feed(piece);
    yield;
  }
  const [reply = null] = replies;
  return reply instanceof ReplyError ? new Failure(reply.message) : reply;
}
