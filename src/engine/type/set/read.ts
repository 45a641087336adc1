/** SISMEMBER, SCARD, SMEMBERS. */
import { argSpan, firstArg, nextArg } from "../../command/context";
import { findEntry } from "../../dict/dict";
import { entryName } from "../../dict/entry";
import { TYPE_SET } from "../../keyspace/item";
import { readDict, replyAll, replySpan } from "../../value/read";
import { boolean, integer, setHeader } from "../../wire/resp";

export function sismember(): void {
  const dict = readDict(TYPE_SET);
  if (dict != null) boolean(findEntry(dict, argSpan(nextArg(firstArg))) != 0);
}

export function scard(): void {
  const dict = readDict(TYPE_SET);
  if (dict != null) integer(dict.count);
}

export function smembers(): void {
  const dict = readDict(TYPE_SET);
  if (dict != null) replyAll(dict, setHeader, (entry: usize): u32 => replySpan(entryName(entry)));
}
