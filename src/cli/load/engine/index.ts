/**
 * Exports of the load engine, which does the per-request and per-reply work of one load generator thread. The host
 * (worker/) reads sockets into this memory and writes from it; times are microseconds since the run began.
 *
 *   begin / fill    requests become due and get a connection (flow.ts, schedule.ts)
 *   build           their bytes are written (send.ts, operation.ts, program.ts, keys/, values.ts)
 *   received        replies are read (wire/), settled and counted (settle.ts, verify.ts, recorder.ts)
 */
import { connectionAt, connectionCount, entryAt, initConnections, push, SETUP, inFlight } from "./connection";
import {
  buildDatagram, datagramsSent, duplicateCount, expireDatagrams, initDatagrams, isAwaited, lateCount, lostCount,
  receiveReply, strangeCount,
} from "./datagram";
import {
  begin as beginDue, clearDirty, dirtyAt, drain as drainWaiting, fill as fillClosed, initFlow,
} from "./flow";
import { FAIL_TIMEOUT, PROTOCOL_DATAGRAM, PROTOCOL_HTTP, PROTOCOL_MEMCACHED } from "./layout";
import { isStopped, protocol, requestsLeft, setNow, stop, timeout } from "./run";
import { endSchedule, nextArrival } from "./schedule";
import { build as buildRequests } from "./send";
import { lose, setHasCapacity, preloaded } from "./settle";
import { checked } from "./verify";
import { initWaiting, unsent, requeue, waitingCount } from "./waiting";
import { endHttp, readHttp } from "./wire/http";
import { readMemcached } from "./wire/memcached";
import { readResp } from "./wire/resp";

export { allocate, seedRandom } from "./base";
export { assignWaiting, endPreload, startPreload } from "./flow";
export { give, switchDatabase, useGivenRequests } from "./given";
export { useJobs } from "./jobs";
export { drawKey, initKeys } from "./keys/draw";
export { scramble } from "./keys/scramble";
export { nodeOfKey, slotOf, slotTable } from "./keys/slot";
export { initZipf, zipfRank } from "./keys/zipf";
export { drawOperation, initOperations } from "./operation";
export { initProgram, keyBytes } from "./program";
export { cellCount, countersOf, drainHistogram, initRecorder, record } from "./recorder";
export { initRun, measure, setNow, stop } from "./run";
export { advanceSchedule, dueUntil, endSchedule, initSchedule, startSchedule } from "./schedule";
export {
  drawValueSize, initValues, setValueFiles, setValueList, setValueLogRange, setValueRange, writeFiller,
} from "./values";
export { initVerify } from "./verify";

/** Allocates the connections, each with a queue for the deepest pipeline. Call after `initRun`. */
export function initConnectionsFor(connections: u32, maxPipeline: u32): void {
  initConnections(connections, maxPipeline);
  initFlow();
  initWaiting(connections * maxPipeline);
  if (protocol == PROTOCOL_DATAGRAM) {
    for (let i: u32 = 0; i < connections; i++) initDatagrams(connectionAt(i));
  }
}

/** A connection has (re)opened. It takes requests once its `setup` handshake requests are answered. */
export function opened(number: u32, node: u32, setup: u32, time: f64): void {
  setNow(time);
  const c = connectionAt(number);
  c.isOpen = setup == 0;
  c.isBlocked = false;
  c.node = node;
  c.database = 0;
  for (let i: u32 = 0; i < setup; i++) {
    const e = push(c);
    e.flags = SETUP;
    e.operation = 0;
    e.intended = time;
    e.sent = time;
    c.sent++;
  }
  setHasCapacity();
}

/** Whether the connection is open and its handshake complete. */
export function isReady(number: u32): bool {
  return connectionAt(number).isOpen;
}

/** Number of the connection's unanswered requests. */
export function pending(number: u32): u32 {
  return inFlight(connectionAt(number));
}

/** Updates the connection's node index after a topology change. */
export function setNode(number: u32, node: u32): void {
  connectionAt(number).node = node;
}

export function setBlocked(number: u32, blocked: bool): void {
  connectionAt(number).isBlocked = blocked;
  if (!blocked) setHasCapacity();
}

/**
 * The connection has broken. Written requests fail with reason `why` (FAIL_...); unwritten ones are requeued. Returns
 * the number of lost requests.
 */
