/** Encodes and decodes the records of an entry of units (format: messages/unit-records.ts). */

import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { rememberLast } from '../../../base/remember-last.js';
import { asBuffer, latin1Write } from '../../../base/system/bytes.js';
import { ENTRY_HEADER, ENTRY_KIND, LOG_UNITS } from '../../../rings/messages/log-entry.js';
import {
  type BODY,
  type FAILED,
  FIELDS,
  type FRAMES,
  type FUNCTION,
  type GUARD,
  PADDING,
  type REFUSED,
  type RESULT,
  type ROOM,
  type SCRIPT,
  SETTINGS,
  type UNIT,
} from '../../../rings/messages/unit-records.js';
import { textAt } from '../runner/convert/text.js';
import type { ScriptRun } from '../runner/run.js';
import type { ScriptTask } from '../scripts/task.js';
import type { RunOptions } from './dry-runs/recorder.js';
import type { Subscribers } from './leader/subscribers.js';

/**
 * In a RESULT, this stands for a SHA-1 that an earlier one of the entry has: nodes need it only once, to cache the script.
 * In a SCRIPT of a proposal for the leader, it stands for that of the previous SCRIPT.
 */
export const NAMED_BEFORE = '=';

/** The guard of a UNIT record that runs without watches. */
export const NO_GUARD = '';

/** Strings have one byte per character. */
export type UnitRecord =
  | readonly [tag: typeof BODY, sha: string, source: string]
  | readonly [tag: typeof SETTINGS, json: string]
  | readonly [tag: typeof FRAMES, database: number, protocol: number, frames: Uint8Array]
  | readonly [tag: typeof ROOM, bytes: number]
  | ScriptRecord
  | ResultRecord
  | readonly [tag: typeof FAILED | typeof REFUSED, error: string]
  | readonly [tag: typeof UNIT, number: number, guard: string]
  | readonly [tag: typeof GUARD, number: number, guard: string, deadline: string, keys: readonly string[]];

export type ScriptRecord = readonly [
  tag: typeof SCRIPT | typeof FUNCTION,
  database: number,
  protocol: number,
  flags: number,
  seed: number,
  name: string,
  keys: readonly string[],
  args: readonly string[],
];

export type ResultRecord = readonly [
  tag: typeof RESULT,
  sha: string,
  segments: Uint8Array,
  reply: string,
  details: readonly string[],
  micros: number,
];

/**
 * The JSON of a SETTINGS record. A record that no script follows may have only `stringMax` (messages/string-max.ts).
 */
export type Settings = Pick<ScriptRun & ScriptTask, 'user' | 'conditions' | 'limits'> & {
  readonly stringMax?: number;
  /** The rest is only in proposals for the leader. */
  readonly isMonitored?: boolean;
  readonly options?: RunOptions;
  readonly subscribers?: Subscribers | undefined;
  /** The reply to INFO EVERYTHING on the client's node (leader/client-info.ts). */
  readonly info?: string | undefined;
};

export const toJson = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('latin1');
export const fromJson = <T>(text: string): T => JSON.parse(Buffer.from(text, 'latin1').toString());

/** The SETTINGS of an entry without scripts to run. */
export const stringMaxRecord = rememberLast((stringMax: number): UnitRecord => [SETTINGS, toJson({ stringMax })]);

const stringMaxOf = rememberLast((json: string) => fromJson<Settings>(json).stringMax ?? 0);

/** The entry's limit on strings, or 0 if it has none. */
export function stringMaxIn(records: readonly UnitRecord[]): number {
  const settings = records.find((record) => record[0] === SETTINGS);
  return settings === undefined ? 0 : stringMaxOf(settings[1]);
}

type Field = UnitRecord[number];

/** Coding yields after this many bytes, or after a piece of a long field. */
const STEP_BYTES = 4096;
const PIECE_BYTES = 128 * 1024;
/** An entry of up to this size is coded in one step. */
const SHORT_ENTRY = 16 * 1024;
/** A list of up to this many texts, each of at most STEP_BYTES, is read without the cost of a generator. */
const SHORT_FIELDS = 32;
/** Up to this length, a loop over the characters is faster than a call into Node.js. */
const LOOPED_MAX = 32;

const padded = (bytes: number, unit: number): number => (bytes + unit - 1) & -unit;

/** At least the encoded size. */
export function boundOf(fields: readonly Field[]): number {
  let bytes = 0;
  for (const field of fields) {
    if (typeof field === 'number') bytes += 4;
    else if (typeof field === 'string') bytes += 8 + field.length;
    else bytes += 8 + (Array.isArray(field) ? boundOf(field) : field.length);
  }
  return bytes;
}

class Cursor {
  readonly data: Buffer;
  readonly #view: DataView;
  /** `data.buffer` and `data.byteOffset`, cached because their getters are slow. */
  readonly #buffer: ArrayBufferLike;
  readonly #offset: number;
  at = ENTRY_HEADER;
  #stepEnd = SHORT_ENTRY;

  constructor(data: Buffer) {
    this.data = data;
    this.#buffer = data.buffer;
    this.#offset = data.byteOffset;
    this.#view = new DataView(this.#buffer, this.#offset, data.length);
  }

