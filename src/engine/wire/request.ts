/**
 * Builds the frame of the current request. It starts in the staging area or the build buffer, and moves to the
 * acceptor's heap if it spans reads or is too large for a batch. Long arguments go into chains of chunks, so that they
 * are never moved twice and a client gets memory only for bytes it has actually sent.
 */
import { copyLong, moveBytes } from "../base/bytes";
import {
  ARG_EXTERNAL, FRAME_ARGC, FRAME_COMMAND, FRAME_EXTERNALS, FRAME_HASH, FRAME_HEADER, FRAME_JOIN, FRAME_SIZE,
  FRAME_SPELLING_SHIFT,
} from "../layout/batch";
import { CHUNK_CAPACITY, CHUNK_HEADER, CHUNK_NEXT, CHUNK_USED } from "../layout/chunk";
import {
  CONN_BYTES_LEFT, CONN_CHUNK, CONN_EXTERNALS, CONN_FLAGS, CONN_FRAME, CONN_FRAME_CAPACITY, CONN_FRAME_USED, CONN_HELD,
  CONN_SPELLING,
} from "../layout/connection";
import { allocateWork, extend, free, sizeOf } from "../memory/heap";
import { buildAt, FRAME_MAX, framer } from "./staging";

const CHUNK_MAX: u32 = 256 * 1024;
const CHUNK_MIN: u32 = 8 * 1024;
/** `claimExternal` leaves so many bytes to the framer, which ends the argument: CR LF, if any, and one before. */
const UNCLAIMED: u32 = 3;

/** The builder's state, shared by all framers: the frame, the next byte to write, and whether it is a heap block. */
export let frameAt: usize = 0;
export let writeAt: usize = 0;
let inHeap: bool = false;
let capacity: u32 = 0;

@inline
export function beginRequest(): void {
  frameAt = buildAt();
  writeAt = frameAt + FRAME_HEADER;
  inHeap = false;
}

/** Resumes a request that began in an earlier read. */
export function resumeRequest(connection: usize): void {
  frameAt = load<u32>(connection, CONN_FRAME);
  writeAt = frameAt + load<u32>(connection, CONN_FRAME_USED);
  capacity = load<u32>(connection, CONN_FRAME_CAPACITY);
  inHeap = true;
}

/** Keeps the request for the next read; false when there is no memory for it. */
export function keepRequest(connection: usize): bool {
  if (!moveToHeap(connection, 0)) return false;
  store<u32>(connection, frameAt, CONN_FRAME);
  store<u32>(connection, <u32>(writeAt - frameAt), CONN_FRAME_USED);
  store<u32>(connection, capacity, CONN_FRAME_CAPACITY);
  return true;
}

export function requestKept(connection: usize): bool {
  return load<u32>(connection, CONN_FRAME) != 0;
}

/** Ensures that the frame is in a heap block with `more` bytes free. */
export function moveToHeap(connection: usize, more: u32): bool {
  const used = <u32>(writeAt - frameAt);
  if (inHeap && used + more <= capacity) return true;
  const size = max<u32>(inHeap ? capacity * 2 : 512, used + more + 64);
  if (inHeap && size > 32768 && extend(frameAt, size)) {
    const grown = sizeOf(frameAt);
    if (!hold(connection, grown - capacity)) return false;
    capacity = grown;
    return true;
  }
  const block = allocateWork(size);
  if (block == 0) return false;
  moveBytes(block, frameAt, used);
  const before = inHeap ? capacity : 0;
  if (inHeap) free(frameAt);
  frameAt = block;
  writeAt = block + used;
  capacity = sizeOf(block);
  inHeap = true;
  store<u32>(connection, frameAt, CONN_FRAME);
  return hold(connection, capacity - before);
}

function hold(connection: usize, bytes: u32): bool {
  const held = load<u32>(connection, CONN_HELD) + bytes;
  store<u32>(connection, held, CONN_HELD);
  return held <= framer().maxHeld;
}

