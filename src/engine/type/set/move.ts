/**
 * SMOVE. It runs on the destination's shard (cross-shard/remote.ts). The member is added first, because that can be undone if
 * the removal runs out of memory.
 */
import { EMPTY_SPAN, equalSpans, Span } from "../../base/span";
import { argData, argLength, argSpan, firstArg, hash, nextArg, root } from "../../command/context";
import { wrongType } from "../../command/errors";
import { findKey } from "../../command/key";
import { findEntry } from "../../dict/dict";
import { NEVER } from "../../dict/entry";
import { hashOf } from "../../index/hash";
import { TYPE_SET, typeOf } from "../../keyspace/item";
import { find, noteChange, noteChangeOf } from "../../keyspace/keys";
import { NOTE_DEL, NOTE_SADD, NOTE_SREM } from "../../layout/note";
import { onShardOf } from "../../cross-shard/remote";
import { noteKey } from "../../notify";
import { closeWrite, openForWrite, putElement, removeElement, WRITE_EMPTIED, WRITE_FAILED } from "../../value/edit";
import { makeSpaceForElements } from "../../value/store";
import { dictOf } from "../../value/value";
import { failReply } from "../../wire/reply";
import { integer } from "../../wire/resp";

// Results of `inspectSource`.
const NO_KEY: i64 = 0;
const NO_SET: i64 = 1;
const NO_MEMBER: i64 = 2;
const HAS_MEMBER: i64 = 3;

export function smove(): void {
  // As in Redis, it is not refused when memory is full.
  makeSpaceForElements(1);
  const source = onShardOf(firstArg, inspectSource);
  if (source == NO_KEY) {
    integer(0);
    return;
  }
  const destination = nextArg(firstArg);
  const keyHash = hashOf(argData(destination), argLength(destination));
  const item = find(root, argData(destination), argLength(destination), keyHash);
  if (source == NO_SET || (item != 0 && typeOf(item) != TYPE_SET)) wrongType();
  else if (source == NO_MEMBER) integer(0);
  else if (equalSpans(argSpan(firstArg), argSpan(destination)) || moveTo(destination, keyHash)) integer(1);
  else failReply();
}

function member(): Span {
  return argSpan(nextArg(nextArg(firstArg)));
}

function inspectSource(_: usize): i64 {
  const item = findKey();
  if (item == 0) return NO_KEY;
  if (typeOf(item) != TYPE_SET) return NO_SET;
  return findEntry(dictOf(item), member()) == 0 ? NO_MEMBER : HAS_MEMBER;
}

/** Returns false if out of memory. */
function moveTo(destination: usize, keyHash: u64): bool {
  openForWrite(destination, keyHash, TYPE_SET, 1, false);
  const isNew = putElement(member(), EMPTY_SPAN, NEVER);
  if (closeWrite() == WRITE_FAILED) return false;
  if (onShardOf(firstArg, removeFromSource) == 0) {
    // This cannot fail: the addition has copied the shared nodes.
    if (isNew) removeFrom(destination, keyHash);
    return false;
  }
  if (isNew) noteChangeOf(NOTE_SADD, destination);
  return true;
}

/** Returns 0 if out of memory. */
function removeFromSource(key: usize): i64 {
  const outcome = removeFrom(key, hash);
  if (outcome == WRITE_FAILED) return 0;
  noteChange(NOTE_SREM);
  if (outcome == WRITE_EMPTIED) noteKey(NOTE_DEL);
  return 1;
}

function removeFrom(key: usize, keyHash: u64): u32 {
  openForWrite(key, keyHash, TYPE_SET, 1, false);
  removeElement(member());
  return closeWrite();
}
