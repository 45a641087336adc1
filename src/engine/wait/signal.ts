/** Tells the acceptor that a key has changed for which clients may be waiting. A needless signal does no harm. */
import { argData, argLength, command } from "../command/context";
import { XREADGROUP } from "../generated/commands";
import { hashOf } from "../index/hash";
import { TYPE_STREAM, TYPE_STRING, typeOf } from "../keyspace/item";
import { WAITS } from "../layout/memory";
import { FILTER_BITS, NOTE_ALL_READY, NOTE_READY, SIGNALLED_HASH, WAIT_FILTER, WAITED_KEYS } from "../layout/wait";
import { emitNote } from "../notify";

@inline
export function hasWaitedKeys(): bool {
  return load<u32>(WAITS + WAITED_KEYS) != 0;
}

@inline
export function mayBeWaited(hash: u64): bool {
  const bit = <u32>hash & ((1 << FILTER_BITS) - 1);
  return ((<u32>load<u8>(WAITS + WAIT_FILTER + (bit >> 3)) >> (bit & 7)) & 1) != 0;
}

function signalHash(hash: u64): void {
  if (!mayBeWaited(hash)) return;
  store<u64>(WAITS + SIGNALLED_HASH, hash);
  emitNote(NOTE_READY, 0, WAITS + SIGNALLED_HASH, 8, 0);
}

/** For a change of an existing value. Call it on the shard of the argument `key`. `linkItem` signals new values. */
@inline
export function signalKey(key: usize): void {
  if (hasWaitedKeys()) signalHash(hashOf(argData(key), argLength(key)));
}

/** A reader of a consumer group gets an error when its stream is gone. */
export function signalRemoval(item: usize, hash: u64): void {
  if (typeOf(item) == TYPE_STREAM) signalHash(hash);
}

/** `old` is the item that `fresh` replaces, or 0. */
export function signalStore(old: usize, fresh: usize, hash: u64): void {
  // A long XREADGROUP stores a new version even if it finds nothing. It would wake itself forever.
  if (command == XREADGROUP) return;
  if (typeOf(fresh) != TYPE_STRING) signalHash(hash);
  else if (old != 0) signalRemoval(old, hash);
}

/** For a change of whole databases. */
export function signalAll(): void {
  if (hasWaitedKeys()) emitNote(NOTE_ALL_READY, 0, 0, 0, 0);
}
