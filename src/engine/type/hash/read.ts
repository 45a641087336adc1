/** HGET, HMGET, HEXISTS, HSTRLEN, HLEN, HGETALL, HKEYS, HVALS. */
import { spanLength } from "../../base/span";
import { argc, argSpan, firstArg, nextArg, now } from "../../command/context";
import { entryName, entryValue } from "../../dict/entry";
import { findLiveEntry } from "../../dict/expiry";
import { Dict } from "../../dict/header";
import { TYPE_HASH } from "../../keyspace/item";
import { readDict, replyAll, replyNamed, replySpan } from "../../value/read";
import { array, integer, map, nil } from "../../wire/resp";

function replyValue(entry: usize): u32 {
  if (entry != 0) return replySpan(entryValue(entry));
  nil();
  return 0;
}

@inline
function namedEntry(dict: Dict): usize {
  return findLiveEntry(dict, argSpan(nextArg(firstArg)), now);
}

export function hget(): void {
  const dict = readDict(TYPE_HASH);
  if (dict != null) replyValue(namedEntry(dict));
}

export function hmget(): void {
  const dict = readDict(TYPE_HASH);
  if (dict != null) replyNamed(dict, nextArg(firstArg), argc - 1, replyValue);
}

export function hexists(): void {
  const dict = readDict(TYPE_HASH);
  if (dict != null) integer(<i64>(namedEntry(dict) != 0));
}

export function hstrlen(): void {
  const dict = readDict(TYPE_HASH);
  if (dict == null) return;
  const entry = namedEntry(dict);
  integer(entry == 0 ? 0 : spanLength(entryValue(entry)));
}

export function hlen(): void {
  const dict = readDict(TYPE_HASH);
  if (dict != null) integer(dict.count);
}

export function hgetall(): void {
  const dict = readDict(TYPE_HASH);
  if (dict != null) replyAll(dict, map, (entry: usize): u32 => replySpan(entryName(entry)) + replyValue(entry));
}

export function hkeys(): void {
  const dict = readDict(TYPE_HASH);
  if (dict != null) replyAll(dict, array, (entry: usize): u32 => replySpan(entryName(entry)));
}

export function hvals(): void {
  const dict = readDict(TYPE_HASH);
  if (dict != null) replyAll(dict, array, replyValue);
}
