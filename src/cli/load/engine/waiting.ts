/**
 * Queue of requests that are due but have no connection: their cluster node is full, they were redirected, or their
 * connection broke before they were written. The pushes of jobs.ts start here too.
 */
import { allocate } from "./base";
import { ENTRY_SIZE, Entry } from "./connection";
import { isReplaying, reportOutcome } from "./given";
import { OUTCOME_RETURNED } from "./layout";

const CAPACITY_MIN: u32 = 65536;
/** A power of two. */
let capacity: u32 = CAPACITY_MIN;
let queue: usize = 0;
let head: u32 = 0;
let tail: u32 = 0;
/** Number of requests never sent, because this queue was full or the run ended first. */
export let unsent: f64 = 0;

/** Allocates space for at least `requests` entries. */
export function initWaiting(requests: u32): void {
  capacity = CAPACITY_MIN;
  while (capacity < requests) capacity <<= 1;
  queue = allocate(capacity * ENTRY_SIZE);
}

export function waitingCount(): u32 {
  return tail - head;
}

export function isWaitingFull(): bool {
  return tail - head == capacity;
}

export function isWaitingHalfFull(): bool {
  return tail - head >= capacity / 2;
}

export function requeue(e: Entry): void {
  // Only the host knows which requests must stay behind this one.
  if (isReplaying) {
    reportOutcome(e.key, OUTCOME_RETURNED, 0);
    return;
  }
  if (isWaitingFull()) {
    countUnsent(1);
    return;
  }
  memory.copy(changetype<usize>(at(tail++)), changetype<usize>(e), offsetof<Entry>());
}

export function countUnsent(requests: u32): void {
  unsent += requests;
}

function at(number: u32): Entry {
  return changetype<Entry>(queue + <usize>(number & (capacity - 1)) * ENTRY_SIZE);
}

/** Dequeues the oldest entry. It is valid until the next enqueue. */
export function takeWaiting(): Entry {
  return at(head++);
}
