/** SISMEMBER, SMISMEMBER, SCARD, SMEMBERS. */
import { argc, argSpan, firstArg, nextArg } from "../../command/context";
import { findEntry } from "../../dict/dict";
import { entryName } from "../../dict/entry";
import { Dict } from "../../dict/header";
import { TYPE_SET } from "../../keyspace/item";
import { readDict, replyAll, replyNamed, replySpan } from "../../value/read";
import { boolean, integer, setHeader } from "../../wire/resp";

export function sismember(): void {
  const dict = readDict(TYPE_SET);
  if (dict != null) boolean(findEntry(dict, argSpan(nextArg(firstArg))) != 0);
}

export function smismember(): void {
  const dict = readDict(TYPE_SET);
  if (dict != null) replyNamed(dict, nextArg(firstArg), argc - 1, replyIsMember);
}

function replyIsMember(entry: usize): u32 {
  boolean(entry != 0);
  return 0;
}

export function scard(): void {
  const dict = readDict(TYPE_SET);
  if (dict != null) integer(dict.count);
}

export function smembers(): void {
  const dict = readDict(TYPE_SET);
  if (dict != null) replyMembers(dict);
}

export function replyMembers(dict: Dict): void {
  replyAll(dict, setHeader, (entry: usize): u32 => replySpan(entryName(entry)));
}
