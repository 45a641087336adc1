/** Settles a request once it is answered or lost: counts it, records its latency, verifies or retries it. */
import { Connection, Entry, MEASURED, PRELOAD, PROBE, push, SECOND, SETUP } from "./connection";
import { isReplaying, reportOutcome } from "./given";
import {
  COUNT_BYTES_RECEIVED, COUNT_FAILED, COUNT_HIT_BYTES, COUNT_HITS, COUNT_MISSED_BYTES, COUNT_MISSES, COUNT_SUCCEEDED,
  FAIL_MISSING, FAIL_MOVED, FAIL_PRELOAD, FAIL_REPLY, FAIL_SETUP, FAIL_STALE, FAIL_TIMEOUT, FAIL_WRONG,
  HISTOGRAM_LATENCY, HISTOGRAM_SERVICE, KIND_INSERT, KIND_LOOKUP, KIND_MODIFY, KIND_READ, KIND_WRITE,
  OUTCOME_DONE, OUTCOME_ERROR, OUTCOME_MISS, OUTCOME_UNKNOWN,
} from "./layout";
import { kindOf } from "./operation";
import { keyBytes, keyLength } from "./program";
import { add, record } from "./recorder";
import { allowsMisses, isClustered, isOpenLoop, isVerified, now, reportFailure, timeout } from "./run";
import { sizeOfKey } from "./values";
import { countChecked, issuedOf, settleWrite } from "./verify";
import { requeue } from "./waiting";

/** Outcomes of a reply. */
export const DONE: u32 = OUTCOME_DONE;
export const MISS: u32 = OUTCOME_MISS;
export const ERROR: u32 = OUTCOME_ERROR;

/** Number of answered preload writes, including failed ones. */
export let preloaded: f64 = 0;
/** Whether a connection may have gained capacity since all were last found full, and when that happened. */
export let hasCapacity: bool = true;
export let capacitySince: f64 = 0;

export function setFull(): void {
  hasCapacity = false;
}

export function setHasCapacity(): void {
  if (!hasCapacity) capacitySince = now;
  hasCapacity = true;
}

@inline
export function isReading(e: Entry): bool {
  const kind = kindOf(e.operation);
  return kind == KIND_READ || ((kind == KIND_MODIFY || kind == KIND_LOOKUP) && (e.flags & SECOND) == 0);
}

@inline
export function isWriting(e: Entry): bool {
  const kind = kindOf(e.operation);
  return kind == KIND_WRITE || kind == KIND_INSERT || (e.flags & SECOND) != 0;
}

@inline
function isFollowedByWrite(e: Entry, outcome: u32): bool {
  const kind = kindOf(e.operation);
  return (kind == KIND_MODIFY || (kind == KIND_LOOKUP && outcome == MISS)) && (e.flags & SECOND) == 0;
}

/** Settles an answered request. `e` is already dequeued and is only read here. `text` is the error message, if any. */
export function settle(c: Connection, e: Entry, outcome: u32, text: usize, length: u32, bytes: u32): void {
  setHasCapacity();
  const operation: u32 = e.operation;
  // Fast path.
  if (e.flags == MEASURED && outcome != ERROR && !isVerified && !isReplaying && !isFollowedByWrite(e, outcome)) {
    succeed(c, e, outcome, bytes);
    return;
  }
  if ((e.flags & SETUP) != 0) {
    if (outcome == ERROR) reportFailure(c.number, FAIL_SETUP, operation, text, length);
    if (c.head == c.tail) c.isOpen = true;
    return;
  }
  // A replay has no end in time, so a request that is redirected for ever has to fail.
  const mayRetry = !isReplaying || now < e.intended + timeout;
  if (outcome == ERROR && isClustered && mayRetry && isRedirection(text, length)) {
    if (isVerified && isWriting(e)) settleWrite(e.key, e.baseVersion, false);
    reportFailure(c.number, FAIL_MOVED, operation, text, length);
    requeue(e);
    return;
  }
  if (isReplaying) {
    settleGiven(c, e, outcome, text, length, bytes);
    return;
  }
  let failure: i32 = outcome == ERROR ? <i32>FAIL_REPLY : -1;
  if (isVerified) {
    if (isWriting(e)) settleWrite(e.key, e.baseVersion, outcome != ERROR);
    else if (outcome != ERROR && isReading(e)) failure = verifyRead(c, e, outcome);
  }
  if ((e.flags & PRELOAD) != 0) {
    preloaded++;
    if (failure >= 0) reportFailure(c.number, FAIL_PRELOAD, operation, text, length);
    return;
  }
  if (failure >= 0) {
    // A verification failure is reported with its key.
    if (outcome == ERROR) reportFailure(c.number, failure, operation, text, length);
    else reportFailure(c.number, failure, operation, keyBytes(e.key), keyLength());
    if ((e.flags & MEASURED) == 0) return;
    add(operation, COUNT_FAILED, 1);
    add(operation, COUNT_BYTES_RECEIVED, bytes);
    return;
  }
  if (isFollowedByWrite(e, outcome)) {
    if ((e.flags & MEASURED) != 0) count(c, e, true, outcome, bytes);
    queueWrite(c, e);
    return;
  }
  if ((e.flags & MEASURED) != 0) succeed(c, e, outcome, bytes);
}

