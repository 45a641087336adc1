/** Copies large requests between the acceptor's memory and log entries, in steps. */

import { ARG_EXTERNAL, ARG_LENGTH, FRAME_ARGC, FRAME_HEADER, FRAME_SIZE } from '../../engine/layout/batch.js';
import { CHUNK_HEADER, CHUNK_NEXT, CHUNK_USED } from '../../engine/layout/chunk.js';
import { FrameArguments, isWhole, readFrame } from '../../rings/messages/frames.js';
import { copyBytes } from '../../shards/wasm/copy.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { addLitterIfLimited } from '../../shards/wasm/litter.js';
import type { Steps } from '../scheduling/slices.js';

const STEP_BYTES = 64 * 1024;
const STEP_ARGUMENTS = 2048;
/** An external argument's length and address. */
const EXTERNAL_BYTES = 8;

const padded = (length: number): number => (length + 3) & ~3;

export function* copyInSteps(to: Uint8Array, at: number, from: Uint8Array, start: number, length: number): Steps<void> {
  for (let done = 0; done < length; done += STEP_BYTES) {
    copyBytes(to, at + done, from, start + done, Math.min(STEP_BYTES, length - done));
    yield;
  }
}

/**
 * Returns a new array with `headBytes` zeros, then the arguments of a frame, all inline, then padding to a multiple of
 * 8 bytes. `sized` is told the array's length before the copying starts.
 */
export function* copyArguments(
  engine: Engine,
  frame: number,
  headBytes: number,
  sized?: (bytes: number) => void,
): Steps<Uint8Array> {
  const { bytes, unsigned } = engine;
  const word = (address: number) => unsigned[address >>> 2] as number;
  const externals = isWhole(bytes, frame) ? [] : yield* findExternals(unsigned, frame);
  const end = frame + word(frame + FRAME_SIZE);
  let from = frame + FRAME_HEADER;
  let size = headBytes + end - from;
  for (const arg of externals) size += 4 + padded(word(arg) & ARG_LENGTH) - EXTERNAL_BYTES;
  addLitterIfLimited(size);
  const data = new Uint8Array(Math.ceil(size / 8) * 8);
  sized?.(data.byteLength);
  let to = headBytes;
  for (const arg of externals) {
    yield* copyInSteps(data, to, bytes, from, arg - from);
    to += arg - from;
    new DataView(data.buffer).setUint32(to, word(arg) & ARG_LENGTH, true);
    to += 4;
    for (let chunk = word(arg + 4); chunk !== 0; chunk = word(chunk + CHUNK_NEXT)) {
      yield* copyInSteps(data, to, bytes, chunk + CHUNK_HEADER, word(chunk + CHUNK_USED));
      to += word(chunk + CHUNK_USED);
    }
    to = padded(to);
    from = arg + EXTERNAL_BYTES;
  }
  yield* copyInSteps(data, to, bytes, from, end - from);
  return data;
}

/** The addresses of a frame's external arguments. */
function* findExternals(unsigned: Uint32Array, frame: number): Steps<number[]> {
  const externals: number[] = [];
  let arg = frame + FRAME_HEADER;
  for (let left = unsigned[(frame + FRAME_ARGC) >>> 2] as number; left !== 0; left--) {
    const length = unsigned[arg >>> 2] as number;
    const isExternal = (length & ARG_EXTERNAL) !== 0;
    if (isExternal) externals.push(arg);
    arg += isExternal ? EXTERNAL_BYTES : 4 + padded(length);
    if (left % STEP_ARGUMENTS === 0) yield;
  }
  return externals;
}

const SHORT_MAX = 8192;

/** Whether the frame is copied to the log in one step. A later request may overtake a larger one. */
export function isShortFrame({ bytes, unsigned }: Engine, frame: number): boolean {
  return (unsigned[(frame + FRAME_SIZE) >> 2] as number) <= SHORT_MAX && isWhole(bytes, frame);
}

/** The most that `readAtOnce` copies. */
const [AT_ONCE_BYTES, AT_ONCE_ARGUMENTS] = [128 * 1024, 1024];

/** The frame's arguments. Undefined if copying them needs steps. */
export function readAtOnce(engine: Engine, frame: number): readonly Uint8Array[] | undefined {
  const bytes = engine.bytesOfFrame(frame);
  if (isShortFrame(engine, frame)) return readFrame(bytes, frame).args;
  const cursor = new FrameArguments(bytes, frame);
  if (cursor.left > AT_ONCE_ARGUMENTS) return undefined;
  let size = 0;
  for (; cursor.left !== 0; cursor.skip()) size += engine.wordAt(cursor.at) & ARG_LENGTH;
  return size <= AT_ONCE_BYTES ? readFrame(bytes, frame).args : undefined;
}
