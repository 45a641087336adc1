/** The settings of a new filter, and the options of BF.RESERVE and BF.INSERT. */
import { parseDouble } from "../../base/parse-double";
import { hasEnds, wordOf } from "../../base/words";
import { isInteger, lastInteger } from "../../command/arguments";
import { argc, argData, argLength, firstArg, nextArg } from "../../command/context";
import { error } from "../../command/errors";
import * as Text from "../../generated/texts";
import { appendNewLayer, EXPANSION_MAX, Filter, newFilter } from "./filter";

export const CAPACITY: u64 = 0x7974696361706163;
export const ITEMS: u64 = 0x736d657469;
const ERROR_WORD: u64 = 0x726f727265;
const NOCREATE: u64 = 0x6574616572636f6e;

const CAPACITY_MAX: u64 = 1 << 30;
/** A higher rate counts as this one. */
const ERROR_CAP: f64 = 0.25;
/** No number is longer. */
const NUMBER_BYTES_MAX: u32 = 1024;

let errorRate: f64 = 0;
let capacity: u64 = 0;
let expansion: u64 = 0;
let isNonScaling: bool = false;
export let mayCreate: bool = false;
/** The first item of BF.INSERT, and the number of them. */
export let itemsArg: usize = 0;
export let itemCount: u32 = 0;

/** Logged writes depend on these, so they must not change. */
export function useDefaults(): void {
  errorRate = 0.01;
  capacity = 100;
  expansion = 2;
  isNonScaling = false;
  mayCreate = true;
}

/** A Filter in scratch space with these settings. Null after an error reply. */
export function filterOfOptions(): Filter | null {
  const scales = !isNonScaling && expansion != 0;
  const filter = newFilter(<u32>expansion, scales, false);
  if (appendNewLayer(filter, capacity, min(errorRate, ERROR_CAP) / (scales ? 2 : 1))) return filter;
  error(Text.BLOOM_NOT_CREATED);
  return null;
}

export function isExpansion(arg: usize): bool {
  return hasEnds(arg, 9, 0x6f69736e61707865, 0x6e6f69736e617078);
}

function isNonScalingWord(arg: usize): bool {
  return hasEnds(arg, 10, 0x696c6163736e6f6e, 0x676e696c6163736e);
}

function refuse(reason: u32): bool {
  error(reason);
  return false;
}

function readErrorRate(arg: usize, notANumber: u32, outOfRange: u32): bool {
  errorRate = argLength(arg) > NUMBER_BYTES_MAX ? NaN : parseDouble(argData(arg), argLength(arg));
  return (errorRate > 0 && errorRate < 1) || refuse(isNaN(errorRate) ? notANumber : outOfRange);
}

function readCapacity(arg: usize, notANumber: u32, outOfRange: u32): bool {
  if (!isInteger(arg)) return refuse(notANumber);
  capacity = lastInteger();
  return capacity - 1 < CAPACITY_MAX || refuse(outOfRange);
}

function readExpansion(arg: usize, notANumber: u32, outOfRange: u32): bool {
  if (!isInteger(arg)) return refuse(notANumber);
  expansion = lastInteger();
  return expansion <= EXPANSION_MAX || refuse(outOfRange);
}

/** Returns false after an error reply. Like Redis, it ignores other words. */
export function readReserveOptions(): bool {
  if (argc > 6) return refuse(Text.WRONG_ARITY_BF_RESERVE);
  useDefaults();
  let arg = nextArg(firstArg);
  if (!readErrorRate(arg, Text.BLOOM_BAD_ERROR, Text.BLOOM_ERROR_RANGE)) return false;
  arg = nextArg(arg);
  if (!readCapacity(arg, Text.BLOOM_BAD_CAPACITY, Text.BLOOM_CAPACITY_RANGE)) return false;
  let hasExpansion = false;
  for (let i: u32 = 3; i < argc; i++) {
    arg = nextArg(arg);
    if (isNonScalingWord(arg)) isNonScaling = true;
    if (!isExpansion(arg) || hasExpansion) continue;
    if (i + 1 == argc) return refuse(Text.BLOOM_NO_EXPANSION);
    if (!readExpansion(nextArg(arg), Text.BLOOM_BAD_EXPANSION, Text.BLOOM_EXPANSION_RANGE)) return false;
    hasExpansion = true;
  }
  return !(hasExpansion && isNonScaling && expansion != 0) || refuse(Text.BLOOM_CANNOT_EXPAND);
}

/** No valid BF.INSERT repeats its options this often. */
const OPTION_WORDS_MAX: u32 = 64;

/** Returns false after an error reply. */
export function readInsertOptions(): bool {
  useDefaults();
  let arg = nextArg(firstArg);
  for (let left = argc - 1; left != 0 && argc - left <= OPTION_WORDS_MAX; left--, arg = nextArg(arg)) {
    const word = wordOf(arg);
    if (word == NOCREATE) {
      mayCreate = false;
    } else if (isNonScalingWord(arg)) {
      isNonScaling = true;
    } else if (word != ITEMS && word != ERROR_WORD && word != CAPACITY && !isExpansion(arg)) {
      return refuse(Text.BLOOM_UNKNOWN_ARGUMENT);
    } else {
      if (--left == 0) break;
      arg = nextArg(arg);
      itemsArg = arg;
      itemCount = left;
      if (word == ITEMS) return true;
      if (!readInsertValue(word, arg)) return false;
    }
  }
  return refuse(Text.WRONG_ARITY_BF_INSERT);
}

function readInsertValue(word: u64, arg: usize): bool {
  if (word == ERROR_WORD) return readErrorRate(arg, Text.BLOOM_INSERT_ERROR, Text.BLOOM_INSERT_ERROR);
  if (word == CAPACITY) return readCapacity(arg, Text.BLOOM_INSERT_CAPACITY, Text.BLOOM_INSERT_CAPACITY);
  return readExpansion(arg, Text.BLOOM_INSERT_EXPANSION, Text.BLOOM_INSERT_EXPANSION);
}
