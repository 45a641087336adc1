/** Sends a command through any of the usual Redis clients. */

import { Mistake } from '../embed/cache-errors.js';
import type { Send } from '../embed/cache-reads.js';

/** ioredis and the embedded client; node-redis, also its pools, clusters and sentinels; Bun's. */
export type RedisClient =
  | { call(command: string, ...args: never[]): Promise<unknown> }
  | { sendCommand(...args: never[]): unknown }
  | { send(command: string, args: string[]): Promise<unknown> };

/** A function is called at the first command, and again after it has failed. */
export type ClientSource = RedisClient | Promise<RedisClient> | (() => RedisClient | Promise<RedisClient>);

export interface Connection {
  readonly client: RedisClient;
  /** The client's `keyPrefix`, which `send` puts before the key and the tags. */
  readonly prefix: string;
  /** For invalidations, and for commands whose first argument is their only key. */
  readonly send: Send;
  /** Whether commands for one key may overtake each other. */
  readonly mayReorder: boolean;
  /** Whether the client will not connect by itself. */
  isClosed(): boolean;
}

interface AnyClient {
  readonly options?: { readonly keyPrefix?: unknown; readonly legacyMode?: boolean; readonly scaleReads?: unknown };
  readonly _self?: { readonly _keyPrefix?: unknown };
  readonly v4?: AnyClient;
  readonly status?: string;
  readonly isOpen?: boolean;
  readonly stream?: { readonly writableCorked?: number; cork(): void; uncork(): void };
  readonly isCluster?: boolean;
  nodes?(role: 'slave'): readonly { readonly stream?: object }[];
  call?(...words: readonly string[]): Promise<unknown>;
  sendCommand?(...args: unknown[]): Promise<unknown>;
  send?(command: string, args: readonly string[]): Promise<unknown>;
}

interface IoredisCommand {
  /** Called each time that it is sent. */
  toWritable(socket: object): unknown;
}

/** The commands of the adapters that a replica may answer from its own data. */
const READS: ReadonlySet<unknown> = new Set('CACHE.GET CACHE.TAGS EXISTS FT.SEARCH PEXPIRETIME XRANGE'.split(' '));

/** Overrides a type mapping of node-redis, so that strings arrive as text. */
const PLAIN_TYPES = { typeMapping: {} };

export function keyOf(words: readonly string[]): string | undefined {
  return words[0] === 'CACHE.INVALIDATE' || words[0] === 'CACHE.STALE' ? undefined : words[1];
}

/** The index from which all words are tags. */
function firstTagOf(words: readonly string[]): number {
  if (keyOf(words) === undefined) return 1;
  if (words[0] === 'CACHE.GET') return 3;
  if (words[0] === 'CACHE.LEASE') return words[2] === 'STRICT' || words[2] === 'WRITE' ? 4 : 3;
  return (words[0] === 'CACHE.SET' && words.indexOf('TAGS', 3) + 1) || words.length;
}

/** Leaves out the names that do not have it. */
export function withoutPrefix(names: readonly string[], prefix: string): string[] {
  return names.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length));
}

function withPrefix(send: Send, prefix: string): Send {
  return async (words) => {
    const firstTag = firstTagOf(words);
    const reply = await send(words.map((word, i) => (i === 1 || i >= firstTag ? prefix + word : word)));
    return words[0] === 'CACHE.TAGS' ? withoutPrefix(reply as string[], prefix) : reply;
  };
}

/**
 * ioredis finds keys only in the commands of Redis. It would prefix only those, and send ours to a random node. So its
 * `call` builds the command for a stand-in without options, which names the key.
 */
function keyedSender(client: Required<AnyClient>): Send {
  return (words) => {
    const key = keyOf(words);
    // With any other `scaleReads`, the application has asked for reads at replicas.
    const needsMaster = client.options.scaleReads === 'master' && READS.has(words[0]);
    const sendCommand = (command: IoredisCommand): Promise<unknown> => {
      Object.assign(command, { getKeys: () => (key === undefined ? [] : [key]) });
      return needsMaster ? readAtMaster(client, command) : client.sendCommand(command);
    };
    return client.call.apply({ options: {}, sendCommand }, words as string[]);
  };
}

/**
 * A cluster of ioredis that has lost its master sends commands to any node, and it has sent READONLY to the replicas. Their
 * data can predate a confirmed invalidation, so their reply counts as an outage.
 */
async function readAtMaster(client: Required<AnyClient>, command: IoredisCommand): Promise<unknown> {
  const { toWritable } = command;
  let isAtReplica = false;
  command.toWritable = (socket) => {
    isAtReplica = client.nodes('slave').some(({ stream }) => stream === socket);
    return toWritable.call(command, socket);
  };
  const reply = await client.sendCommand(command);
  if (isAtReplica) throw new Error('the client has no connection to the master');
  return reply;
}

/** ioredis makes a system call for each command. Here those of concurrent callers share one. */
function batchingSender(client: Required<AnyClient>): Send {
  return (words) => {
    const reply = client.call(...words);
    const { stream } = client;
    if (stream?.writableCorked === 0) {
      stream.cork();
      void Promise.resolve().then(() => stream.uncork());
    }
    return reply;
  };
}

function nodeRedisSender(client: Required<AnyClient>): Send {
  if (client.options?.legacyMode) return senderOf(client.v4);
  if (client.constructor?.name === 'RedisLegacyClient') {
    return (words) =>
      new Promise((resolve, reject) => {
        void client.sendCommand(...words, (error: unknown, reply: unknown) => (error ? reject(error) : resolve(reply)));
      });
  }
  if ('masters' in client) return (words) => client.sendCommand(keyOf(words), false, words, PLAIN_TYPES);
  const isOfSentinel = 'getMasterNode' in client || 'release' in client;
  if (isOfSentinel) return (words) => client.sendCommand(false, words, PLAIN_TYPES);
  return (words) => client.sendCommand(words, PLAIN_TYPES);
}

/** Sends the words as they are. */
export function senderOf(source: object): Send {
  const client = source as Required<AnyClient>;
  if (typeof client?.call === 'function')
    return client.isCluster || client.options?.keyPrefix ? keyedSender(client) : batchingSender(client);
  if (typeof client?.sendCommand === 'function') return nodeRedisSender(client);
  if (typeof client?.send === 'function') return ([name = '', ...args]) => client.send(name, args);
  throw new Mistake('expected a Redis client with a method call, sendCommand or send');
}

export async function connect(source: ClientSource): Promise<Connection> {
  const client = await (typeof source === 'function' ? source() : source);
  const send = senderOf(client);
  const known = client as AnyClient;
  const prefix = String(known.options?.keyPrefix ?? known._self?._keyPrefix ?? '');
  return {
    client,
    prefix,
    send: prefix === '' ? send : withPrefix(send, prefix),
    // A cluster of node-redis 6 takes longer to route a command that it may have to split, such as UNLINK.
    mayReorder: 'totalClients' in client || 'masters' in client,
    isClosed: () => known.status === 'end' || known.isOpen === false,
  };
}
