/** The types that have elements, and the commands whose permissions apply to work on a held key of that type. */
import { type Command, commandByName } from '../../commands/table.js';

export interface CollectionType {
  readonly name: 'hash' | 'set' | 'list' | 'zset' | 'stream';
  /** TYPE_... in engine/keyspace/item.ts. */
  readonly id: number;
  readonly isOrdered: boolean;
  readonly read: Command;
  /** The arguments after the key with which `read` returns everything. */
  readonly all: readonly string[];
  readonly add: Command;
  readonly count: Command;
}

function define(name: CollectionType['name'], id: number, readAll: string, add: string, count: string): CollectionType {
  const command = (word: string) => commandByName(word) as Command;
  const [read = '', ...all] = readAll.split(' ');
  const isOrdered = name !== 'hash' && name !== 'set';
  return { name, id, isOrdered, read: command(read), all, add: command(add), count: command(count) };
}

const TYPES: readonly CollectionType[] = [
  define('list', 2, 'lrange 0 -1', 'rpush', 'llen'),
  define('set', 3, 'smembers', 'sadd', 'scard'),
  define('zset', 4, 'zrange 0 -1 withscores', 'zadd', 'zcard'),
  define('hash', 5, 'hgetall', 'hset', 'hlen'),
  define('stream', 6, 'xrange - +', 'xadd', 'xlen'),
];

export function collectionTypeOf(idOrName: number | string): CollectionType | undefined {
  return TYPES.find(({ id, name }) => id === idOrName || name === idOrName);
}