function settleGiven(c: Connection, e: Entry, outcome: u32, text: usize, length: u32, bytes: u32): void {
  if (outcome == ERROR && (e.flags & PROBE) != 0) outcome = OUTCOME_UNKNOWN;
  if (outcome == ERROR) reportFailure(c.number, FAIL_REPLY, e.operation, text, length);
  const hasEnded = reportOutcome(e.key, outcome, c.foundBytes);
  if ((e.flags & MEASURED) == 0) return;
  if (outcome == ERROR) add(e.operation, COUNT_FAILED, 1);
  if (hasEnded && outcome != ERROR) succeed(c, e, outcome, bytes);
  else add(e.operation, COUNT_BYTES_RECEIVED, bytes);
}

@inline
function succeed(c: Connection, e: Entry, outcome: u32, bytes: u32): void {
  const operation: u32 = e.operation;
  count(c, e, isReading(e), outcome, bytes);
  add(operation, COUNT_SUCCEEDED, 1);
  record(operation, HISTOGRAM_LATENCY, now - e.intended);
  if (isOpenLoop) record(operation, HISTOGRAM_SERVICE, now - e.sent);
}

@inline
function count(c: Connection, e: Entry, isRead: bool, outcome: u32, bytes: u32): void {
  const operation: u32 = e.operation;
  add(operation, COUNT_BYTES_RECEIVED, bytes);
  // The host counts the hits and misses of a replay.
  if (!isRead || isReplaying) return;
  add(operation, outcome == MISS ? COUNT_MISSES : COUNT_HITS, 1);
  if (outcome == MISS) add(operation, COUNT_MISSED_BYTES, sizeOfKey(e.key));
  else add(operation, COUNT_HIT_BYTES, c.foundBytes);
}

/** Queues the write of a read-modify-write, or of a lookup that missed. */
function queueWrite(c: Connection, e: Entry): void {
  const second = push(c);
  memory.copy(changetype<usize>(second), changetype<usize>(e), offsetof<Entry>());
  second.flags = e.flags | SECOND;
}

/** Verifies the result of a read. Returns a FAIL_... code, or -1 if it is correct. */
function verifyRead(c: Connection, e: Entry, outcome: u32): i32 {
  countChecked();
  // No write was acknowledged before this read was sent, so a miss or a value from an earlier run is fine.
  if (e.baseVersion == 0) return -1;
  if (outcome == MISS) return allowsMisses ? -1 : <i32>FAIL_MISSING;
  if (!c.isChecked || !c.isIntact || c.valueBytes != c.valueLength || c.valueKey != e.key) return <i32>FAIL_WRONG;
  if (c.valueVersion > issuedOf(e.key)) return <i32>FAIL_WRONG;
  return c.valueVersion < e.baseVersion ? <i32>FAIL_STALE : -1;
}

/**
 * Settles a request that will get no reply, and returns whether it counts as lost. Only timeouts are reported here; the
 * host reports connection errors, because it knows their cause.
 */
export function lose(c: Connection, e: Entry, why: u32): bool {
  setHasCapacity();
  if ((e.flags & SETUP) != 0) return false;
  if ((e.flags & PRELOAD) != 0) {
    requeue(e);
    return false;
  }
  if (isReplaying) reportOutcome(e.key, ERROR, 0);
  if (why == FAIL_TIMEOUT) reportFailure(c.number, why, e.operation, 0, 0);
  if ((e.flags & MEASURED) == 0) return true;
  add(e.operation, COUNT_FAILED, 1);
  // The true latency is unknown. Record the time waited as a lower bound.
  if (why == FAIL_TIMEOUT) {
    record(e.operation, HISTOGRAM_LATENCY, now - e.intended);
    if (isOpenLoop) record(e.operation, HISTOGRAM_SERVICE, now - e.sent);
  }
  return true;
}

/** `MOVED 3999 127.0.0.1:6381`, `ASK ...`, `TRYAGAIN ...`. */
function isRedirection(text: usize, length: u32): bool {
  if (length < 4) return false;
  const word = load<u32>(text);
  // "MOVE", "ASK ", "TRYA"
  return word == 0x45564f4d || word == 0x204b5341 || word == 0x41595254;
}
