/**
 * The requests of a replay. The host chooses them and their connections, writes their bytes, and learns their outcomes.
 * The engine reads the replies, and counts and times them. An entry's `key` is the host's id for the request, and its
 * `version` the request's size.
 */
import { COUNTED, connectionAt, MEASURED, PROBE, push, SECOND, SETUP } from "./connection";

export let isReplaying: bool = false;

export function useGivenRequests(): void {
  isReplaying = true;
}

/** Queues a request. `isFill`: it is the write after a miss. */
export function give(
  number: u32, id: u32, operation: u32, bytes: u32, intended: f64, isMeasured: bool, isCounted: bool, isFill: bool,
  isProbe: bool,
): void {
  const e = push(connectionAt(number));
  e.key = id;
  e.version = bytes;
  e.operation = <u8>operation;
  e.intended = intended;
  e.flags = (isMeasured ? MEASURED : 0) | (isCounted ? COUNTED : 0) | (isFill ? SECOND : 0) | (isProbe ? PROBE : 0);
}

/** Returns whether the next request must begin with a SELECT, and if so expects its reply. */
export function switchDatabase(number: u32, database: u32): bool {
  const c = connectionAt(number);
  if (c.database == database) return false;
  c.database = database;
  const e = push(c);
  e.version = 0;
  e.operation = 0;
  e.flags = SETUP;
  return true;
}

/** Writes a request at `to`. Returns the end address. */
@external("env", "write")
export declare function writeGiven(id: u32, to: usize): usize;

/** `outcome` is an OUTCOME_... code. Returns false if the request goes on, with a fill or another attempt. */
@external("env", "outcome")
export declare function reportOutcome(id: u32, outcome: u32, valueBytes: u32): bool;
