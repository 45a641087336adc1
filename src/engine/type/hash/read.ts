/** HGET, HMGET, HEXISTS, HSTRLEN, HLEN, HGETALL, HKEYS, HVALS, and the HTTL family. */
import { ahead, argc, argSpan, command, firstArg, nextArg, now } from "../../command/context";
import { entryExpires, entryExpiry, entryName, valueLength } from "../../dict/entry";
import { findLiveEntry } from "../../dict/expiry";
import { Dict } from "../../dict/header";
import { HEXPIRETIME, HKEYS, HLEN, HPTTL, HTTL, HVALS } from "../../generated/commands";
import { TYPE_HASH } from "../../keyspace/item";
import { withExpiredCount } from "../../value/expired-count";
import { readDict, replyAll, replyEntryValue, replyNamed, replySpan } from "../../value/read";
import { array, integer, map, nil } from "../../wire/resp";
import { parsePlainFields } from "./parse";
import { FIELD_MISSING, FIELD_PERSISTENT } from "./request";

export function replyValue(entry: usize): u32 {
  if (entry != 0) return replyEntryValue(entry);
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
  integer(entry == 0 ? 0 : valueLength(entry));
}

/** HLEN, HGETALL, HKEYS, HVALS. */
export function readAllFields(): void {
  const dict = readDict(TYPE_HASH);
  if (dict != null) withExpiredCount(dict, replyAllFields);
}

function replyAllFields(dict: Dict, expired: u32): void {
  if (command == HLEN) integer(dict.count - expired);
  else if (command == HKEYS) replyAll(dict, array, (entry: usize): u32 => replySpan(entryName(entry)), expired);
  else if (command == HVALS) replyAll(dict, array, replyValue, expired);
  else replyAll(dict, map, (entry: usize): u32 => replySpan(entryName(entry)) + replyValue(entry), expired);
}

/** HTTL, HPTTL, HEXPIRETIME, HPEXPIRETIME. */
export function httl(): void {
  const dict = readDict(TYPE_HASH);
  if (dict == null) return;
  const first = parsePlainFields();
  if (first != 0) replyNamed(dict, first, argc - 3, replyExpiry);
}

function replyExpiry(entry: usize): u32 {
  if (entry == 0 || !entryExpires(entry)) {
    integer(entry == 0 ? FIELD_MISSING : FIELD_PERSISTENT);
  } else {
    const ms = entryExpiry(entry) - (command == HTTL || command == HPTTL ? now : ahead);
    integer(command == HTTL || command == HEXPIRETIME ? (ms + 999) / 1000 : ms);
  }
  return 0;
}
