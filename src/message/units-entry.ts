/**
 * The log entry (log-entry.ts, LOG_UNITS) for transactions and scripts. Its payload is a sequence of records, each a
 * u32 tag and fields. Zeros pad it to a multiple of 8 bytes.
 *
 *   text      u32 length | bytes, padded to 4          texts     u32 count | text...
 *   bytes     u32 length | padding to 8 | bytes, a multiple of 8
 *
 *   BODY      text SHA-1 | text source
 *   SETTINGS  text JSON, for the entry's later scripts: their user, conditions and limits
 *   FRAMES    u32 database | u32 protocol | bytes: frames (engine/layout/batch.ts) with inline arguments
 *   SCRIPT    u32 database | u32 protocol | u32 flags | u32 seed | text SHA-1 | texts keys | texts arguments
 *   FUNCTION  the same, with the function's name for the SHA-1
 *   UNIT      u32 number | text guard, or empty: runs the FRAMES, SCRIPT and FUNCTION records since the last UNIT
 *   GUARD     u32 number | text guard | text deadline in Unix milliseconds | texts: keys, each after its database's byte
 *
 * A number lets the origin find the request to reply to.
 */
import { ENTRY_HEADER, ENTRY_KIND, LOG_UNITS } from './log-entry.js';

export const BODY = 1;
export const SETTINGS = 2;
export const FRAMES = 3;
export const SCRIPT = 4;
export const FUNCTION = 5;
export const UNIT = 6;
export const GUARD = 7;

/** Strings have one byte per character. */
export type UnitRecord =
  | readonly [tag: typeof BODY, sha: string, source: string]
  | readonly [tag: typeof SETTINGS, json: string]
  | readonly [tag: typeof FRAMES, database: number, protocol: number, frames: Uint8Array]
  | ScriptRecord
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

type Field = UnitRecord[number];

/** By tag: n for a number, t text, l texts, b bytes. */
const SHAPES: readonly string[] = ['', 'tt', 't', 'nnb', 'nnnntll', 'nnnntll', 'nt', 'nttl'];
/** Coding yields after this many bytes, or after a piece of a long field. */
const STEP_BYTES = 4096;
const PIECE_BYTES = 128 * 1024;
/** Up to this length, a loop over the characters is faster than a call into Node.js. */
const LOOPED_MAX = 32;

const padded = (bytes: number, unit: number): number => (bytes + unit - 1) & -unit;

/** At least the encoded size. */
export function boundOf(fields: readonly Field[]): number {
  let bytes = 0;
  for (const field of fields) {
    if (typeof field === 'number') bytes += 4;
    else bytes += 8 + (typeof field === 'string' || field instanceof Uint8Array ? field.length : boundOf(field));
  }
  return bytes;
}

/** Returns the entry's data, with a buffer of its own. `bound` is the sum of `boundOf`. The header is filled in later. */
export function* writeUnits(records: readonly UnitRecord[], bound: number): Generator<void, Uint8Array, void> {
  const data = Buffer.alloc(padded(ENTRY_HEADER + bound, 8));
  data[ENTRY_KIND] = LOG_UNITS;
  let at = ENTRY_HEADER;
  let stepEnd = at + STEP_BYTES;
  function* write(fields: readonly Field[]): Generator<void, void, void> {
    for (const field of fields) {
      at = data.writeUInt32LE(typeof field === 'number' ? field : field.length, at);
      if (typeof field === 'number') continue;
      if (typeof field !== 'string' && !(field instanceof Uint8Array)) {
        yield* write(field);
        continue;
      }
      if (typeof field !== 'string') at = padded(at, 8);
      for (let done = 0; done < field.length; done += PIECE_BYTES) {
        if (done !== 0) yield;
        copyPiece(data, at, field, done);
      }
      at += padded(field.length, 4);
      if (at < stepEnd) continue;
      stepEnd = at + STEP_BYTES;
      yield;
    }
  }
  for (const record of records) yield* write(record);
  return new Uint8Array(data.buffer, 0, padded(at, 8));
}

function copyPiece(data: Buffer, at: number, field: string | Uint8Array, from: number): void {
  if (typeof field !== 'string') data.set(field.subarray(from, from + PIECE_BYTES), at + from);
  else if (field.length > LOOPED_MAX) data.write(field.slice(from, from + PIECE_BYTES), at + from, 'latin1');
  else for (let i = 0; i < field.length; i++) data[at + i] = field.charCodeAt(i);
}

/** Frames are views of `entry`. */
export function* readUnits(entry: Uint8Array): Generator<void, UnitRecord[], void> {
  const data = Buffer.from(entry.buffer, entry.byteOffset, entry.length);
  const records: UnitRecord[] = [];
  let at = ENTRY_HEADER;
  let stepEnd = at + STEP_BYTES;
  const number = (): number => {
    at += 4;
    return data.readUInt32LE(at - 4);
  };
  const string = (isText: boolean): string | Uint8Array => {
    const length = number();
    const start = isText ? at : padded(at, 8);
    at = start + padded(length, 4);
    return isText ? data.toString('latin1', start, start + length) : entry.subarray(start, start + length);
  };
  const endsStep = (): boolean => {
    if (at < stepEnd) return false;
    stepEnd = at + STEP_BYTES;
    return true;
  };
  while (at < data.length) {
    const tag = number();
    const shape = SHAPES[tag];
    if (shape === undefined) throw new Error(`the log has a record of kind ${tag}, which this version does not know`);
    const fields: unknown[] = [tag];
    for (const kind of shape) {
      if (kind !== 'l') {
        fields.push(kind === 'n' ? number() : string(kind === 't'));
        continue;
      }
      const texts: unknown[] = [];
      for (let left = number(); left !== 0; left--) {
        texts.push(string(true));
        if (endsStep()) yield;
      }
      fields.push(texts);
    }
    if (tag !== 0) records.push(fields as unknown as UnitRecord);
    if (endsStep()) yield;
  }
  return records;
}
