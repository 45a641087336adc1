/** HGET, HMGET, HLEN, HGETALL. */
import { argc, argSpan, firstArg, nextArg } from "../../command/context";
import { findEntry } from "../../dict/dict";
import { entryName, entryValue } from "../../dict/entry";
import { TYPE_HASH } from "../../keyspace/item";
import { readDict, replyAll, replyNamed, replySpan } from "../../value/read";
import { integer, map, nil } from "../../wire/resp";

function replyValue(entry: usize): u32 {
  if (entry != 0) return replySpan(entryValue(entry));
  nil();
  return 0;
}

export function hget(): void {
  const dict = readDict(TYPE_HASH);
  if (dict != null) replyValue(findEntry(dict, argSpan(nextArg(firstArg))));
}

export function hmget(): void {
  const dict = readDict(TYPE_HASH);
  if (dict != null) replyNamed(dict, nextArg(firstArg), argc - 1, replyValue);
}

export function hlen(): void {
  const dict = readDict(TYPE_HASH);
  if (dict != null) integer(dict.count);
}

export function hgetall(): void {
  const dict = readDict(TYPE_HASH);
  if (dict != null) replyAll(dict, map, (entry: usize): u32 => replySpan(entryName(entry)) + replyValue(entry));
}
