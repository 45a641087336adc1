/** CACHE.SET: stores a string with tags and a stale period, and only under its lease if it names one. */
import { LEASE, MCFLAGS, OUTDATED, STALE_WORD, TAGS, TURN, wordOf } from "../../base/words";
import { argc, database, firstArg, nextArg, now } from "../../command/context";
import { error, outOfMemory, syntaxError } from "../../command/errors";
import { expiryUnit, INVALID_TIME, readExpiry } from "../../command/expiry-option";
import { deleteKey, findKey } from "../../command/key";
import { INVALID_EXPIRE_CACHE_SET, STALE_WITHOUT_EXPIRY, TAG_NOT_LEASED, TOO_MANY_TAGS } from "../../generated/texts";
import { newCas, STALE } from "../../keyspace/extension";
import { TYPE_STRING } from "../../keyspace/item";
import { noteChange } from "../../keyspace/keys";
import { SCRATCH_TAGS } from "../../layout/memory";
import { NOTE_EXPIRE, NOTE_SET } from "../../layout/note";
import { ENCODED_HEADER, TAGS_MAX } from "../../layout/tags";
import { hasLevel, LEVEL_11, LEVEL_9 } from "../../level";
import { noteKey, noteOverwrite, replacedType } from "../../notify";
import { readFlags, restoredFlags } from "../../serial/restore-options";
import { outStructure } from "../../state";
import { encodeHeader, newTagSet } from "../../tags/encoded";
import { attachTagSet } from "../../tags/attach";
import { releaseTagSet, TagSet } from "../../tags/tag-set";
import { nil, ok } from "../../wire/resp";
import { makeSpaceToPut, putValue } from "../memcached/value";
import { NO_EXPIRY } from "../string/value";
import { checkTags, encodeArguments, hasAllTags, readPeriod, readToken } from "./arguments";
import { encodeTagsOf } from "./lease";
import { holdsLease } from "./read";
import { encodeTagsOfTurn } from "./turns";

@unmanaged
class Options {
  /** When the key expires, which is after its stale period. */
  expiry: i64;
  staleMs: i64;
  token: u64;
  /** See turns.ts. 0 without the option. */
  turn: u64;
  /** The first tag's argument. */
  tags: usize;
  tagCount: u32;
  clientFlags: u32;
  marks: u32;
}

/** Returns false after an error reply. */
function readOptions(options: Options, arg: usize, left: u32): bool {
  memory.fill(changetype<usize>(options), 0, offsetof<Options>());
  while (left != 0) {
    if (wordOf(arg) == OUTDATED && hasLevel(LEVEL_9)) {
      options.marks = STALE;
      arg = nextArg(arg);
      left--;
      continue;
    }
    const word = left == 1 ? 0 : wordOf(arg);
    const value = nextArg(arg);
    if (word == TAGS) {
      options.tags = value;
      options.tagCount = left - 1;
      break;
    }
    if (!readOption(options, word, value)) return false;
    arg = nextArg(value);
    left -= 2;
  }
  if (options.staleMs != 0 && (options.expiry == NO_EXPIRY || options.expiry > i64.MAX_VALUE - options.staleMs)) {
    error(options.expiry == NO_EXPIRY ? STALE_WITHOUT_EXPIRY : INVALID_EXPIRE_CACHE_SET);
    return false;
  }
  options.expiry += options.staleMs;
  return checkTags(options.tags, options.tagCount, TAGS_MAX);
}

function readOption(options: Options, word: u64, value: usize): bool {
  if (word == LEASE && options.token == 0) {
    options.token = readToken(value);
    return options.token != 0;
  }
  if (word == TURN && options.token != 0 && options.turn == 0 && hasLevel(LEVEL_11)) {
    options.turn = readToken(value);
    return options.turn != 0;
  }
  if (word == STALE_WORD && options.staleMs == 0) {
    options.staleMs = readPeriod(value);
    return options.staleMs != 0;
  }
  if (expiryUnit(word) >= 0 && options.expiry == NO_EXPIRY) {
    options.expiry = readExpiry(value, expiryUnit(word), INVALID_EXPIRE_CACHE_SET);
    return options.expiry != INVALID_TIME;
  }
  if (word == MCFLAGS && hasLevel(LEVEL_9)) {
    if (!readFlags(value)) return false;
    options.clientFlags = restoredFlags;
    return true;
  }
  syntaxError();
  return false;
}

/**
 * Encodes the value's tags at SCRATCH_TAGS. Returns their end, or 0 after a reply. Under a lease they must be among its
 * tags, because an invalidation of any other would have gone unnoticed.
 */
function encodeTags(options: Options): usize {
  if (options.turn != 0) return encodeTagsOfTurn(options.token, options.turn, options.tags, options.tagCount);
  if (options.token != 0) {
    const item = findKey();
    if (!holdsLease(item, options.token)) {
      nil();
      return 0;
    }
    if (options.tagCount == 0) return encodeTagsOf(item);
    if (!hasAllTags(item, options.tags, options.tagCount)) {
      error(TAG_NOT_LEASED);
      return 0;
    }
  }
  const end = encodeArguments(SCRATCH_TAGS + ENCODED_HEADER, options.tags, options.tagCount, 0);
  if (end == 0) error(TOO_MANY_TAGS);
  return end;
}

export function cacheSet(): void {
  const value = nextArg(firstArg);
  const options = outStructure<Options>();
  if (!readOptions(options, nextArg(value), argc - 2)) return;
  const end = encodeTags(options);
  if (end == 0) return;
  if (options.expiry != NO_EXPIRY && options.expiry <= now) {
    deleteKey();
    ok();
    return;
  }
  encodeHeader(SCRATCH_TAGS, 0, options.staleMs, false);
  const needsSet = options.staleMs != 0 || end != SCRATCH_TAGS + ENCODED_HEADER;
  const set: TagSet | null = needsSet ? newTagSet(database, SCRATCH_TAGS, end) : null;
  const item = needsSet && set == null ? 0 : put(value, options.expiry, options.clientFlags, options.marks);
  if (item == 0) {
    releaseTagSet(set);
    outOfMemory();
    return;
  }
  if (set != null) attachTagSet(item, set);
  ok();
}

/** Returns the item, or 0 if out of memory. */
function put(value: usize, expiry: i64, clientFlags: u32, marks: u32): usize {
  if (!makeSpaceToPut(value, expiry != NO_EXPIRY)) return 0;
  const old = findKey();
  const oldType = replacedType(old);
  const item = putValue(old, value, expiry, clientFlags, marks, newCas());
  if (item == 0) return 0;
  noteOverwrite(oldType, TYPE_STRING, firstArg);
  noteChange(NOTE_SET);
  if (expiry != NO_EXPIRY) noteKey(NOTE_EXPIRE);
  return item;
}
