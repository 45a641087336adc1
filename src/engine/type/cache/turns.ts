/**
 * Replaces a value in two steps, so that the key is never missing, and a write that runs late is void.
 *
 * CACHE.LEASE WRITE leaves the value in place, and issues a *turn* from a counter among the key's tags (turn-tags.ts).
 * CACHE.SET with that turn stores its value if the counter is still there, and no later turn has been used. Any other
 * write or removal drops the counter, and so does the last turn. A missing key gets a lease to carry the counter.
 */
import { writeUnsigned } from "../../base/decimal";
import { Span, spanLength } from "../../base/span";
import { argc, argSpan, database, firstArg, nextArg, now } from "../../command/context";
import { error, outOfMemory, wrongType } from "../../command/errors";
import { findKey } from "../../command/key";
import { TAG_NOT_LEASED, TOO_MANY_TAGS } from "../../generated/texts";
import { hasTagSet, newCas, setCas, STALE, storedCasOf, TOKEN_SENT } from "../../keyspace/extension";
import { expiryOf, flagsOf, VOLATILE } from "../../keyspace/item";
import { touch } from "../../keyspace/keys";
import { isValueless } from "../../keyspace/valueless";
import { SCRATCH_TAGS, SCRATCH_TEXT } from "../../layout/memory";
import { ENCODED_HEADER, TAGS_BYTES_MAX, TAGS_MAX } from "../../layout/tags";
import { countEncoded, encodeTag } from "../../tags/encoded";
import { findTag, nameOfTag } from "../../tags/tag";
import { hasTag, linkAt, marksWithTags, tagsOf } from "../../tags/tag-set";
import { array, bulk, integer, nil } from "../../wire/resp";
import { isString } from "../string/value";
import { checkTags, encodeArguments, readPeriod } from "./arguments";
import { grantLease } from "./lease";
import { counterName, counterOf, isCounter, issuedOf, tokenOf, usedOf, watchName } from "./turn-tags";

/** Replies with the turn, the milliseconds until the key expires or -1, and the counter's token. */
export function issueTurn(): void {
  const period = nextArg(nextArg(firstArg));
  const ms = readPeriod(period);
  if (ms == 0 || !checkTags(nextArg(period), argc - 3, TAGS_MAX)) return;
  const found = findKey();
  if (found != 0 && !isString(found)) return wrongType();
  const counter = validCounterOf(found);
  const isNew = counter == 0 || issuedOf(counter) == u32.MAX_VALUE;
  const token = isNew ? newCas() : tokenOf(counter);
  const turn: u32 = isNew ? 1 : issuedOf(counter) + 1;
  let end = encodeWithCounter(found, token, isNew ? 0 : usedOf(counter), turn);
  for (let left = argc - 3, arg = nextArg(period); left != 0; left--, arg = nextArg(arg)) {
    if (!isWatching(found, arg)) end = append(end, watchName(argSpan(arg)));
  }
  if (!fits(end)) return error(TOO_MANY_TAGS);
  // The new lease ends a load that has begun, whose value would overtake this write.
  const item = grantLease(found, now + ms, end);
  if (item == 0) return outOfMemory();
  // An eviction between the steps would void the write.
  touch(item);
  // An earlier turn may have stored a fresh value, which must not get back the CAS id of the value before.
  if (isNew || isValueless(item) || (marksWithTags(item) & STALE) != 0) setCas(item, token);
  array(3);
  integer(turn);
  integer((flagsOf(item) & VOLATILE) == 0 ? -1 : expiryOf(item) - now);
  bulk(SCRATCH_TEXT, <u32>(writeUnsigned(SCRATCH_TEXT, token) - SCRATCH_TEXT));
}

/** Encodes the tags for the value of a turn at SCRATCH_TAGS. Returns their end, or 0 after a reply. */
export function encodeTagsOfTurn(token: u64, turn: u64, tags: usize, count: u32): usize {
  const item = findKey();
  const counter = validCounterOf(item);
  if (counter == 0 || tokenOf(counter) != token || turn <= <u64>usedOf(counter) || turn > <u64>issuedOf(counter)) {
    nil();
    return 0;
  }
  for (let left = count, arg = tags; left != 0; left--, arg = nextArg(arg)) {
    if (isWatching(item, arg)) continue;
    error(TAG_NOT_LEASED);
    return 0;
  }
  let end: usize = 0;
  // While later turns are out, the value keeps the tags that those depend on. Without room, it overtakes them.
  if (<u32>turn != issuedOf(counter)) end = encodeWithCounter(item, token, <u32>turn, issuedOf(counter));
  if (end != 0) end = encodeArguments(end, tags, count, item);
  if (!fits(end)) end = encodeArguments(SCRATCH_TAGS + ENCODED_HEADER, tags, count, 0);
  if (end == 0) error(TOO_MANY_TAGS);
  return end;
}

/** The counter of `item`, which may be 0. A stale mark voids the turns: it ends the lease that has their token. */
function validCounterOf(item: usize): usize {
  const counter = item != 0 && isString(item) ? counterOf(item) : 0;
  if (counter == 0 || (marksWithTags(item) & STALE) == 0) return counter;
  return (marksWithTags(item) & TOKEN_SENT) != 0 && storedCasOf(item) == tokenOf(counter) ? counter : 0;
}

/** Whether an invalidation of the tag in `arg` would reach `item`, which may be 0. */
function isWatching(item: usize, arg: usize): bool {
  if (item == 0 || !hasTagSet(item)) return false;
  const set = tagsOf(item);
  return hasTag(set, findTag(database, argSpan(arg))) || hasTag(set, findTag(database, watchName(argSpan(arg))));
}

/** Encodes the tags of `item`, which may be 0, with a new counter. Returns their end, like `append`. */
function encodeWithCounter(item: usize, token: u64, used: u32, issued: u32): usize {
  let end = append(SCRATCH_TAGS + ENCODED_HEADER, counterName(token, used, issued));
  const count: u32 = item != 0 && hasTagSet(item) ? tagsOf(item).count : 0;
  for (let i: u32 = 0; i < count; i++) {
    const name = nameOfTag(linkAt(tagsOf(item), i).tag);
    if (!isCounter(name)) end = append(end, name);
  }
  return end;
}

/** An `end` of 0 means that the tags have too many bytes. */
function append(end: usize, name: Span): usize {
  return end == 0 || <u32>end - SCRATCH_TAGS + spanLength(name) > TAGS_BYTES_MAX ? 0 : encodeTag(end, name);
}

function fits(end: usize): bool {
  return end != 0 && countEncoded(SCRATCH_TAGS, end) <= TAGS_MAX;
}