export function dropped(number: u32, why: u32, time: f64): u32 {
  setNow(time);
  const c = connectionAt(number);
  c.isOpen = false;
  let lost: u32 = 0;
  while (c.head != c.sent) lost += u32(lose(c, entryAt(c, c.head++), why));
  while (c.head != c.tail) {
    const e = entryAt(c, c.head++);
    if ((e.flags & SETUP) == 0) requeue(e);
  }
  c.sent = c.tail;
  c.mode = 0;
  c.elements = 0;
  c.lineLength = 0;
  c.found = 0;
  c.foundBytes = 0;
  c.bytes = 0;
  c.events = 0;
  c.isChecked = false;
  return lost;
}

/** Like `dropped`, but requeues every request: the server announced the close, or the node's address changed. */
export function closed(number: u32, time: f64): void {
  setNow(time);
  const c = connectionAt(number);
  c.sent = c.head;
  dropped(number, FAIL_TIMEOUT, time);
}

/** Parses the bytes of one socket read. Returns EVENT_... bits. */
export function received(number: u32, at: usize, length: u32, time: f64): u32 {
  setNow(time);
  const c = connectionAt(number);
  const end = at + length;
  c.replyStart = at;
  if (protocol == PROTOCOL_MEMCACHED) readMemcached(c, at, end);
  else if (protocol == PROTOCOL_HTTP) readHttp(c, at, end);
  else readResp(c, at, end);
  c.bytes += <u32>(end - c.replyStart);
  const events = c.events;
  c.events = 0;
  return events;
}

/** The server has sent EOF, which ends an HTTP body without a length. Returns EVENT_... bits. */
export function receivedEnd(number: u32, time: f64): u32 {
  setNow(time);
  const c = connectionAt(number);
  if (protocol == PROTOCOL_HTTP) endHttp(c);
  const events = c.events;
  c.events = 0;
  return events;
}

/** Parses the reassembled reply to request `id`, without frame headers. */
export function receivedDatagram(number: u32, id: u32, at: usize, length: u32, time: f64): void {
  setNow(time);
  receiveReply(connectionAt(number), id, at, at + length);
}

export function awaits(number: u32, id: u32): bool {
  return isAwaited(connectionAt(number), id);
}

/** Closed loop: queues the next requests on an idle connection. Returns whether there is anything to build. */
export function fill(number: u32, time: f64): bool {
  setNow(time);
  return fillClosed(connectionAt(number));
}

/** Open loop: starts the requests that are due. Returns the number of connections to build for (see `dirty`). */
export function begin(time: f64): u32 {
  setNow(time);
  return beginDue();
}

/** After `endRun`: assigns connections to pending retries. Returns the same as `begin`. */
export function drain(time: f64): u32 {
  setNow(time);
  return drainWaiting();
}

export function dirty(i: u32): u32 {
  return dirtyAt(i);
}

export function forgetDirty(): void {
  clearDirty();
}

/** Writes a connection's queued requests to `out`. Returns their length in bytes. */
export function build(number: u32, out: usize, capacity: u32): u32 {
  const c = connectionAt(number);
  const end = protocol == PROTOCOL_DATAGRAM ? buildDatagram(c, out) : buildRequests(c, out, out + capacity);
  return <u32>(end - out);
}

export function hasUnbuilt(number: u32): bool {
  const c = connectionAt(number);
  return c.sent != c.tail;
}

/** The first connection at or after `from` whose oldest request has timed out, or -1. Also expires datagrams. */
export function findTimedOut(from: u32, time: f64): i32 {
  setNow(time);
  for (let i = from; i < connectionCount; i++) {
    const c = connectionAt(i);
    if (protocol == PROTOCOL_DATAGRAM) expireDatagrams(c);
    else if (c.head != c.sent && entryAt(c, c.head).sent + timeout <= time) return i;
  }
  return -1;
}

/** Number of requests that have started but are not settled. */
export function outstanding(): f64 {
  let sum: f64 = waitingCount();
  for (let i: u32 = 0; i < connectionCount; i++) sum += inFlight(connectionAt(i));
  return sum;
}

export function preloadedKeys(): f64 {
  return preloaded;
}

export function nextDue(): f64 {
  return isStopped ? Infinity : nextArrival;
}

export function remainingRequests(): f64 {
  return requestsLeft;
}

/** Stops starting requests and ends the open loop's schedule. */
export function endRun(): void {
  stop();
  endSchedule();
}

export function checkedValues(): f64 {
  return checked;
}

export function unsentRequests(): f64 {
  return unsent;
}

/** `which`: 0 sent, 1 lost, 2 duplicate, 3 late, 4 strange (unmatched or malformed). */
export function datagramCount(which: u32): f64 {
  if (which == 0) return datagramsSent;
  if (which == 1) return lostCount;
  if (which == 2) return duplicateCount;
  return which == 3 ? lateCount : strangeCount;
}
