/** Starts requests (open loop: on schedule; closed loop: when a connection is idle) and assigns connections. */
import {
  COUNTED, Connection, connectionAt, connectionCount, Entry, MEASURED, PRELOAD, push, inFlight,
} from "./connection";
import { allocateZeroed, randomBelow } from "./base";
import { hasJobs, POP, PUSH, requestsPerDraw, roleFor, roleOf } from "./jobs";
import {
  cursor as sequence, drawKey, setCursor, insertedFrom, isSequential, keyAt, newKey, recordInsert, partitionSize,
} from "./keys/draw";
import { nodeOfKey } from "./keys/slot";
import { FAIL_TIMEOUT, HISTOGRAM_LATENESS, KIND_INSERT, KIND_SCAN } from "./layout";
import { drawOperation, kindOf, scanOf } from "./operation";
import { keyBytes, keyLength } from "./program";
import { record } from "./recorder";
import {
  refundRequests, isClustered, isMeasured, isOpenLoop, isStopped, now, pipeline, preloadOperation,
  requestsLeft, takeRequests, timeout,
} from "./run";
import { advanceSchedule, nextArrival } from "./schedule";
import { countSent } from "./send";
import { hasCapacity, lose, setFull, capacitySince } from "./settle";
import { isWaitingFull, isWaitingHalfFull, countUnsent, takeWaiting, requeue, waitingCount } from "./waiting";

/** Cluster: how many keys of other nodes are skipped before the search for a key of this node stops. */
const TRIES: u32 = 512;
const NODES_MAX: u32 = 1024;

/** Per node: the next key index for the preload or the sequential distribution. */
let cursors: usize = 0;
/** Per node: the next key index to insert. */
let insertCursors: usize = 0;
let preloading: bool = false;

/** Per node and role: the last pass over the waiting queue that found it full. That pass searches no further. */
let fullNodes: usize = 0;
let pass: u32 = 0;

let cursor: u32 = 0;
let dirty: usize = 0;
export let dirtyCount: u32 = 0;

export function initFlow(): void {
  cursors = allocateZeroed(NODES_MAX * 8);
  insertCursors = allocateZeroed(NODES_MAX * 8);
  fullNodes = allocateZeroed(NODES_MAX * 2 * 4);
  dirty = allocateZeroed(connectionCount * 4);
}

export function startPreload(): void {
  preloading = true;
}

export function endPreload(): void {
  preloading = false;
  memory.fill(cursors, 0, NODES_MAX * 8);
}

function nodeOf(key: u64): u32 {
  return nodeOfKey(keyBytes(key), keyLength());
}

@inline
function isFor(c: Connection, key: u64): bool {
  return !isClustered || nodeOf(key) == c.node;
}

/** The node's next key to insert. With a cursor each, nodes do not wait for one another and skip no key. */
function newKeyOf(node: u32): u64 {
  const at = insertCursors + (<usize>node << 3);
  let index = max(load<u64>(at), insertedFrom);
  let tries: u32 = TRIES;
  while (nodeOf(keyAt(index)) != node && --tries != 0) index++;
  if (tries != 0) recordInsert(index);
  store<u64>(at, index + 1);
  return keyAt(index);
}

const ANY_NODE: u32 = u32.MAX_VALUE;

/** Draws the operation and key of a new request. An insert gets a key that belongs to `node`. */
function draw(e: Entry, intended: f64, node: u32): void {
  const operation = hasJobs ? POP : drawOperation();
  const kind = kindOf(operation);
  e.operation = <u8>operation;
  e.intended = intended;
  e.key = <u32>(kind != KIND_INSERT ? drawKey() : node == ANY_NODE ? newKey() : newKeyOf(node));
  e.scan = kind == KIND_SCAN ? <u16>(1 + randomBelow(scanOf(operation))) : 0;
  e.flags = 0;
  if (isMeasured(intended)) {
    e.flags = MEASURED;
    takeRequests(requestsPerDraw());
  }
}

function setDirty(c: Connection): void {
  if (c.isDirty) return;
  c.isDirty = true;
  store<u32>(dirty + <usize>(dirtyCount++ << 2), c.number);
}

export function dirtyAt(i: u32): u32 {
  const number = load<u32>(dirty + <usize>(i << 2));
  connectionAt(number).isDirty = false;
  return number;
}

export function clearDirty(): void {
  dirtyCount = 0;
}

/** Closed loop: queues the next requests once all are answered. Returns whether there is anything to write. */
export function fill(c: Connection): bool {
  if (!c.isOpen || c.isBlocked || isStopped || inFlight(c) != 0) return c.sent != c.tail;
  let capacity = pipeline;
  for (let waiting = waitingCount(); waiting != 0 && capacity != 0; waiting--) {
    const e = takeWaiting();
    if (!isFor(c, e.key) || roleFor(e) != roleOf(c)) {
      requeue(e);
      continue;
    }
    memory.copy(changetype<usize>(push(c)), changetype<usize>(e), offsetof<Entry>());
    capacity--;
  }
  if (preloading) fillPreload(c, capacity);
  else if (roleOf(c) != PUSH) fillDrawn(c, capacity);
  return c.sent != c.tail;
}

