/** The types that have elements, and the commands whose permissions apply to work on a held key of that type. */
import { type Command, commandByName } from '../../../commands/table.js';

export interface DictType {
  readonly name: 'hash' | 'set';
  /** TYPE_... in engine/keyspace/item.ts. */
  readonly id: number;
  readonly read: Command;
  readonly add: Command;
  readonly remove: Command;
}

const command = (name: string) => commandByName(name) as Command;

const DICT_TYPES: readonly DictType[] = [
  { name: 'hash', id: 5, read: command('hgetall'), add: command('hset'), remove: command('hdel') },
  { name: 'set', id: 3, read: command('smembers'), add: command('sadd'), remove: command('srem') },
];

export function dictTypeOf(idOrName: number | string): DictType | undefined {
  return DICT_TYPES.find(({ id, name }) => id === idOrName || name === idOrName);
}
