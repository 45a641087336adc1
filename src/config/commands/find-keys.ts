/**
 * Finds the keys among a request's arguments, which exclude the names of the command and subcommand. The engine applies
 * the same rules to frames (engine/wire/keys.ts). A malformed `numkeys` or keyword clause has no keys.
 */
import { latin1 } from './ascii.js';
import type { KeyAccess, KeySpec, KeyUse, Keyword } from './key-spec.js';
import type { Command } from './table.js';

export type Word = string | Uint8Array;

export interface FoundKey<W extends Word = Word> {
  readonly key: W;
  /** Index into the arguments. */
  readonly place: number;
  /** With the flags that apply to this request. */
  readonly spec: KeySpec;
}

/** Argument indexes from `start` up to but excluding `end`. */
type Span = readonly [start: number, end: number];

const EMPTY: Span = [0, 0];
const COUNT_DIGITS_MAX = 10;

export function* eachKey<W extends Word>(command: Command, args: readonly W[]): Generator<FoundKey<W>, void> {
  for (const declared of command.keys) {
    const spec = withActualFlags(command, declared, args);
    const [start, end] = spanOf(command, spec, args);
    for (let place = start; place < end; place += spec.step) yield { key: args.at(place) as W, place, spec };
  }
}

/** The key that a frame's hash and a redirect's slot come from. */
export function firstKey<W extends Word>(command: Command, args: readonly W[]): W | undefined {
  for (const spec of command.keys) {
    const [start, end] = spanOf(command, spec, args);
    if (start < end) return args[start];
  }
  return undefined;
}

/** The index of the argument at `spec.first`. */
export function startOf(command: Command, spec: KeySpec): number {
  return spec.first - (command.container === undefined ? 1 : 2);
}

export function spanOf(command: Command, spec: KeySpec, args: readonly Word[]): Span {
  const start = startOf(command, spec);
  if (spec.counted) return countedSpan(spec, args, start);
  return spec.keyword === undefined ? rangeFrom(spec, args, start) : spanAfter(spec.keyword, spec, args, start);
}

function rangeFrom({ last, limit = 1 }: KeySpec, args: readonly Word[], start: number): Span {
  const end = start + last + 1 + (last < 0 ? Math.floor((args.length - start) / limit) : 0);
  return end > args.length ? EMPTY : [start, end];
}

function countedSpan({ step }: KeySpec, args: readonly Word[], at: number): Span {
  const numkeys = args[at] ?? '';
  if (numkeys.length > COUNT_DIGITS_MAX || !/^[1-9]\d*$/.test(latin1(numkeys))) return EMPTY;
  const end = at + 1 + Number(latin1(numkeys)) * step;
  return end > args.length ? EMPTY : [at + 1, end];
}

function spanAfter(keyword: Keyword, spec: KeySpec, args: readonly Word[], start: number): Span {
  const { word, alternative = word, options } = keyword;
  let span = EMPTY;
  for (let at = start; at < args.length; at++) {
    if (isWord(args[at], word) || isWord(args[at], alternative)) {
      span = rangeFrom(spec, args, at + 1);
      if (spec.last < 0) break;
      at += spec.last + 1;
    } else {
      at += options.find(([option]) => isWord(args[at], option))?.[1] ?? 0;
    }
  }
  return span;
}

function withActualFlags(command: Command, spec: KeySpec, args: readonly Word[]): KeySpec {
  if (!spec.uses.includes('variable_flags')) return spec;
  const [access, ...uses] = VARIABLE[command.name]?.(args) ?? [spec.access, ...spec.uses];
  return { ...spec, access, uses };
}

/** A longer SET is not searched for GET, but assumed to have it. */
const SET_ARGS_MAX = 64;

type Flags = readonly [KeyAccess, ...KeyUse[]];

/** Commands whose key flags depend on their arguments. */
const VARIABLE: Readonly<Record<string, (args: readonly Word[]) => Flags>> = {
  set: (args) =>
    args.length > SET_ARGS_MAX || args.some((word, i) => i >= 2 && isWord(word, 'get'))
      ? ['RW', 'access', 'update']
      : [args.slice(2).some(isCondition) ? 'RW' : 'OW', 'update'],
  delex: (args) => [isCondition(args[1]) ? 'RW' : 'RM', 'delete'],
  bitfield: (args) => (onlyReads(args) ? ['RO', 'access'] : ['RW', 'access', 'update']),
};

function isCondition(word: Word | undefined): boolean {
  return ['ifeq', 'ifne', 'ifdeq', 'ifdne'].some((condition) => isWord(word, condition));
}

/** Whether a BITFIELD has only GET operations. A malformed request counts as a write. */
function onlyReads(args: readonly Word[]): boolean {
  let i = 1;
  while (i < args.length) {
    const left = args.length - i - 1;
    if (isWord(args[i], 'get') && left >= 2) i += 3;
    else if (isWord(args[i], 'overflow') && left >= 1) i += 2;
    else return false;
  }
  return true;
}

export function isWord(word: Word | undefined, lower: string): boolean {
  return word !== undefined && word.length === lower.length && latin1(word).toLowerCase() === lower;
}
