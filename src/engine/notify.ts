/**
 * Emits notes: key events that the host needs for keyspace notifications, CLIENT TRACKING and WATCH. Without
 * listeners and watched keys, each change costs one test.
 */
import { isHidden } from "./bins/table";
import { argData, argLength, connection, database, firstArg, isQuiet } from "./command/context";
import { typeOfValue } from "./disk/stub";
import { physicalOf, rootOf, USE_LIVE } from "./keyspace/databases";
import { databaseOf, keyLength, keyOf } from "./keyspace/item";
import { NOTE_CLASSES } from "./layout/control";
import { CONTROL, WATCHES } from "./layout/memory";
import { NOTE_ALL_OUTDATED, NOTE_CLASS_SHIFT, NOTE_OVERWRITTEN, NOTE_TYPE_CHANGED } from "./layout/note";
import { DATABASES_MAX } from "./layout/placement";
import { NOTE_TOUCHED, TOUCHED_HASH } from "./layout/watch";
import { touchesWatched, watchedClasses } from "./watch/touch";

/** The host's callback. The key's bytes are valid only during the call. */
@external("env", "note")
export declare function emitNote(event: u32, database: u32, key: usize, keyBytes: u32, connection: u32): void;

@inline
function listenedClasses(): u32 {
  return load<u32>(CONTROL + NOTE_CLASSES);
}

@inline
export function wanted(event: u32): bool {
  return ((listenedClasses() | watchedClasses()) & (event >> NOTE_CLASS_SHIFT)) != 0;
}

@inline
export function hasListeners(event: u32): bool {
  return (listenedClasses() & (event >> NOTE_CLASS_SHIFT)) != 0;
}

/** Emits a note for the current frame's first argument. */
@inline
export function noteKey(event: u32): void {
  if (wanted(event)) noteArgument(event, firstArg);
}

/** Emits a note for the argument `key`. */
export function noteArgument(event: u32, key: usize): void {
  noteBytes(event, database, argData(key), argLength(key));
}

/** Emits a note for a key in a physical database. */
export function noteBytes(event: u32, physical: u32, key: usize, keyBytes: u32): void {
  if (isQuiet) return;
  noteTouch(event, physical, key, keyBytes);
  if (hasListeners(event)) emitNote(event, logicalOf(physical), key, keyBytes, connection);
}

/** The first argument of `noteOverwrite`, for the item that a command is about to replace, or 0. */
@inline
export function replacedType(item: usize): u32 {
  return item != 0 && hasListeners(NOTE_OVERWRITTEN | NOTE_TYPE_CHANGED) ? typeOfValue(item) : 0;
}

/** Call when the argument `key` has got a value of `type` that does not derive from its old one. */
@inline
export function noteOverwrite(oldType: u32, type: u32, key: usize, physical: u32 = database): void {
  if (oldType != 0) emitOverwrite(oldType != type, key, physical);
}

function emitOverwrite(changesType: bool, key: usize, physical: u32): void {
  noteBytes(NOTE_OVERWRITTEN, physical, argData(key), argLength(key));
  if (changesType) noteBytes(NOTE_TYPE_CHANGED, physical, argData(key), argLength(key));
}

/** Like `noteBytes`, for WATCH only. */
@inline
export function noteTouch(event: u32, physical: u32, key: usize, keyBytes: u32): void {
  if (touchesWatched(event, key, keyBytes)) emitNote(NOTE_TOUCHED, logicalOf(physical), WATCHES + TOUCHED_HASH, 8, 0);
}

/** Emits a note for an expired or evicted item, unless its database was flushed or its bin is hidden. */
@inline
export function noteItem(event: u32, item: usize): void {
  if (hasListeners(event)) emitItemNote(event, item);
}

function emitItemNote(event: u32, item: usize): void {
  if (isVisible(item)) emitNote(event, logicalOf(databaseOf(item)), keyOf(item), keyLength(item), 0);
}

/** Makes tracking clients drop all keys. */
export function noteAllOutdated(): void {
  if (hasListeners(NOTE_ALL_OUTDATED)) emitNote(NOTE_ALL_OUTDATED, 0, 0, 0, 0);
}

export function isVisible(item: usize): bool {
  return rootOf(databaseOf(item)).use == USE_LIVE && !isHidden(logicalOf(databaseOf(item)), item);
}

export function logicalOf(physical: u32): u32 {
  let logical: u32 = 0;
  while (logical + 1 < DATABASES_MAX && physicalOf(logical) != physical) logical++;
  return logical;
}
