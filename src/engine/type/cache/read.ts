/** CACHE.GET, LEASE, RELEASE, TAGS and ENTRY. handlers/cache adds the form of CACHE.LEASE that waits. */
import { writeUnsigned } from "../../base/decimal";
import { spanData, spanLength } from "../../base/span";
import { argc, firstArg, hash, nextArg, now, root } from "../../command/context";
import { outOfMemory, wrongType } from "../../command/errors";
import { findKey, inspectKey, readKey } from "../../command/key";
import { STATE_FRESH, STATE_LOADING, STATE_MISS, STATE_REFRESHING, STATE_STALE } from "../../generated/texts";
import { casOf } from "../../keyspace/cas";
import { clientFlagsOf, hasTagSet, marksOf, setMarks, STALE, TOKEN_SENT } from "../../keyspace/extension";
import { countChange, lastSlot, noteChange, removeItem } from "../../keyspace/keys";
import { SCRATCH_TEXT } from "../../layout/memory";
import { NOTE_DEL } from "../../layout/note";
import { TAGS_MAX } from "../../layout/tags";
import { preserve } from "../../snapshot/copy-on-write";
import { nameOfTag } from "../../tags/tag";
import { linkAt, marksWithTags, tagsOf } from "../../tags/tag-set";
import { array, boolean, bulk, integer, nil, text } from "../../wire/resp";
import { replyString } from "../string/get";
import { isString } from "../string/value";
import { checkTags, encodeArguments, readPeriod, readToken } from "./arguments";
import { encodeTagsOf, grantLease, isLeased, isValueless, needsLoad } from "./lease";

/** Whether `item` is 0 or a string. Returns false after an error reply. */
function checkType(item: usize): bool {
  if (item == 0 || isString(item)) return true;
  wrongType();
  return false;
}

/** Replies with the state, the value and the token. */
function replyEntry(item: usize, hasWon: bool): void {
  const hasValue = item != 0 && !isValueless(item);
  array(3);
  if (!needsLoad(item)) text(STATE_FRESH);
  else if (item != 0 && !hasWon && isLeased(item)) text(hasValue ? STATE_REFRESHING : STATE_LOADING);
  else text(hasValue ? STATE_STALE : STATE_MISS);
  if (hasValue) replyString(item);
  else nil();
  if (hasWon) bulk(SCRATCH_TEXT, <u32>(writeUnsigned(SCRATCH_TEXT, casOf(item)) - SCRATCH_TEXT));
  else nil();
}

export function cacheGet(): void {
  const item = readKey();
  if (checkType(item)) replyEntry(item, false);
}

export function cacheLease(): void {
  const ms = readPeriod(nextArg(firstArg));
  const tags = nextArg(nextArg(firstArg));
  if (ms == 0 || !checkTags(tags, argc - 2, TAGS_MAX)) return;
  let item = readKey();
  if (!checkType(item)) return;
  const wins = item == 0 || (needsLoad(item) && !isLeased(item));
  if (wins) {
    // A stale value is still served, so it keeps its tags.
    const tagged = item != 0 && !isValueless(item) ? item : 0;
    const end = encodeArguments(encodeTagsOf(tagged), tags, argc - 2, tagged);
    if (end == 0) return;
    item = grantLease(item, now + ms, end);
  }
  if (item == 0) outOfMemory();
  else replyEntry(item, wins);
}

/** Whether `token` is that of the lease on `item`, which may be 0. */
export function holdsLease(item: usize, token: u64): bool {
  return item != 0 && isString(item) && isLeased(item) && casOf(item) == token;
}

export function cacheRelease(): void {
  const token = readToken(nextArg(firstArg));
  if (token == 0) return;
  const item = findKey();
  const holds = holdsLease(item, token);
  if (holds && isValueless(item)) {
    removeItem(root, lastSlot(), hash, item);
    noteChange(NOTE_DEL);
  } else if (holds) {
    preserve(item);
    setMarks(item, marksOf(item) & ~TOKEN_SENT);
    countChange();
  }
  boolean(holds);
}

export function cacheTags(): void {
  replyTags(inspectKey());
}

/** Replies with all that CACHE.SET needs to make the string again, but for its expiry. */
export function cacheEntry(): void {
  const item = inspectKey();
  if (item == 0) nil();
  if (item == 0 || !checkType(item)) return;
  array(5);
  if (isValueless(item)) nil();
  else replyString(item);
  integer(clientFlagsOf(item));
  integer(hasTagSet(item) ? tagsOf(item).staleMs : 0);
  integer(<i64>((marksWithTags(item) & STALE) != 0));
  replyTags(item);
}

function replyTags(item: usize): void {
  const count: u32 = item != 0 && hasTagSet(item) ? tagsOf(item).count : 0;
  array(count);
  for (let i: u32 = 0; i < count; i++) {
    const name = nameOfTag(linkAt(tagsOf(item), i).tag);
    bulk(spanData(name), spanLength(name));
  }
}
