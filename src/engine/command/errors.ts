/** Error replies. Every one is counted against the command that gave it. */
import { isJournaling, journal } from "../unit/records";
import { MC_OUT_OF_MEMORY, OUT_OF_MEMORY, SYNTAX, WRONG_TYPE } from "../generated/texts";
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

/** A script is rolled back for this. Otherwise a write of the log is lost, or a unit's read has another result here. */
export function noteNoMemory(): void {
  const s = state();
  if (isJournaling()) journal().isFull = true;
  if (frameVersion() == 0 || (isJournaling() && !s.dropsJournal)) return;
  if (s.unitPages != 0 || isWriteCommand(command)) s.logFailures++;
}

export function outOfMemory(): void {
  noteNoMemory();
  // A split request does not count as rejected: its other parts may have run.
  if (connection != 0 && load<u8>(frame, FRAME_JOIN) == JOIN_NONE) countRefusal(command);
  if (protocol < PROTOCOL_MEMCACHED) {
    error(OUT_OF_MEMORY);
    return;
  }
  countError(command, MC_OUT_OF_MEMORY);
  if (protocol == PROTOCOL_MEMCACHED) text(MC_OUT_OF_MEMORY);
  else binaryOutOfMemory();
}

/** `_fail`: replaces a large request that could not be loaded for lack of memory. */
export function notLoaded(): void {
  attributeTo(load<u32>(frame, FRAME_JOIN) >>> FRAME_SPELLING_SHIFT);
  countCall(command);
  outOfMemory();
}
