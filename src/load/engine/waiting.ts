/**
 * Queue of requests that are due but have no connection: their cluster node is full, they were redirected, or their
 * connection broke before they were written.
 */
import { allocate } from "./base";
import { ENTRY_SIZE, Entry } from "./connection";

const PLACES_LEAST: u32 = 65536;
/** A power of two. */
let places: u32 = PLACES_LEAST;
let queue: usize = 0;
let head: u32 = 0;
let tail: u32 = 0;
/** Number of requests never sent, because this queue was full or the run ended first. */
export let unsent: f64 = 0;

/** Allocates space for at least `requests` entries. */
export function initWaiting(requests: u32): void {
  places = PLACES_LEAST;
  while (places < requests) places <<= 1;
  queue = allocate(places * ENTRY_SIZE);
}

export function waitingCount(): u32 {
  return tail - head;
}

export function isWaitingFull(): bool {
  return tail - head == places;
}

export function waitAgain(e: Entry): void {
  if (isWaitingFull()) {
    noteUnsent();
    return;
  }
  memory.copy(changetype<usize>(at(tail++)), changetype<usize>(e), offsetof<Entry>());
}

export function noteUnsent(): void {
  unsent++;
}

function at(number: u32): Entry {
  return changetype<Entry>(queue + <usize>(number & (places - 1)) * ENTRY_SIZE);
}

/** Dequeues the oldest entry. It is valid until the next enqueue. */
export function takeWaiting(): Entry {
  return at(head++);
}
