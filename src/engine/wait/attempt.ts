/**
 * What the handler of a blocking command calls. It is an *attempt*: it takes what is there, or else replies null and
 * calls `waitFor`. The acceptor (src/coordinator/blocking) then drops that reply, and repeats the attempt when a key
 * changes.
 *
 * Only an attempt on locked shards can wait. In an ordinary batch, from the log for example, the null is the reply.
 */
import { parseDouble } from "../base/parse-double";
import { isInteger, lastInteger } from "../command/arguments";
import { argc, argData, argLength, frame, now } from "../command/context";
import { error } from "../command/errors";
import {
  TIMEOUT_NEGATIVE, TIMEOUT_NOT_A_FLOAT, TIMEOUT_NOT_AN_INTEGER, TIMEOUT_OUT_OF_RANGE,
} from "../generated/texts";
import { WAITS } from "../layout/memory";
import { ATTEMPT_FIXES, ATTEMPT_RETRY, ATTEMPT_TIMEOUT } from "../layout/wait";
import { keepUntilEnd } from "../cross-shard/part";
import { currentPart } from "../cross-shard/remote";
import { allocateWork, free } from "../memory/heap";
import { failReply } from "../wire/reply";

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

/** Precedes each step of a cross-shard command. So a handler must call the functions below in its last step. */
@inline
export function resetAttempt(): void {
  store<f64>(WAITS + ATTEMPT_TIMEOUT, -1);
  store<f64>(WAITS + ATTEMPT_RETRY, 0);
  store<u32>(WAITS + ATTEMPT_FIXES, 0);
}

/** Reports that there is nothing to take. The keys and the type to wait for follow from the command table. */
export function waitFor(timeoutMs: i64): void {
  store<f64>(WAITS + ATTEMPT_TIMEOUT, <f64>timeoutMs);
}

/** Asks for another attempt after this time at the latest, even if no key changes. */
export function retryAfter(ms: i64): void {
  const earlier = load<f64>(WAITS + ATTEMPT_RETRY);
  if (earlier == 0 || <f64>ms < earlier) store<f64>(WAITS + ATTEMPT_RETRY, <f64>max<i64>(ms, 1));
}

/**
 * Replaces an argument in later attempts: XREAD's `$` means the last id at the first one. Call it in argument order,
 * for at most half of the arguments.
 */
export function fixArgument(arg: usize, text: usize, length: u32): void {
  if (currentPart == 0) return;
  assert(length <= FIX_TEXT_MAX);
  let fixes: usize = load<u32>(WAITS + ATTEMPT_FIXES);
  if (fixes == 0) {
    fixes = allocateWork(4 + (argc >> 1) * (8 + FIX_TEXT_MAX));
    if (fixes == 0 || !keepUntilEnd(fixes, free)) {
      failReply();
      return;
    }
    store<u32>(fixes, 0);
    store<u32>(WAITS + ATTEMPT_FIXES, <u32>fixes);
  }
  const used = load<u32>(fixes);
  const fix = fixes + 4 + used;
  store<u32>(fix, <u32>(arg - frame));
  store<u32>(fix, length, 4);
  memory.copy(fix + 8, text, length);
  store<u32>(fixes, used + 8 + ((length + 3) & ~3));
}
