/** The types that have elements, and the commands whose permissions apply to work on a held key of that type. */
import { type Command, commandByName } from '../../../config/commands/table.js';
import { EDIT_TYPE_JSON } from '../../../engine/layout/edits.js';

export interface CollectionType {
  readonly name: 'hash' | 'set' | 'list' | 'zset' | 'stream' | 'json';
  /** TYPE_... in engine/keyspace/item.ts, or EDIT_TYPE_JSON. */
  readonly id: number;
  readonly isOrdered: boolean;
  readonly read: Command;
  /** The arguments after the key with which `read` returns everything. */
  readonly all: readonly string[];
  readonly add: Command;
  /** A JSON document has no number of elements. */
  readonly count: Command | undefined;
}

function define(name: CollectionType['name'], id: number, readAll: string, add: string, count = ''): CollectionType {
  const command = (word: string) => commandByName(word) as Command;
  const [read = '', ...all] = readAll.split(' ');
  const isOrdered = name === 'list' || name === 'zset' || name === 'stream';
  return { name, id, isOrdered, read: command(read), all, add: command(add), count: commandByName(count) };
}

const TYPES: readonly CollectionType[] = [
  define('list', 2, 'lrange 0 -1', 'rpush', 'llen'),
  define('set', 3, 'smembers', 'sadd', 'scard'),
  define('zset', 4, 'zrange 0 -1 withscores', 'zadd', 'zcard'),
  define('hash', 5, 'hgetall', 'hset', 'hlen'),
  define('stream', 6, 'xrange - +', 'xadd', 'xlen'),
  define('json', EDIT_TYPE_JSON, 'json.get', 'json.set'),
];

export function collectionTypeOf(idOrName: number | string): CollectionType | undefined {
  return TYPES.find(({ id, name }) => id === idOrName || name === idOrName);
}
