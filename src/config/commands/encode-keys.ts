/** Encodes a command's key specifications for the engine (engine/layout/command.ts). */
import {
  COMMAND_ACCESS_LEADING,
  COMMAND_ACCESS_RUN,
  COMMAND_FIRST,
  COMMAND_KEYS,
  COMMAND_KEYWORDS,
  COMMAND_LAST,
  COMMAND_LEADING,
  COMMAND_LIMIT,
  COMMAND_STEP,
  COMMAND_WORDS,
  COMMAND_WRITTEN,
  KEYS_AFTER_KEYWORD,
  KEYS_COUNTED,
  KEYS_FIXED,
  KEYS_ONE,
  KEYWORD_LETTERS,
  KEYWORD_OPERANDS,
  KEYWORD_SIZE,
  WRITTEN_LEADING,
  WRITTEN_RUN,
} from '../../engine/layout/command.js';
import { asciiBytes } from './ascii.js';
import { startOf } from './find-keys.js';
import { isMovable, type KeySpec, type Keyword, keyAccess, wordsOf } from './key-spec.js';
import type { Command } from './table.js';

/** Fills in the key fields of `entry`. Throws if the engine could not find such keys. */
export function encodeKeys(command: Command, entry: Uint8Array): void {
  const { keys, flags, name } = command;
  const [run, leading] = [keys.at(-1), keys.at(-2)];
  if (run === undefined) return;
  if (keys.length > 2 || (leading !== undefined && (leading.last !== 0 || isMovable(leading))))
    throw new Error(`the keys of '${name}' are not a leading key and a run`);
  const isWritten = (spec: KeySpec | undefined): boolean => flags.has('write') && (spec?.access ?? 'RO') !== 'RO';
  entry[COMMAND_KEYS] = searchOf(command, run);
  entry[COMMAND_WRITTEN] = (isWritten(leading) ? WRITTEN_LEADING : 0) | (isWritten(run) ? WRITTEN_RUN : 0);
  entry[COMMAND_LEADING] = leading === undefined ? 0 : startOf(command, leading) + 1;
  entry[COMMAND_ACCESS_LEADING] = keyAccess(leading?.uses ?? []);
  entry[COMMAND_ACCESS_RUN] = keyAccess(run.uses);
  entry[COMMAND_FIRST] = startOf(command, run) + 1;
  entry[COMMAND_LAST] = run.last;
  entry[COMMAND_STEP] = run.step;
  entry[COMMAND_LIMIT] = run.limit ?? 1;
  if (run.keyword === undefined) return;
  const keywords = wordsOf(run.keyword).map((word) => [word, run.last + 1] as const);
  entry[COMMAND_KEYWORDS] = keywords.length;
  encodeWords([...keywords, ...run.keyword.options], entry);
}

function searchOf(command: Command, run: KeySpec): number {
  if (run.counted) return KEYS_COUNTED;
  if (run.keyword !== undefined) return KEYS_AFTER_KEYWORD;
  return startOf(command, run) === 0 && run.last === 0 ? KEYS_ONE : KEYS_FIXED;
}

function encodeWords(words: Keyword['options'], entry: Uint8Array): void {
  for (const [i, [word, operands]] of words.entries()) {
    const at = COMMAND_WORDS + i * KEYWORD_SIZE;
    if (at >= entry.length || word.length > KEYWORD_SIZE - KEYWORD_LETTERS || !/^[a-z]+$/.test(word))
      throw new Error(`the keyword '${word}' does not fit the command table`);
    entry[at] = word.length;
    entry[at + KEYWORD_OPERANDS] = operands;
    entry.set(asciiBytes(word), at + KEYWORD_LETTERS);
  }
}
