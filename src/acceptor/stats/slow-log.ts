/** The slow log, or another of COMMANDLOG's logs: the commands that reached a threshold, newest first. */
import { spelledNames } from '../../config/commands/spelling.js';
import { commandById } from '../../config/commands/table.js';
import { ARG_EXTERNAL, ARG_LENGTH, FRAME_ARGC, FRAME_COMMAND, FRAME_HEADER } from '../../engine/layout/batch.js';
import { spellingOf } from '../../rings/messages/frames.js';
import type { SlowNote } from '../../rings/messages/slow.js';
import { toKeep } from '../connection/kept-bytes.js';

/** Redis's limits: arguments per entry, and bytes per argument. */
export const ARGUMENTS_MAX = 32;
const ARGUMENT_MAX = 128;

/** The beginning of an argument of `length` bytes, where the copy of a frame ends. */
interface CutWord {
  readonly start: Uint8Array;
  readonly length: number;
}

type SlowWord = string | Uint8Array | CutWord;

/** A command and its arguments. `missing` counts omitted arguments. */
export interface SlowWords {
  readonly words: readonly SlowWord[];
  readonly missing?: number;
}

export interface SlowEntry {
  readonly id: number;
  /** Unix seconds. */
  readonly at: number;
  /** Microseconds in the slow log, bytes in the others. */
  readonly amount: number;
  /** The command's name and its arguments, shortened. */
  readonly words: readonly (string | Uint8Array)[];
  readonly address: string;
  readonly name: string;
}

export class SlowLog {
  readonly #maxLength: () => number;
  readonly #entries: SlowEntry[] = [];
  #nextId = 0;

  constructor(maxLength: () => number) {
    this.#maxLength = maxLength;
  }

  get length(): number {
    return this.#entries.length;
  }

  add(entry: Omit<SlowEntry, 'id' | 'words'>, words: readonly SlowWord[], more = 0): void {
    this.#entries.unshift({ ...entry, id: this.#nextId++, words: shorten(words, more) });
    this.trim();
  }

  trim(): void {
    this.#entries.length = Math.min(this.#entries.length, this.#maxLength());
  }

  newest(count: number): readonly SlowEntry[] {
    return this.#entries.slice(0, count);
  }

  clear(): void {
    this.#entries.length = 0;
  }
}

/** Decodes the words of a possibly truncated frame. `missing` counts the arguments left out. */
export function wordsOfNote({ frame }: Pick<SlowNote, 'frame'>): Required<SlowWords> {
  const view = new DataView(frame.buffer, frame.byteOffset, frame.byteLength);
  const argc = view.getUint32(FRAME_ARGC, true);
  const command = commandById(view.getUint16(FRAME_COMMAND, true));
  const words: SlowWord[] = command === undefined ? ['?'] : spelledNames(command, { spelling: spellingOf(frame, 0) });
  let at = FRAME_HEADER;
  let read = 0;
  for (; read < argc && read < ARGUMENTS_MAX && at + 4 <= frame.byteLength; read++) {
    const word = view.getUint32(at, true);
    const length = word & ARG_LENGTH;
    if ((word & ARG_EXTERNAL) !== 0) {
      words.push(`... (${length} bytes)`);
      at += 8;
    } else {
      const start = frame.subarray(at + 4, at + 4 + length);
      words.push(start.length < length ? { start, length } : start);
      at += 4 + ((length + 3) & ~3);
    }
  }
  return { words, missing: argc - read };
}

/** As much of a word as is known. */
export function startOf(word: SlowWord): string | Uint8Array {
  return typeof word === 'object' && 'start' in word ? word.start : word;
}

function shorten(words: readonly SlowWord[], missing: number): (string | Uint8Array)[] {
  const total = words.length + missing;
  const kept = words.slice(0, total > ARGUMENTS_MAX ? ARGUMENTS_MAX - 1 : ARGUMENTS_MAX).map(shortenWord);
  if (total > kept.length) kept.push(`... (${total - kept.length} more arguments)`);
  return kept;
}

function shortenWord(word: SlowWord): string | Uint8Array {
  const rest = (kept: number): string => (word.length > kept ? `... (${word.length - kept} more bytes)` : '');
  const start = startOf(word);
  // An entry outlives its request. A slice, also of a string, would keep all of that alive, and a Buffer its pool.
  if (typeof start === 'string') return structuredClone(start.slice(0, ARGUMENT_MAX) + rest(ARGUMENT_MAX));
  const kept = start.subarray(0, ARGUMENT_MAX);
  return toKeep(Buffer.concat([kept, Buffer.from(rest(kept.length))]));
}
