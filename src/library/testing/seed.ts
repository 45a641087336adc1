/** The `data` option of ioredis-mock: keys that a new client stores, with a type that follows from each value. */

import { isUint8Array } from 'node:util/types';
import { InProcessClient } from '../../acceptor/clients/in-process/client.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import type { Embedded } from '../embed/create-server.js';

export interface SeedOptions {
  readonly data?: Readonly<Record<string, unknown>> | undefined;
  readonly db?: number | undefined;
  readonly keyPrefix?: string | undefined;
}

/** Returns what stores the data, before any request that is sent later. Throws if a value has no Redis type. */
export function seedOf({ data = {}, db = 0, keyPrefix = '' }: SeedOptions): (server: Embedded) => Promise<unknown> {
  const requests = Object.entries(data).flatMap(([name, value]) => requestsOf(keyPrefix + name, value));
  return async (server) => {
    const client = new InProcessClient(server.parts, { isOwn: true });
    const stored = Promise.all([['SELECT', db], ...requests].map((request) => client.call(request)));
    void client.close();
    return stored;
  };
}

function requestsOf(key: string, value: unknown): Word[][] {
  if (value === null || typeof value !== 'object' || isUint8Array(value)) return [['SET', key, wordOf(value)]];
  const [command, words] = collectionOf(value);
  const remove = ['DEL', key];
  return words.length === 0 ? [remove] : [remove, [command, key, ...words.map(wordOf)]];
}

/** A `Map` is a sorted set. Its values are scores, or objects with a `score`. */
function collectionOf(value: object): [command: string, words: readonly unknown[]] {
  if (Array.isArray(value)) return ['RPUSH', value];
  if (value instanceof Set) return ['SADD', [...value]];
  if (value instanceof Map) return ['ZADD', [...value].flatMap(([member, entry]) => [entry?.score ?? entry, member])];
  return ['HSET', Object.entries(value).flat()];
}

function wordOf(value: unknown): Word {
  if (isUint8Array(value)) return Buffer.from(value);
  if (['string', 'number', 'bigint', 'boolean'].includes(typeof value)) return String(value);
  throw new TypeError('`data` has a value that is no string, number or Buffer, or a collection of those');
}