  endsStep(): boolean {
    if (this.at < this.#stepEnd) return false;
    this.#stepEnd = this.at + STEP_BYTES;
    return true;
  }

  /** Passes the content of a text or of bytes, and returns its offset. */
  pass(length: number, isText: boolean): number {
    const start = isText ? this.at : padded(this.at, 8);
    this.at = start + padded(length, 4);
    return start;
  }

  readNumber(): number {
    this.at += 4;
    return this.#view.getUint32(this.at - 4, true);
  }

  writeNumber(value: number): void {
    this.#view.setUint32(this.at, value, true);
    this.at += 4;
  }

  /** Writes fields in one step. */
  writeAll(fields: readonly Field[]): void {
    for (let i = 0; i < fields.length; i++) {
      const field = fields[i] as Field;
      if (typeof field === 'number') this.writeNumber(field);
      else if (typeof field === 'string') this.#writeText(field);
      else {
        this.writeNumber(field.length);
        if (Array.isArray(field)) this.writeAll(field);
        else this.data.set(field as Uint8Array, this.pass(field.length, false));
      }
    }
  }

  #writeText(text: string): void {
    const { data } = this;
    const { length } = text;
    this.writeNumber(length);
    const at = this.pass(length, true);
    if (length > LOOPED_MAX) latin1Write.call(data, text, at, length);
    else for (let i = 0; i < length; i++) data[at + i] = text.charCodeAt(i);
  }

  /** Undefined, with nothing read, unless the list and its texts are short. */
  readFewTexts(): string[] | undefined {
    const start = this.at;
    const count = this.readNumber();
    const texts = new Array<string>(Math.min(count, SHORT_FIELDS));
    let i = 0;
    while (i < texts.length && this.#view.getUint32(this.at, true) <= STEP_BYTES)
      texts[i++] = this.readString(true) as string;
    if (i === count) return texts;
    this.at = start;
    return undefined;
  }

  readString(isText: boolean): string | Uint8Array {
    const length = this.readNumber();
    const start = this.pass(length, isText);
    if (!isText) return new Uint8Array(this.#buffer, this.#offset + start, length);
    return length === 0 ? '' : textAt(this.data, start, length);
  }
}

/** Returns the entry's data in a buffer of its own. `bound` is the sum of `boundOf`. The header is filled in later. */
export function* writeUnits(records: readonly UnitRecord[], bound: number): Steps<Uint8Array> {
  const cursor = new Cursor(Buffer.alloc(padded(ENTRY_HEADER + bound, 8)));
  cursor.data[ENTRY_KIND] = LOG_UNITS;
  for (const record of records) {
    if (bound <= SHORT_ENTRY || isShort(record)) cursor.writeAll(record);
    else yield* writeFields(cursor, record);
    if (cursor.endsStep()) yield;
  }
  return new Uint8Array(cursor.data.buffer, 0, padded(cursor.at, 8));
}

/** Whether the fields are few and small enough to be written in one step. */
function isShort(fields: readonly Field[]): boolean {
  if (fields.length > SHORT_FIELDS) return false;
  for (const field of fields) {
    if (typeof field === 'number') continue;
    if (Array.isArray(field) ? !isShort(field) : field.length > STEP_BYTES) return false;
  }
  return true;
}

function* writeFields(cursor: Cursor, fields: readonly Field[]): Steps<void> {
  for (const field of fields) {
    cursor.writeNumber(typeof field === 'number' ? field : field.length);
    if (typeof field === 'string' || ArrayBuffer.isView(field)) {
      const start = cursor.pass(field.length, typeof field === 'string');
      for (let done = 0; done < field.length; done += PIECE_BYTES) {
        if (done !== 0) yield;
        copyPiece(cursor.data, start, field, done);
      }
    } else if (typeof field !== 'number') {
      yield* writeFields(cursor, field);
    }
    if (cursor.endsStep()) yield;
  }
}

function copyPiece(data: Buffer, at: number, field: string | Uint8Array, from: number): void {
  if (typeof field !== 'string') data.set(field.subarray(from, from + PIECE_BYTES), at + from);
  else data.write(field.slice(from, from + PIECE_BYTES), at + from, 'latin1');
}

/** Frames are views of `entry`. */
export function* readUnits(entry: Uint8Array): Steps<UnitRecord[]> {
  const cursor = new Cursor(asBuffer(entry));
  const records: UnitRecord[] = [];
  while (cursor.at < entry.length) {
    const tag = cursor.readNumber();
    const types = FIELDS[tag];
    if (types === undefined) throw new Error(`the log has a record of kind ${tag}, which this version does not know`);
    const fields = new Array<unknown>(1 + types.length);
    fields[0] = tag;
    for (let i = 0; i < types.length; i++) {
      const type = types[i];
      if (type === 'texts') fields[1 + i] = cursor.readFewTexts() ?? (yield* readTexts(cursor));
      else fields[1 + i] = type === 'u32' ? cursor.readNumber() : cursor.readString(type === 'text');
    }
    if (tag !== PADDING) records.push(fields as unknown as UnitRecord);
    if (cursor.endsStep()) yield;
  }
  return records;
}

function* readTexts(cursor: Cursor): Steps<unknown[]> {
  const texts: unknown[] = [];
  for (let left = cursor.readNumber(); left !== 0; left--) {
    texts.push(cursor.readString(true));
    if (cursor.endsStep()) yield;
  }
  return texts;
}
