/** The writes that can store far more than their request, and what their arguments tell about the result's size. */
import {
  GROWTH_BITS,
  GROWTH_COMPUTED,
  GROWTH_COPY,
  GROWTH_EDIT,
  GROWTH_ELEMENT,
  GROWTH_MOVE,
  GROWTH_PATH,
  GROWTH_PAYLOAD,
  GROWTH_SORT,
  PAYLOAD_FACTOR,
  STREAM_TYPES,
} from '../../engine/layout/growth-kinds.js';
import { JSON_PATH_MAX } from '../../engine/layout/json.js';
import { latin1 } from './ascii.js';
import { eachKey, isWord, type Word } from './find-keys.js';
import { COMMANDS, type Command } from './table.js';

const named = (names: string, kind: number) => names.split(' ').map((name) => [name, kind] as const);
const KINDS: ReadonlyMap<string, number> = new Map([
  ...named('append setrange setbit bitfield', GROWTH_EDIT),
  ...named('copy bitop lmovem blmovem', GROWTH_COPY),
  ...named('lmove blmove rpoplpush brpoplpush', GROWTH_ELEMENT),
  ...named('sinterstore sunionstore sdiffstore zinterstore zunionstore zdiffstore zrangestore', GROWTH_COMPUTED),
  ...named('geosearchstore georadius georadiusbymember', GROWTH_COMPUTED),
  ...named('rename renamenx move swapdb', GROWTH_MOVE),
  ...named('bf.madd bf.insert', GROWTH_BITS),
  ...named('json.set json.mset json.merge json.strappend json.arrappend json.arrinsert', GROWTH_PATH),
  ['sort', GROWTH_SORT],
  ['restore', GROWTH_PAYLOAD],
]);
const BY_ID = Uint8Array.from([0, ...COMMANDS.map(({ name }) => KINDS.get(name) ?? 0)]);
const DIGITS_MAX = 20;

/** More than any shard holds. It is finite, so that estimates can be subtracted. */
export const TOO_MUCH: number = 2 ** 32;

/** GROWTH_..., or 0. */
export function growthOf(id: number): number {
  return BY_ID[id] ?? 0;
}

const textOf = (word: Word = ''): string => (word.length > DIGITS_MAX ? '' : latin1(word));
const numberOf = (word: Word | undefined, skipped = 0): number => Number(textOf(word).slice(skipped)) || 0;

/** For GROWTH_EDIT: the highest byte offset that the request writes to. */
export function editedOffset({ name }: Command, args: readonly Word[]): number {
  if (name === 'append') return 0;
  if (name !== 'bitfield') return numberOf(args[1]) / (name === 'setbit' ? 8 : 1);
  let bits = 0;
  for (let i = 1; i < args.length; i++) {
    if (!isWord(args[i], 'set') && !isWord(args[i], 'incrby')) continue;
    const offset = args[i + 2];
    bits = Math.max(
      bits,
      textOf(offset)[0] === '#' ? numberOf(offset, 1) * numberOf(args[i + 1], 1) : numberOf(offset),
    );
  }
  return bits / 8;
}

/** Whether the command takes elements from its first key and adds them to its second. */
export function movesElements(name: string): boolean {
  return KINDS.get(name) === GROWTH_ELEMENT || name.endsWith('lmovem');
}

/** For the other kinds: the size that the result cannot exceed, given those of its sources (engine/wire/sources.ts). */
export function sourcesSize({ name }: Command, sizes: readonly number[]): number {
  if (name.endsWith('unionstore')) return sizes.reduce((sum, size) => sum + size);
  if (name.endsWith('interstore')) return sizes.reduce((least, size) => Math.min(least, size));
  return name === 'bitop' ? sizes.reduce((most, size) => Math.max(most, size)) : (sizes[0] as number);
}

/** About the most that it stores of that, given the size of the largest element. */
export function resultSize({ name }: Command, args: readonly Word[], sources: number, element: number): number {
  const takesAll = /(union|inter|diff)store|bitop|copy|rename/.test(name);
  return takesAll ? sources : Math.min(sources, elementLimit(name, args) * element);
}

/** The databases between which the request carries values, if it runs in `database`. They may be invalid. */
export function joinedDatabases({ name }: Command, database: number, args: readonly Word[]): number[] {
  if (name === 'swapdb') return args.map((word) => numberOf(word));
  if (name === 'move') return [database, numberOf(args[1])];
  const option = name === 'copy' ? args.findLastIndex((word, i) => i > 1 && isWord(word, 'db')) : -1;
  return option < 0 ? [] : [database, numberOf(args[option + 1])];
}

/** Whether this request of a write command only reads. Without a log, a full shard answers those. */
export function onlyReads(command: Command, request: { readonly args: readonly Word[] }): boolean {
  const { name } = command;
  if (name === 'bitfield')
    return !request.args.some((word, i) => i > 0 && (isWord(word, 'set') || isWord(word, 'incrby')));
  return (name === 'sort' || name.startsWith('georadius')) && [...eachKey(command, request.args)].length === 1;
}

function elementLimit(name: string, args: readonly Word[]): number {
  const find = (option: string): number => args.findLastIndex((word, i) => i > 0 && isWord(word, option));
  const counted = name === 'sort' ? -1 : Math.max(find('count'), find('exactly'));
  let count = 0;
  if (find('limit') > 0) {
    count = numberOf(args[find('limit') + 2]);
  } else if (counted > 0) {
    count = numberOf(args[counted + 1]);
  } else if (movesElements(name)) {
    count = 1;
  } else if (name === 'zrangestore' && find('byscore') < 0 && find('bylex') < 0) {
    const [start, stop] = [numberOf(args[2]), numberOf(args[3])];
    if (start < 0 === stop < 0) count = stop - start + 1;
  }
  return count > 0 ? count : Number.POSITIVE_INFINITY;
}

/** For GROWTH_PATH: whether a JSON path may select more than one value. */
export function maySelectSeveral(path: Word): boolean {
  return path.length <= JSON_PATH_MAX && /[*?:,]|\.\./.test(latin1(path));
}

/** For GROWTH_PAYLOAD: the most that it can unpack to, by its length and type. */
export function payloadBound(payload: Uint8Array): number {
  const [type = 0] = payload;
  return type >= 32 || ((STREAM_TYPES >> type) & 1) !== 0 ? TOO_MUCH : payload.length * PAYLOAD_FACTOR;
}

/** For GROWTH_SORT: the most values that it looks up and keeps, if its source has this many elements. */
export function lookupsOf(args: readonly Word[], elements: number): number {
  const count = (option: string): number => args.filter((word, i) => i > 0 && isWord(word, option)).length;
  // Only the weights of ALPHA are kept as text.
  const weights = count('by') !== 0 && count('alpha') !== 0 ? elements : 0;
  return weights + count('get') * Math.min(elements, elementLimit('sort', args));
}