/** Ensures space at `writeAt` for an argument of `length` bytes. */
@inline
export function reserveArgument(connection: usize, length: u32): bool {
  if (!inHeap && writeAt + length + 16 <= frameAt + FRAME_MAX) return true;
  return moveToHeap(connection, length + 16);
}

/** An argument of up to `length` bytes needs no `reserveArgument` if it begins below this address. */
@inline
export function reservedUntil(length: u32): usize {
  return inHeap ? 0 : frameAt + FRAME_MAX - 16 - length;
}

/** Starts an external argument; `appendExternal` adds its bytes. `arrived` is the size of the unframed input. */
export function beginExternal(connection: usize, length: u32, arrived: u32): bool {
  if (!reserveArgument(connection, 8)) return false;
  store<u32>(writeAt, length | ARG_EXTERNAL);
  const chunk = newChunk(connection, length, arrived);
  if (chunk == 0) return false;
  store<u32>(writeAt, <u32>chunk, 4);
  writeAt += 8;
  store<u32>(connection, <u32>chunk, CONN_CHUNK);
  store<u16>(connection, load<u16>(connection, CONN_FLAGS) | CONN_EXTERNALS, CONN_FLAGS);
  return true;
}

/** A chunk for the `arrived` bytes, and perhaps more of the `left` that are outstanding. Returns 0 at a limit. */
function newChunk(connection: usize, left: u32, arrived: u32): usize {
  // Chunks grow with the request, so that clients that have only begun one take little memory.
  const most = max(min(load<u32>(connection, CONN_HELD), CHUNK_MAX / 2) * 2, CHUNK_MIN);
  const size = min<u32>(left, max(most - CHUNK_HEADER, arrived)) + CHUNK_HEADER;
  const chunk = allocateWork(size);
  if (chunk == 0) return 0;
  if (!hold(connection, sizeOf(chunk))) {
    free(chunk);
    return 0;
  }
  memory.fill(chunk, 0, CHUNK_HEADER);
  store<u32>(chunk, size - CHUNK_HEADER, CHUNK_CAPACITY);
  return chunk;
}

/** The open argument's last chunk, or a new one if that is full. Returns 0 at a limit. */
function chunkWithSpace(connection: usize, left: u32, arrived: u32): usize {
  const last: usize = load<u32>(connection, CONN_CHUNK);
  if (spaceIn(last) != 0) return last;
  const chunk = newChunk(connection, left, arrived);
  if (chunk == 0) return 0;
  store<u32>(last, <u32>chunk, CHUNK_NEXT);
  store<u32>(connection, <u32>chunk, CONN_CHUNK);
  return chunk;
}

@inline
function spaceIn(chunk: usize): u32 {
  return load<u32>(chunk, CHUNK_CAPACITY) - load<u32>(chunk, CHUNK_USED);
}

/** Counts `bytes` more as used, and returns their address. */
@inline
function use(chunk: usize, bytes: u32): usize {
  const used = load<u32>(chunk, CHUNK_USED);
  store<u32>(chunk, used + bytes, CHUNK_USED);
  return chunk + CHUNK_HEADER + used;
}

/** Appends to the open external argument. `left` is the number of bytes outstanding, including these. */
export function appendExternal(connection: usize, from: usize, bytes: u32, left: u32): bool {
  while (bytes != 0) {
    const chunk = chunkWithSpace(connection, left, bytes);
    if (chunk == 0) return false;
    const part = min(bytes, spaceIn(chunk));
    copyLong(use(chunk, part), from, part);
    from += part;
    bytes -= part;
    left -= part;
  }
  return true;
}

/** The address for the next bytes of the open external argument, or 0 if the framer must go on. */
export function reserveExternal(connection: usize, expected: u32): usize {
  const left = load<u32>(connection, CONN_BYTES_LEFT);
  if (!isExternalOpen(connection) || left <= UNCLAIMED) return 0;
  const chunk = chunkWithSpace(connection, left, expected);
  return chunk == 0 ? 0 : use(chunk, 0);
}

