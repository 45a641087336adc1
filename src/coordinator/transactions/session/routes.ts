/** Which shards a command of a unit runs on. */

import { shardOfSlot, slotOf, slotOfText } from '../../../base/slots.js';
import { spanOf, startOf } from '../../../config/commands/find-keys.js';
import type { KeySpec } from '../../../config/commands/key-spec.js';
import { COMMANDS, type Command } from '../../../config/commands/table.js';
import type { Argument, Steps } from './contract.js';

/** Precomputed properties of a command, so that a call needs no look-ups in sets. */
export interface Route {
  /** The index of the first key among the arguments; -1 if it has no fixed place. */
  readonly keyAt: number;
  /** The arguments are pairs of a key and a value. */
  readonly hasPairs: boolean;
  readonly writes: boolean;
  readonly grows: boolean;
}

/** Keys or arguments that one step handles. */
export const PER_STEP = 256;

const routes = new Array<Route | undefined>(COMMANDS.length + 1).fill(undefined);

export function routeOf(command: Command): Route {
  return routes[command.id] ?? addRoute(command);
}

const hasFixedPlace = ({ counted, keyword }: KeySpec): boolean => counted === undefined && keyword === undefined;

function addRoute(command: Command): Route {
  const [spec] = command.keys;
  const isFixed = spec !== undefined && hasFixedPlace(spec);
  const route = {
    keyAt: isFixed ? startOf(command, spec) : -1,
    hasPairs: isFixed && spec.step === 2,
    writes: command.flags.has('write'),
    grows: command.isRefusedWhenFull,
  };
  routes[command.id] = route;
  return route;
}

/** Scripts often use one key several times in a row. */
const last = { key: '', slot: 0 };
const LAST_KEY_MAX = 512;

function slotOfNewKey(key: string): number {
  const slot = slotOfText(key);
  if (key.length > LAST_KEY_MAX) return slot;
  last.key = key;
  last.slot = slot;
  return slot;
}

export function shardOf(key: Argument, shards: number): number {
  return shards === 1 ? 0 : shardOfSlot(slotOfKey(key), shards);
}

export function slotOfKey(key: Argument): number {
  if (typeof key === 'string') return key === last.key ? last.slot : slotOfNewKey(key);
  return typeof key === 'number' ? slotOfText(String(key)) : slotOf(Buffer.concat(key));
}

/** One shard's frame of a command. */
export interface Share {
  readonly shard: number;
  readonly args: readonly Argument[];
}

/** For finding keys. A long argument is neither a keyword nor a count. */
function* wordsOf(args: readonly Argument[]): Steps<string[]> {
  const words: string[] = [];
  for (const arg of args) if (words.push(typeof arg === 'object' ? '' : String(arg)) % PER_STEP === 0) yield;
  return words;
}

/** The shards of a command's keys. The first is its home, as in engine/cross-shard/shards.ts. */
export function* sharesOf(command: Command, args: readonly Argument[], shards: number): Steps<Share[]> {
  // Keys at fixed places depend only on the number of arguments.
  const words = command.keys.every(hasFixedPlace) ? (args as readonly string[]) : yield* wordsOf(args);
  const listed: number[] = [];
  for (const spec of command.keys) {
    const [start, end] = spanOf(command, spec, words);
    const isWritten = routeOf(command).writes && spec.access !== 'RO';
    for (let at = start, keys = 1; at < end; at += spec.step, keys++) {
      const shard = shardOf(args[at] as Argument, shards);
      if (!listed.includes(shard)) listed.push(shard);
      if (isWritten) {
        listed[listed.indexOf(shard)] = listed[0] as number;
        listed[0] = shard;
      }
      if (keys % PER_STEP === 0) yield;
    }
  }
  return listed.map((shard) => ({ shard, args }));
}

/** Gives each shard only its own pairs of MSETNX or MSETEX, and the options. The command must have keys. */
export function* dividePairs(command: Command, args: readonly Argument[], shards: number): Steps<Share[]> {
  const start = command.keys[0]?.counted ? 1 : 0;
  const end = start === 0 ? args.length : 1 + 2 * Number(args[0]);
  const pairs = Array.from({ length: shards }, () => args.slice(0, start));
  for (let at = start; at < end; at += 2) {
    pairs[shardOf(args[at] as Argument, shards)]?.push(args[at] as Argument, args[at + 1] as Argument);
    if (at % PER_STEP === start) yield;
  }
  return pairs.flatMap((own, shard) => {
    if (own.length === start) return [];
    if (start === 1) own[0] = (own.length - 1) / 2;
    return { shard, args: own.concat(args.slice(end)) };
  });
}
