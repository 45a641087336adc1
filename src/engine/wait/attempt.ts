/**
 * What the handler of a blocking command calls. It is an *attempt*: it takes what is there, or else replies null and
 * calls `waitFor`. The acceptor (acceptor/blocking) then drops that reply, and repeats the attempt when a key changes.
 *
 * Only an attempt on lent shards can wait. In an ordinary batch, from the log for example, the null is the reply.
 */
import { parseDouble } from "../base/parse-double";
import { isInteger, lastInteger } from "../command/arguments";
import { argData, argLength, now } from "../command/context";
import { error } from "../command/errors";
import {
  TIMEOUT_NEGATIVE, TIMEOUT_NOT_A_FLOAT, TIMEOUT_NOT_AN_INTEGER, TIMEOUT_OUT_OF_RANGE,
} from "../generated/texts";

const FIX_TEXT_MAX: u32 = 64;

/** A timeout in seconds, as milliseconds; 0 means none. If it is invalid, replies the error and returns -1. */
export function readTimeoutSeconds(arg: usize): i64 {
  const seconds = parseDouble(argData(arg), argLength(arg));
  if (isNaN(seconds)) return refuse(TIMEOUT_NOT_A_FLOAT);
  const ms = ceil(seconds * 1000);
  return checked(ms < 0 ? -1 : ms >= <f64>i64.MAX_VALUE ? i64.MAX_VALUE : <i64>ms);
}

/** The same for a timeout in milliseconds. */
export function readTimeoutMs(arg: usize): i64 {
  return isInteger(arg) ? checked(lastInteger()) : refuse(TIMEOUT_NOT_AN_INTEGER);
}

function checked(ms: i64): i64 {
  if (ms < 0) return refuse(TIMEOUT_NEGATIVE);
  return ms > i64.MAX_VALUE - now ? refuse(TIMEOUT_OUT_OF_RANGE) : ms;
}

function refuse(text: u32): i64 {
  error(text);
  return -1;
}

/** Reports that there is nothing to take. */
export function waitFor(type: u32, timeoutMs: i64): void {}

export function waitForFirstKey(type: u32, timeoutMs: i64): void {
  waitFor(type, timeoutMs);
}

export function wakeOnRemoval(): void {}

/** Asks for another attempt after this time at the latest, even if no key changes. */
export function retryAfter(ms: i64): void {}

/**
 * Replaces an argument in later attempts: XREAD's `$` means the last id at the first one. Call it in argument order,
 * for at most half of the arguments.
 *
 *   fixes   u32 bytes that follow, then for each:  u32 offset of the argument in its frame | the new argument
 */
export function fixArgument(arg: usize, text: usize, length: u32): void {}