/** How many bytes fit at the address from `reserveExternal`. None of them can belong to a later argument. */
export function reservedBytes(connection: usize): u32 {
  return min(spaceIn(load<u32>(connection, CONN_CHUNK)), load<u32>(connection, CONN_BYTES_LEFT));
}

/**
 * Extends the open external argument by up to `arrived` bytes, which the host then copies to the returned address. It
 * sees their number by how CONN_BYTES_LEFT has fallen. Returns 0 if the framer must go on: the argument is nearly
 * complete, or has hit a limit.
 */
export function claimExternal(connection: usize, arrived: u32): usize {
  if (reserveExternal(connection, arrived) == 0) return 0;
  const left = load<u32>(connection, CONN_BYTES_LEFT);
  const chunk: usize = load<u32>(connection, CONN_CHUNK);
  const part = min(min(arrived, left - UNCLAIMED), spaceIn(chunk));
  store<u32>(connection, left - part, CONN_BYTES_LEFT);
  return use(chunk, part);
}

@inline
export function isExternalOpen(connection: usize): bool {
  return load<u32>(connection, CONN_CHUNK) != 0;
}

@inline
export function closeExternal(connection: usize): void {
  store<u32>(connection, 0, CONN_CHUNK);
}

@inline
export function writeArgument(from: usize, length: u32): void {
  store<u32>(writeAt, length);
  copyLong(writeAt + 4, from, length);
  writeAt += 4 + ((length + 3) & ~3);
}

export function moveWrite(to: usize): void {
  writeAt = to;
}

/** Pads the frame and fills its header in; returns its size. */
@inline
export function sealFrame(command: u32, args: u32): u32 {
  const size = (<u32>(writeAt - frameAt) + 7) & ~7;
  writeAt = frameAt + size;
  store<u32>(frameAt, size, FRAME_SIZE);
  store<u32>(frameAt, command, FRAME_COMMAND);
  store<u32>(frameAt, args, FRAME_ARGC);
  store<u32>(frameAt, <u32>load<u16>(framer().connection, CONN_SPELLING) << FRAME_SPELLING_SHIFT, FRAME_JOIN);
  store<u64>(frameAt, 0, FRAME_HASH);
  return size;
}

/** Flags a sealed frame with external arguments, so that `releaseRequest` need not scan other frames. */
@inline
export function markExternals(connection: usize): void {
  if (!isWhole(connection)) store<u32>(frameAt, load<u32>(frameAt, FRAME_JOIN) | FRAME_EXTERNALS, FRAME_JOIN);
}

/** Whether the sealed frame fits into a batch as it is. */
@inline
export function fitsBatch(connection: usize, size: u32): bool {
  return size <= FRAME_MAX && isWhole(connection);
}

/** Whether the request has no external arguments. */
@inline
export function isWhole(connection: usize): bool {
  return (<u32>load<u16>(connection, CONN_FLAGS) & CONN_EXTERNALS) == 0;
}

/** Moves a small frame from the heap back to where frames are built. */
export function takeOutOfHeap(connection: usize, size: u32): void {
  const to = buildAt();
  moveBytes(to, frameAt, size);
  dropFrame(connection);
  frameAt = to;
}

/** Frees the frame's heap block. */
export function dropFrame(connection: usize): void {
  forgetKept(connection);
  free(frameAt);
  inHeap = false;
}

export function isInHeap(): bool {
  return inHeap;
}

/** Detaches the frame from the connection, after it was handed over or freed. */
export function forgetKept(connection: usize): void {
  store<u32>(connection, 0, CONN_FRAME);
  store<u32>(connection, 0, CONN_CHUNK);
  store<u32>(connection, 0, CONN_HELD);
  store<u16>(connection, load<u16>(connection, CONN_FLAGS) & ~CONN_EXTERNALS, CONN_FLAGS);
}

/** Frees a chain of chunks. */
export function dropChunks(chunk: usize): void {
  while (chunk != 0) {
    const next = load<u32>(chunk, CHUNK_NEXT);
    free(chunk);
    chunk = next;
  }
}
