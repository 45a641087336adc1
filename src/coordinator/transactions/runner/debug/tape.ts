/** Records the replies that a debugged script gets, so that a replay takes the same path although the data changes. */
import { deserialize, serialize } from 'node:v8';
import { LuaTable, type LuaValue } from '../../../lua/index.js';
import { findCallable } from '../callable.js';
import type { Calls } from '../calls.js';
import { entriesOf } from './show.js';

/** A reply with its tables as lists of entries. */
type Plain = undefined | boolean | number | string | readonly (readonly [Plain, Plain])[];

export class Tape {
  readonly #recorded: readonly Plain[];
  readonly #added: Plain[] = [];
  #next = 0;

  constructor(parts: readonly Uint8Array[]) {
    this.#recorded = parts.flatMap((part) => deserialize(part) as Plain[]);
  }

  /** Like `redis.pcall`. A recorded write is made again, because later reads must see it. */
  call(calls: Calls, args: LuaValue[]): LuaValue {
    if (this.#next === this.#recorded.length) {
      const reply = calls.call(args, false);
      this.#added.push(toPlain(reply));
      return reply;
    }
    const reply = fromPlain(this.#recorded[this.#next++]);
    const isSkipped = isErrorReply(reply) || findCallable(args.map(String))?.command.flags.has('readonly');
    if (!isSkipped) calls.call(repeatable(args, reply), false);
    return reply;
  }

  /** Returns the replies that were recorded since the last call. */
  takeAdded(): Uint8Array {
    return serialize(this.#added.splice(0));
  }
}

export function isErrorReply(reply: LuaValue): boolean {
  return reply instanceof LuaTable && reply.get('err') !== undefined;
}

/** Replaces the random member of SPOP and the generated ID of XADD with those in the reply. */
function repeatable(args: LuaValue[], reply: LuaValue): LuaValue[] {
  const name = String(args[0]).toLowerCase();
  if (name === 'spop') return ['SREM', args[1], ...membersOf(reply)];
  const id = name === 'xadd' && typeof reply === 'string' ? idPosition(args) : 0;
  return id === 0 ? args : args.map((arg, i) => (i === id ? reply : arg));
}

function membersOf(reply: LuaValue): LuaValue[] {
  if (!(reply instanceof LuaTable)) return [reply];
  const set = reply.get('set');
  return set instanceof LuaTable
    ? [...entriesOf(set)].map(([member]) => member)
    : [...entriesOf(reply)].map(([, member]) => member);
}

/** The ID of XADD is the first word after the key that is neither an option nor an option's number. */
function idPosition(args: readonly LuaValue[]): number {
  const isId = (i: number): boolean =>
    /^[\d*]/.test(String(args[i])) && (i === 2 || !/^(maxlen|minid|limit|~|=)$/i.test(String(args[i - 1])));
  return args.findIndex((_, i) => i >= 2 && isId(i));
}

function toPlain(value: LuaValue): Plain {
  if (!(value instanceof LuaTable)) return value as Plain;
  return [...entriesOf(value)].map(([key, item]) => [toPlain(key), toPlain(item)]);
}

function fromPlain(plain: Plain): LuaValue {
  if (typeof plain !== 'object') return plain;
  const table = new LuaTable();
  for (const [key, item] of plain) table.set(fromPlain(key), fromPlain(item));
  return table;
}
