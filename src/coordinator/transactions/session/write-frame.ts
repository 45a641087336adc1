/** Writes a command's frame (engine/layout/batch.ts) into a shard's memory. The engine adds the hash and the index. */
import { latin1Write } from '../../../base/system/bytes.js';
import {
  EXTERNAL_MIN,
  FRAME_ARGC,
  FRAME_COMMAND,
  FRAME_HEADER,
  FRAME_JOIN,
  FRAME_SIZE,
} from '../../../engine/layout/batch.js';
import { DIRECT_IN, PAGES } from '../../../engine/layout/memory.js';
import { copyBytes } from '../../../shards/wasm/copy.js';
import type { Engine, Views } from '../../../shards/wasm/engine.js';
import type { Argument, Steps } from './contract.js';
import { PER_STEP } from './routes.js';

/** The frames of one step have at most about this many bytes. */
export const SHORT_MAX = 32 * 1024;
/** Bytes copied in one step. Their pages may have to be faulted in. */
export const COPY_STEP = 128 * 1024;
/** A call into Node.js copies a longer string faster than a loop over its characters. */
export const LOOPED_MAX = 26;

/** Writes the frame at DIRECT_IN. Returns its end, or 0 if it is too long for one step. */
export function writeShortFrame(
  engine: Engine,
  id: number,
  args: readonly Argument[],
  first: number,
  end: number,
): number {
  let at = DIRECT_IN + FRAME_HEADER;
  for (let i = first; i < end && at !== 0; i++) at = writeArgument(engine, at, args[i] as Argument);
  if (at === 0) return 0;
  const size = (at - DIRECT_IN + 7) & ~7;
  writeHeader(engine, DIRECT_IN, size, id, end - first);
  return DIRECT_IN + size;
}

/** Returns the address of the next argument, or 0 if the frame becomes too long for one step. */
export function writeArgument(engine: Engine, at: number, arg: Argument): number {
  let next = 0;
  if (typeof arg === 'number') next = writeNumber(engine, at, arg);
  else if (typeof arg === 'string' && arg.length <= EXTERNAL_MIN) next = writeText(engine, at, arg);
  return next > DIRECT_IN + SHORT_MAX ? 0 : next;
}

/** A short frame lies in the fixed areas, and a long one in the heap. */
function viewsAt(engine: Engine, at: number): Views {
  return at < PAGES ? engine.low : engine;
}

function writeHeader(engine: Engine, frame: number, size: number, id: number, count: number): void {
  const { unsigned } = viewsAt(engine, frame);
  unsigned[(frame + FRAME_SIZE) >>> 2] = size;
  unsigned[(frame + FRAME_COMMAND) >>> 2] = id;
  unsigned[(frame + FRAME_ARGC) >>> 2] = count;
  unsigned[(frame + FRAME_JOIN) >>> 2] = 0;
}

/** Like `writeNumber`, returns the address of the next argument. */
function writeText(engine: Engine, at: number, text: string): number {
  const { length } = text;
  const views = viewsAt(engine, at);
  views.unsigned[at >>> 2] = length;
  if (length > LOOPED_MAX) copyText(engine, at + 4, text);
  else copyShortText(views, at + 4, text);
  return at + ((length + 7) & ~3);
}

function copyShortText({ words, bytes }: Views, to: number, text: string): void {
  let i = 0;
  for (; i + 4 <= text.length; i += 4) {
    const low = text.charCodeAt(i) | (text.charCodeAt(i + 1) << 8);
    words[(to + i) >>> 2] = low | (text.charCodeAt(i + 2) << 16) | (text.charCodeAt(i + 3) << 24);
  }
  for (; i < text.length; i++) bytes[to + i] = text.charCodeAt(i);
}

function copyText(engine: Engine, to: number, text: string): void {
  if (to < PAGES) latin1Write.call(engine.fixed, text, to, text.length);
  else Buffer.from(engine.memory.buffer, to, text.length).write(text, 'latin1');
}

function writeNumber(engine: Engine, at: number, value: number): number {
  if (value < 0 || (value | 0) !== value) return writeText(engine, at, String(value));
  let length = 1;
  for (let rest = value | 0; rest >= 10; rest = (rest / 10) | 0) length++;
  const { bytes, unsigned } = viewsAt(engine, at);
  unsigned[at >>> 2] = length;
  for (let i = length, rest = value | 0; i > 0; i--, rest = (rest / 10) | 0) bytes[at + 3 + i] = 0x30 + (rest % 10);
  return at + ((length + 7) & ~3);
}

export function lengthOf(arg: Argument): number {
  return typeof arg === 'object' ? arg.reduce((sum, { length }) => sum + length, 0) : String(arg).length;
}

/** Opens a call with a frame of any size. Returns false if out of memory. */
export function* openLongFrame(engine: Engine, id: number, args: readonly Argument[]): Steps<boolean> {
  const size = yield* measureFrame(args);
  const frame = size < 2 ** 31 ? engine.exports.openCall(size) >>> 0 : 0;
  if (frame === 0) return false;
  writeHeader(engine, frame, size, id, args.length);
  let at = frame + FRAME_HEADER;
  let stepStart = at;
  for (const arg of args) {
    const length = lengthOf(arg);
    if (length <= EXTERNAL_MIN) {
      at = writeText(engine, at, typeof arg === 'object' ? Buffer.concat(arg).toString('latin1') : String(arg));
    } else {
      const to = engine.exports.addExternal(at, length) >>> 0;
      if (to === 0) return false;
      yield* copyLong(engine, to, typeof arg === 'object' ? arg : [String(arg)]);
      at += 8;
    }
    if (at - stepStart < SHORT_MAX) continue;
    stepStart = at;
    yield;
  }
  return true;
}

function* measureFrame(args: readonly Argument[]): Steps<number> {
  let size = FRAME_HEADER;
  for (let i = 0; i < args.length; i++) {
    const length = lengthOf(args[i] as Argument);
    size += length > EXTERNAL_MIN ? 8 : (length + 7) & ~3;
    if ((i + 1) % PER_STEP === 0) yield;
  }
  return size + (size % 8);
}

function* copyLong(engine: Engine, to: number, parts: readonly (string | Uint8Array)[]): Steps {
  for (const part of parts) {
    for (let done = 0; done < part.length; done += COPY_STEP) {
      if (typeof part === 'string') copyText(engine, to + done, part.slice(done, done + COPY_STEP));
      else copyBytes(engine.bytes, to + done, part, done, Math.min(COPY_STEP, part.length - done));
      yield;
    }
    to += part.length;
  }
}
