/**
 * A write's sources may grow between its admission and its place in the log. So from feature level 9 on, its frame has
 * the size that it was admitted for, and every replica and replay refuses it beyond that. SORT also holds what its
 * patterns find to this bound, and a JSON write what it inserts.
 */
import { parsedInteger, readSigned } from "../base/decimal";
import { sizeOfCode } from "../base/size-code";
import { onShard, ownerOf } from "../cross-shard/remote";
import { SOURCE_GREW } from "../generated/texts";
import { hashOf } from "../index/hash";
import { findEvenIfExpired } from "../keyspace/keys";
import { FRAME_BOUND } from "../layout/batch";
import { COMMAND_GROWTH } from "../layout/command";
import { GROWTH_PATH } from "../layout/growth-kinds";
import { hasLevel, LEVEL_9 } from "../level";
import { contentSize } from "../value/content-size";
import { expandedWeight, hasExpired } from "../value/value";
import { commandEntry } from "../wire/commands";
import { frameKeyCount } from "../wire/keys";
import { integer } from "../wire/resp";
import { sourcesSize } from "../wire/sources";
import { argData, argLength, command, firstArg, frame, nextArg, now, root } from "./context";
import { error } from "./errors";

@inline
export function hasBound(): bool {
  return load<u8>(frame, FRAME_BOUND) != 0;
}

/** In bytes; Infinity if the current frame has none. */
export function frameBound(): f64 {
  return hasBound() ? sizeOfCode(load<u8>(frame, FRAME_BOUND)) : Infinity;
}

/** Whether the sources of the current command are within its bound. Returns false after an error reply. */
export function checkSources(): bool {
  assert(hasLevel(LEVEL_9));
  if (<u32>load<u8>(commandEntry(command), COMMAND_GROWTH) == GROWTH_PATH || frameKeyCount(frame) < 2) return true;
  // Memory in plain form differs between replicas, but is never less than the content. So it only saves the walk.
  if (sourcesSize(frame, memoryOf) <= frameBound()) return true;
  if (sourcesSize(frame, (key: usize): f64 => contentOf(key, frameBound())) <= frameBound()) return true;
  error(SOURCE_GREW);
  return false;
}

/** `_outgrew key bytes`: replies 1 if the key's content is larger, else 0. These precede a transaction's commands. */
export function outgrewCommand(): void {
  const arg = nextArg(firstArg);
  readSigned(argData(arg), argLength(arg));
  const bound = <f64>parsedInteger();
  integer(<i64>(memoryOf(firstArg) > bound && contentOf(firstArg, bound) > bound));
}

function memoryOf(key: usize): f64 {
  return <f64>onShard(ownerOf(key), measure, key - frame);
}

function contentOf(key: usize, limit: f64): f64 {
  return <f64>onShard(ownerOf(key), measure, key - frame, 1, <u32>min(limit, <f64>u32.MAX_VALUE));
}

/** It leaves an expired key to the command. */
function measure(offset: usize, walks: usize, limit: usize): i64 {
  const name = argData(frame + offset);
  const length = argLength(frame + offset);
  const item = findEvenIfExpired(root, name, length, hashOf(name, length));
  if (item == 0 || hasExpired(item, now)) return 0;
  return <i64>(walks ? contentSize(item, now, <u32>limit) : expandedWeight(item));
}
