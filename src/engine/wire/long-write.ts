/**
 * Stages a write of one key whose value was too long for the frame, such as a cached page. In a batch it is copied twice
 * more than a request that the shard fetches, but needs no exchange, job and log entry of its own, which cost more.
 */
import { copyBytes, copyLong } from "../base/bytes";
import { argLength, isExternal, nextArg } from "../command/context";
import { FRAME_ARGC, FRAME_EXTERNALS, FRAME_HEADER, FRAME_INDEX, FRAME_JOIN, FRAME_SIZE } from "../layout/batch";
import { CHUNK_HEADER, CHUNK_NEXT, CHUNK_USED } from "../layout/chunk";
import { COMMAND_WRITE } from "../layout/command";
import { releaseRequest } from "./connections";
import { frameKeyCount } from "./keys";
import { framer, nextFrameIn, stage } from "./staging";

/** A staging area that is not full has room for this. */
const SIZE_MAX: u32 = 128 * 1024;
const ARGUMENTS_MAX: u32 = 32;

/** Stages a frame from the heap and frees it, or returns false. `flags` are its command's (COMMAND_...). */
export function stageLongWrite(shard: u32, frame: usize, flags: u32): bool {
  const count = load<u32>(frame, FRAME_ARGC);
  if ((flags & COMMAND_WRITE) == 0 || count > ARGUMENTS_MAX || frameKeyCount(frame) != 1) return false;
  let size = FRAME_HEADER;
  for (let i: u32 = 0, arg = frame + FRAME_HEADER; i < count; i++, arg = nextArg(arg)) {
    size += (argLength(arg) + 7) & ~3;
    if (size > SIZE_MAX) return false;
  }
  size = (size + 7) & ~7;
  const staged = nextFrameIn(shard);
  copyBytes(staged, frame, FRAME_HEADER);
  store<u32>(staged, size, FRAME_SIZE);
  store<u16>(staged, framer().index++, FRAME_INDEX);
  store<u32>(staged, load<u32>(frame, FRAME_JOIN) & ~FRAME_EXTERNALS, FRAME_JOIN);
  let to = staged + FRAME_HEADER;
  for (let i: u32 = 0, arg = frame + FRAME_HEADER; i < count; i++, arg = nextArg(arg), to = nextArg(to)) {
    store<u32>(to, argLength(arg));
    if (isExternal(arg)) copyChunks(to + 4, load<u32>(arg, 4));
    else copyLong(to + 4, arg + 4, argLength(arg));
  }
  releaseRequest(frame);
  stage(shard, staged, size, flags);
  return true;
}

function copyChunks(to: usize, chunk: usize): void {
  for (; chunk != 0; chunk = load<u32>(chunk, CHUNK_NEXT)) {
    copyLong(to, chunk + CHUNK_HEADER, load<u32>(chunk, CHUNK_USED));
    to += load<u32>(chunk, CHUNK_USED);
  }
}
