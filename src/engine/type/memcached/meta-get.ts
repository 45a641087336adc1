/** mg: reads or creates an item, and grants one client the right to recache it. */
import { writeUnsigned } from "../../base/decimal";
import { clock, command, hash, now } from "../../command/context";
import { MC_META_CHANGE } from "../../generated/commands";
import { casOf } from "../../keyspace/cas";
import {
  BINARY_KEY, clientFlagsOf, FETCHED, hasExtension, hasTagSet, marksOf, setMarks, STALE, TOKEN_SENT,
} from "../../keyspace/extension";
import { idleSecondsAt } from "../../keyspace/last-use";
import { countRead } from "../../keyspace/keys";
import { expiryOrNone } from "../../keyspace/link";
import { stringLength } from "../../keyspace/string-bytes";
import {
  MC_BASE64, MC_MAKE, MC_MAKE_TIME, MC_NEEDS_EXTENSION, MC_PEEK, MC_QUIET, MC_RECACHE, MC_RECACHE_TIME, MC_TOUCH,
  MC_WITH_VALUE,
} from "../../layout/memcached";
import { STAT_MC_META, STAT_MC_TOUCH_HITS, STAT_MC_TOUCH_MISSES } from "../../layout/stats";
import { preserve } from "../../snapshot/copy-on-write";
import { count } from "../../stats";
import { line, writeData } from "../../wire/memcached/reply";
import { COPY_MAX, ensureSpace, moveOut, out } from "../../wire/reply";
import { encodeTagsOf, grantLease, isLeased, marksNow, needsLoad } from "../cache/lease";
import { isString, NO_EXPIRY } from "../string/value";
import { extended, isPast, makeSpaceForExpiry, NO_SPACE, readItem, setTime } from "./access";
import { expiryOfTime, secondsLeft } from "./exptime";
import { casToAssign, has, options, time } from "./options";
import { makeSpaceForValue, putJoined } from "./value";
import {
  echoFlag, echoFlags, firstWord, maxReplyBytes, nextWord, writeCount, writeLetter, writeLineEnd, writePair,
  writeTimeLeft,
} from "./words";
import * as Text from "../../generated/texts";

const LEASE_MS: i64 = 10000;

export function metaGet(): void {
  count(STAT_MC_META);
  if (has(MC_TOUCH)) makeSpaceForExpiry();
  // Make space before the lookup, because it may evict or move the item.
  const hasSpace = !has(MC_MAKE) || makeSpaceForValue(0, true);
  let item = readItem(false);
  if (has(MC_TOUCH)) count(item == 0 ? STAT_MC_TOUCH_MISSES : STAT_MC_TOUCH_HITS);
  const made = item == 0 && has(MC_MAKE);
  if (made) item = hasSpace ? make() : NO_SPACE;
  else if (item != 0 && has(MC_NEEDS_EXTENSION | MC_RECACHE) && !hasExtension(item)) item = extended(item);
  const wins = item > NO_SPACE && hasTagSet(item) && command == MC_META_CHANGE && needsLoad(item) && !isLeased(item);
  if (wins) item = leaseTagged(item);
  if (item == NO_SPACE) line(Text.MC_OUT_OF_MEMORY_GET);
  else if (item == 0) miss();
  else if (!isString(item)) line(Text.MC_WRONG_TYPE);
  else hit(item, made, wins);
}

/** The lease on a key with tags has an end, like those of CACHE.LEASE: N's time, if that is given. */
function leaseTagged(item: usize): usize {
  const asked = has(MC_MAKE) && !isPast(makeTime()) ? expiryOfTime(makeTime()) : NO_EXPIRY;
  const leased = grantLease(item, asked == NO_EXPIRY ? now + LEASE_MS : asked, encodeTagsOf(item));
  return leased == 0 ? NO_SPACE : leased;
}

/** Creates the key with an empty value, which the requesting client is to fill. */
function make(): usize {
  const expiry = expiryOfTime(makeTime());
  const marks: u32 = has(MC_BASE64) ? BINARY_KEY : 0;
  const item = putJoined(0, 0, 0, 0, 0, isPast(makeTime()) ? NO_EXPIRY : expiry, 0, marks, casToAssign());
  return item == 0 ? NO_SPACE : item;
}

@inline
function makeTime(): i32 {
  return load<i32>(options(), MC_MAKE_TIME);
}

function miss(): void {
  if (has(MC_QUIET) || !ensureSpace(maxReplyBytes())) return;
  writePair(0x4e45); // EN
  echoFlags(false);
  writeLineEnd();
}

function hit(item: usize, made: bool, hasLease: bool): void {
  const length = stringLength(item);
  const withValue = has(MC_WITH_VALUE);
  if (!ensureSpace(maxReplyBytes() + (withValue && length <= COPY_MAX ? length : 0))) return;
  if (withValue) {
    store<u32>(out, 0x204156); // VA and a space
    moveOut(writeUnsigned(out + 3, length));
  } else {
    writePair(0x4448); // HD
  }
  let won = made || hasLease;
  const marks = marksNow(item) & (hasLease ? ~TOKEN_SENT : ~0);
  const binaryKey = (marks & BINARY_KEY) != 0;
  let expiry = expiryOrNone(item);
  for (let letter = firstWord(); letter != 0; letter = nextWord()) {
    switch (letter) {
      case 0x54: expiry = expiryOfTime(time()); break; // T
      case 0x52: won = won || (!made && (marks & TOKEN_SENT) == 0 && endsBefore(expiry)); break; // R
      case 0x73: writeCount(0x73, length); break; // s
      case 0x74: writeTimeLeft(0x74, expiry == NO_EXPIRY, secondsLeft(expiry)); break; // t
      case 0x63: writeCount(0x63, casOf(item)); break; // c
      case 0x66: writeCount(0x66, clientFlagsOf(item)); break; // f
      case 0x6c: writeCount(0x6c, idleSecondsAt(item, clock)); break; // l
      case 0x68: writeCount(0x68, (marks & FETCHED) != 0 ? 1 : 0); break; // h
      default: echoFlag(letter, binaryKey);
    }
  }
  const sent = (marks & TOKEN_SENT) != 0;
  const stale = (marks & STALE) != 0;
  if (sent) writeLetter(0x5a); // Z
  if (stale) writeLetter(0x58); // X
  won = won || (stale && !sent && !hasTagSet(item));
  if (won) writeLetter(0x57); // W
  writeLineEnd();
  if (withValue) writeData(item, length);
  recordAccess(item, marksOf(item), won, made);
}

/** Whether the remaining TTL is below the R flag's threshold. */
function endsBefore(expiry: i64): bool {
  const limit = load<i32>(options(), MC_RECACHE_TIME);
  return expiry != NO_EXPIRY && limit != 0 && secondsLeft(expiry) < secondsLeft(expiryOfTime(limit));
}

/** Applies the read's side effects: access time, state bits and expiry. */
function recordAccess(item: usize, marks: u32, won: bool, made: bool): void {
  if (!has(MC_PEEK)) {
    countRead(item, hash);
    marks |= FETCHED;
  }
  if (won) {
    preserve(item);
    marks |= TOKEN_SENT;
  }
  if (hasExtension(item) && marks != marksOf(item)) setMarks(item, marks);
  if (has(MC_TOUCH)) setTime(item, time());
  else if (made && isPast(makeTime())) setTime(item, makeTime());
}
