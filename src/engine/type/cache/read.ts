/** CACHE.GET, LEASE, RELEASE, TAGS and ENTRY. coordinator/handlers/cache adds the form of CACHE.LEASE that waits. */
import { writeUnsigned } from "../../base/decimal";
import { spanData, spanLength } from "../../base/span";
import { STRICT, wordOf, WRITE } from "../../base/words";
import { argc, firstArg, hash, nextArg, now, root } from "../../command/context";
import { error, outOfMemory, wrongType } from "../../command/errors";
import { findKey, inspectKey, readKey } from "../../command/key";
import { countForCurve } from "../../curve/follow";
import {
  STATE_FRESH, STATE_LOADING, STATE_MISS, STATE_REFRESHING, STATE_STALE, TOO_MANY_TAGS, WRONG_ARITY_CACHE_GET,
} from "../../generated/texts";
import { casOf } from "../../keyspace/cas";
import { clientFlagsOf, hasTagSet, marksOf, setMarks, STALE, TOKEN_SENT } from "../../keyspace/extension";
import { countChange, lastSlot, noteChange, removeItem } from "../../keyspace/keys";
import { isValueless } from "../../keyspace/valueless";
import { CURVE_LEASE_HITS, CURVE_LEASE_MISSES } from "../../layout/curve";
import { SCRATCH_TEXT } from "../../layout/memory";
import { NOTE_DEL } from "../../layout/note";
import { TAGS_MAX } from "../../layout/tags";
import { hasLevel, LEVEL_11, LEVEL_9 } from "../../level";
import { preserve } from "../../snapshot/copy-on-write";
import { nameOfTag } from "../../tags/tag";
import { linkAt, marksWithTags, tagsOf } from "../../tags/tag-set";
import { array, boolean, bulk, integer, nil, text } from "../../wire/resp";
import { replyString } from "../string/get";
import { isString } from "../string/value";
import { checkTags, encodeArguments, hasAllTags, readPeriod, readToken } from "./arguments";
import { encodeTagsOf, freshMsOf, grantLease, isLeased, limitStaleness, needsLoad, stalePeriodOf } from "./lease";
import { issueTurn } from "./turns";

/** Whether `item` is 0 or a string. Returns false after an error reply. */
function checkType(item: usize): bool {
  if (item == 0 || isString(item)) return true;
  wrongType();
  return false;
}

/** Replies with the state, the value and the token, and in the strict form with the time until the value is stale. */
function replyEntry(item: usize, hasWon: bool, isStrict: bool): void {
  const hasValue = item != 0 && !isValueless(item);
  array(isStrict ? 4 : 3);
  if (!needsLoad(item)) text(STATE_FRESH);
  else if (item != 0 && !hasWon && isLeased(item)) text(hasValue ? STATE_REFRESHING : STATE_LOADING);
  else text(hasValue ? STATE_STALE : STATE_MISS);
  if (hasValue) replyString(item);
  else nil();
  if (hasWon) bulk(SCRATCH_TEXT, <u32>(writeUnsigned(SCRATCH_TEXT, casOf(item)) - SCRATCH_TEXT));
  else nil();
  if (isStrict) integer(freshMsOf(item));
}

/** For a command with an argument after its key. Below its level, the word gets the errors of older releases. */
function hasStrictWord(): bool {
  return wordOf(nextArg(firstArg)) == STRICT && hasLevel(LEVEL_9);
}

/** `item`, or 0 if its value lacks one of the tags, whose invalidation it would have survived. */
function ifTagged(item: usize, tags: usize, count: u32): usize {
  return item == 0 || isValueless(item) || hasAllTags(item, tags, count) ? item : 0;
}

export function cacheGet(): void {
  const isStrict = argc > 1;
  if (isStrict && !hasStrictWord()) return error(WRONG_ARITY_CACHE_GET);
  const tags = isStrict ? nextArg(nextArg(firstArg)) : 0;
  if (isStrict && !checkTags(tags, argc - 2, TAGS_MAX)) return;
  const item = readKey();
  if (checkType(item)) replyEntry(isStrict ? ifTagged(item, tags, argc - 2) : item, false, isStrict);
}

export function cacheLease(): void {
  if (argc > 2 && wordOf(nextArg(firstArg)) == WRITE && hasLevel(LEVEL_11)) return issueTurn();
  const isStrict = argc > 2 && hasStrictWord();
  const period = nextArg(isStrict ? nextArg(firstArg) : firstArg);
  const ms = readPeriod(period);
  const tags = nextArg(period);
  const count = argc - 2 - <u32>isStrict;
  if (ms == 0 || !checkTags(tags, count, TAGS_MAX)) return;
  const found = readKey();
  countForCurve(found == 0 ? CURVE_LEASE_MISSES : CURVE_LEASE_HITS);
  if (!checkType(found)) return;
  let item = isStrict ? ifTagged(found, tags, count) : found;
  const wins = item == 0 || (needsLoad(item) && !isLeased(item));
  if (wins) {
    // A stale value is still served, so it keeps its tags. Those of a dropped value stay if they fit, or callers that
    // name different tags would drop each other's values forever.
    const isStale = item != 0 && !isValueless(item);
    const tagged = isStale || item != found ? found : 0;
    let end = encodeArguments(encodeTagsOf(tagged), tags, count, tagged);
    if (end == 0 && item != found) end = encodeArguments(encodeTagsOf(0), tags, count, 0);
    if (end == 0) return error(TOO_MANY_TAGS);
    item = grantLease(item, now + ms, end);
    if (item != 0 && isStale && isStrict) item = limitStaleness(item, ms);
  }
  if (item == 0) outOfMemory();
  else replyEntry(item, wins, isStrict);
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
  integer(stalePeriodOf(item));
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