function fillDrawn(c: Connection, capacity: u32): void {
  if (!isClustered || !isSequential()) {
    fillWithNodeKeys(c, capacity);
    return;
  }
  const at = cursors + (<usize>c.node << 3);
  setCursor(load<u64>(at));
  fillWithNodeKeys(c, capacity);
  store<u64>(at, sequence);
}

function fillWithNodeKeys(c: Connection, capacity: u32): void {
  let tries: u32 = TRIES;
  while (capacity != 0 && requestsLeft > 0) {
    const e = push(c);
    draw(e, now, isClustered ? c.node : ANY_NODE);
    if (isFor(c, e.key)) {
      capacity--;
      continue;
    }
    c.tail--;
    if ((e.flags & MEASURED) != 0) refundRequests(requestsPerDraw());
    if (--tries == 0) return;
  }
}

function fillPreload(c: Connection, capacity: u32): void {
  const at = cursors + (<usize>c.node << 3);
  let index = load<u64>(at);
  const keys = partitionSize();
  while (capacity != 0 && index < keys) {
    const key = keyAt(index++);
    if (!isFor(c, key)) continue;
    const e = push(c);
    e.operation = <u8>preloadOperation;
    e.intended = now;
    e.key = <u32>key;
    e.scan = 0;
    e.flags = PRELOAD;
    capacity--;
  }
  store<u64>(at, index);
}

@inline
function canTake(c: Connection, node: u32, role: u32): bool {
  return c.isOpen && !c.isBlocked && inFlight(c) < pipeline && (!isClustered || c.node == node) && roleOf(c) == role;
}

/** Finds a connection with pipeline capacity, round-robin. Returns null if there is none. */
function findConnection(node: u32, role: u32 = 0): Connection | null {
  // Keep the pushes for one pipeline of pops in one write.
  const last = connectionAt(cursor);
  if (role == PUSH && last.isDirty && canTake(last, node, role)) return last;
  for (let i: u32 = 0; i < connectionCount; i++) {
    if (++cursor >= connectionCount) cursor = 0;
    const c = connectionAt(cursor);
    if (canTake(c, node, role)) return c;
  }
  return null;
}

/** Open loop: starts the requests that are due. Returns the number of dirty connections. */
export function begin(): u32 {
  assignWaiting();
  while (nextArrival <= now && !isStopped && requestsLeft > 0) {
    if (isClustered ? !beginRouted() : !beginNext()) break;
    for (let n = requestsPerDraw(); n != 0; n--) advanceSchedule();
  }
  return dirtyCount;
}

function beginNext(): bool {
  const c = hasCapacity ? findConnection(0) : null;
  if (c == null) {
    setFull();
    return false;
  }
  const e = push(c);
  draw(e, nextArrival, ANY_NODE);
  // Time spent waiting for a free connection does not count as generator lateness.
  if ((e.flags & MEASURED) != 0) record(0, HISTOGRAM_LATENESS, now - Math.max(nextArrival, capacitySince));
  setDirty(c);
  return true;
}

let drawn: Entry = changetype<Entry>(0);

/** Cluster: routes by key. A request for a full node is queued, so that it does not block those for other nodes. */
function beginRouted(): bool {
  // Half of the queue is reserved for the pushes of pops in flight.
  if (hasJobs ? isWaitingHalfFull() : isWaitingFull()) return false;
  if (changetype<usize>(drawn) == 0) drawn = changetype<Entry>(allocateZeroed(offsetof<Entry>()));
  draw(drawn, nextArrival, ANY_NODE);
  const c = findConnection(nodeOf(drawn.key));
  if (c == null) {
    requeue(drawn);
  } else {
    memory.copy(changetype<usize>(push(c)), changetype<usize>(drawn), offsetof<Entry>());
    if ((drawn.flags & MEASURED) != 0) record(0, HISTOGRAM_LATENESS, now - nextArrival);
    setDirty(c);
  }
  return true;
}

/** Gives waiting requests to connections with capacity. Returns the number of dirty connections. */
export function assignWaiting(): u32 {
  pass++;
  for (let waiting = waitingCount(); waiting != 0; waiting--) {
    const e = takeWaiting();
    const node = isClustered ? nodeOf(e.key) : 0;
    const full = fullNodes + <usize>((node * 2 + roleFor(e)) << 2);
    let c: Connection | null = null;
    if (load<u32>(full) != pass) c = findConnection(node, roleFor(e));
    if (c == null) store<u32>(full, pass);
    if (c != null) {
      memory.copy(changetype<usize>(push(c)), changetype<usize>(e), offsetof<Entry>());
      setDirty(c);
    } else if (e.intended + timeout < now && (e.flags & PRELOAD) == 0) {
      // The push of a pop that was never written.
      if (hasJobs && e.operation == POP && e.flags == MEASURED) countUnsent(1);
      e.sent = e.intended;
      countSent(e);
      lose(connectionAt(0), e, FAIL_TIMEOUT);
    } else {
      requeue(e);
    }
  }
  return dirtyCount;
}

/** After the run: drops waiting requests that were never sent, except pushes. Assigns those and retries (MOVED). */
export function drain(): u32 {
  for (let waiting = waitingCount(); waiting != 0; waiting--) {
    const e = takeWaiting();
    if ((e.flags & COUNTED) != 0 || roleFor(e) == PUSH) requeue(e);
    else if (isOpenLoop && (e.flags & MEASURED) != 0) countUnsent(requestsPerDraw());
  }
  return assignWaiting();
}
