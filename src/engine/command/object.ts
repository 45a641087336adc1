/** The shard's side of OBJECT, MEMORY USAGE and DEBUG OBJECT. The acceptor parses the subcommands. */
import { SAMPLES, wordOf } from "../base/words";
import { expandedBytes } from "../dict/header";
import { poolOf } from "../eviction/pools";
import { LFU_NOT_SELECTED, LFU_SELECTED } from "../generated/texts";
import { COUNT_MASK, COUNT_ONE, flagsOf } from "../keyspace/item";
import { idleSecondsAt, lastUseOf } from "../keyspace/last-use";
import { stringLength } from "../keyspace/string-bytes";
import { POLICY_BY_FREQUENCY } from "../layout/policy";
import { encodingOf } from "../value/encoding";
import { dictOf, expandedWeight, hasTrees, isDict, outsideBytes, weightOfItem } from "../value/value";
import { array, integer, nil, text } from "../wire/resp";
import { lastInteger, readInteger } from "./arguments";
import { argc, clock, firstArg, nextArg } from "./context";
import { error, syntaxError } from "./errors";
import { findKey, inspectKey } from "./key";

/** Average index bytes per item: a 64-byte bucket holds about 8 items. */
const INDEX_SHARE: u32 = 8;
/** Redis shows its clock of 24 bits. */
const REDIS_CLOCK_MASK: u32 = 0xffffff;

export function objectEncoding(): void {
  const item = inspectKey();
  if (item == 0) nil();
  else text(encodingOf(item));
}

export function objectRefcount(): void {
  if (inspectKey() == 0) nil();
  else integer(1);
}

function isLfuSelected(item: usize): bool {
  return (poolOf(item).policy & POLICY_BY_FREQUENCY) != 0;
}

export function objectIdletime(): void {
  const item = inspectKey();
  if (item == 0) nil();
  else if (isLfuSelected(item)) error(LFU_SELECTED);
  else integer(idleSecondsAt(item, clock));
}

export function objectFreq(): void {
  const item = inspectKey();
  if (item == 0) nil();
  else if (!isLfuSelected(item)) error(LFU_NOT_SELECTED);
  else integer((flagsOf(item) & COUNT_MASK) / COUNT_ONE);
}

export function memoryUsage(): void {
  if (!readSamples()) return;
  const item = findKey();
  if (item == 0) {
    nil();
    return;
  }
  integer(bytesOfItem(item));
}

/** Memory used by an item, including its value and its share of the index. */
export function bytesOfItem(item: usize): u32 {
  return weightOfItem(item) + INDEX_SHARE;
}

/** Validates the SAMPLES option, which has no effect: sizes are exact. */
function readSamples(): bool {
  if (argc == 1) return true;
  const option = nextArg(firstArg);
  if (argc != 3 || wordOf(option) != SAMPLES) {
    syntaxError();
    return false;
  }
  if (!readInteger(nextArg(option))) return false;
  if (lastInteger() < 0) syntaxError();
  return lastInteger() >= 0;
}

/**
 * `debug|object key`: address, encoding, bytes, clock of the last access, seconds since then, and the memory that it
 * would take uncompressed; nil without the key.
 */
export function debugObject(): void {
  const item = inspectKey();
  if (item == 0) {
    nil();
    return;
  }
  array(6);
  integer(<u32>item);
  text(encodingOf(item));
  integer(isDict(item) ? <i64>expandedBytes(dictOf(item)) : hasTrees(item) ? outsideBytes(item) : stringLength(item));
  integer(lastUseOf(item) & REDIS_CLOCK_MASK);
  integer(idleSecondsAt(item, clock));
  integer(expandedWeight(item) + INDEX_SHARE);
}
