/** Error replies. Every one is counted against the command that gave it. */
import { noteLostWrite } from "../lost-write";
import { isJournaling, journal } from "../unit/records";
import {
  MC_OUT_OF_MEMORY, MC_TOO_SMALL, OUT_OF_MEMORY, SYNTAX, TOO_SMALL, TOO_SMALL_FOR_WRITE, WRONG_TYPE,
} from "../generated/texts";
import { FRAME_JOIN, FRAME_SPELLING_SHIFT, JOIN_NONE, PROTOCOL_MEMCACHED } from "../layout/batch";
import { state } from "../state";
import { countCall, countError, countRefusal } from "../stats";
import { binaryOutOfMemory } from "../type/memcached/binary";
import { text, textNaming } from "../wire/resp";
import { argData, argLength, attributeTo, command, connection, frame, frameVersion, protocol } from "./context";
import { isWriteCommand } from "./logged";

export function error(id: u32): void {
  countError(command, id);
  text(id);
}

/** An error that ends with an argument as the client gave it. */
export function errorNaming(id: u32, arg: usize): void {
  countError(command, id);
  textNaming(id, argData(arg), argLength(arg));
}

export function wrongType(): void {
  error(WRONG_TYPE);
}

export function syntaxError(): void {
  error(SYNTAX);
}

/** A script is rolled back for this. Otherwise a write of the log is lost, or a logged script reads another result here. */
export function noteNoMemory(): void {
  const s = state();
  if (isJournaling()) journal().isFull = true;
  if (frameVersion() == 0 || (isJournaling() && !s.dropsJournal)) return;
  if (isJournaling() || isWriteCommand(command)) noteLostWrite();
}

export function outOfMemory(): void {
  noteNoMemory();
  if (state().refusesData) {
    tooSmall();
    return;
  }
  // A split request does not count as rejected: its other parts may have run.
  if (connection != 0 && load<u8>(frame, FRAME_JOIN) == JOIN_NONE) countRefusal(command);
  if (protocol < PROTOCOL_MEMCACHED) {
    error(OUT_OF_MEMORY);
    return;
  }
  memcachedOutOfMemory(MC_OUT_OF_MEMORY);
}

function memcachedOutOfMemory(id: u32): void {
  countError(command, id);
  if (protocol == PROTOCOL_MEMCACHED) text(id);
  else binaryOutOfMemory();
}

/** The reply of a shard that lacks a write (lost-write.ts). Other replicas may apply what it refuses. */
export function tooSmall(): void {
  if (protocol >= PROTOCOL_MEMCACHED) memcachedOutOfMemory(MC_TOO_SMALL);
  else error(frameVersion() != 0 && isWriteCommand(command) ? TOO_SMALL_FOR_WRITE : TOO_SMALL);
}

/** `_fail`: replaces a large request that could not be loaded for lack of memory. */
export function notLoaded(): void {
  attributeTo(load<u32>(frame, FRAME_JOIN) >>> FRAME_SPELLING_SHIFT);
  countCall(command);
  outOfMemory();
}
