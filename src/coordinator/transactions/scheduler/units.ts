/**
 * Chooses the unit (unit.ts) that runs next. A unit whose shards are idle runs at once, inside `submit`. Any other one
 * joins the line of its client (line.ts), and the lines that are ready run in the next lock round
 * (acceptor/internal/locking/lock-scheduler.ts), in order of arrival. A line that is not ready waits for one of these:
 *
 *   a pause of the log            pause-entry.ts
 *   `Unit.ready`                  for example, for Lua to be loaded, or for a script thread
 *   a held key                    it tries again after a pause, and after a second asks for a long lock
 *   the disk cache                disk-waits.ts
 *   another unit's long lock      it is woken when that ends, or refused with BUSY
 *
 * A client's line is *unplaced* (acceptor/turn/arrival-order.ts), so later requests wait for it. It gives that up when it
 * must wait for a key, a long lock or another script's thread, any of which may take seconds.
 *
 * A *long lock* outlasts the lock round. The framer parks other clients' requests for its shards meanwhile.
 *
 * Next: runs.ts.
 */

import { performance } from 'node:perf_hooks';
import type { Client } from '../../../acceptor/clients/client.js';
import type { LockUser } from '../../../acceptor/internal/locking/lock-scheduler.js';
import { LOADING } from '../../../acceptor/scheduling/gate.js';
import type { ShardPort } from '../../../acceptor/shards/shard-port.js';
import { debugAssert } from '../../../base/assert.js';
import { Fifo } from '../../../base/fifo.js';
import { ShardSet } from '../../../base/shard-set.js';
import { Line, ownerOf } from './line.js';
import { LockedShards } from './locked-shards.js';
import { PauseEntry } from './pause-entry.js';
import { type RunParts, Runs } from './runs.js';
import { AGAIN, CLIENT_KILLED, DONE, type Progress, REVISED, type Unit } from './unit.js';

/** No line starts after this much of a lock round, and no unit after this much run time of one client in a row. */
const SLICE_MS = 0.3;
/** A recovering node serves no data, and must apply the log faster than the cluster writes it. */
const LOADING_SLICE_MS = 10;
/**
 * A unit that meets a held key tries again after this part of the time that it has waited, within the next two bounds.
 */
const RETRY_PART = 1 / 8;
const RETRY_MIN_MS = 1;
const RETRY_MAX_MS = 20;
/** A unit that has waited this long for held keys asks for a long lock, so that no new command can hold keys. */
const PATIENCE_MS = 1000;

export class Units implements LockUser {
  readonly sliceMs = SLICE_MS;
  readonly #server: RunParts;
  readonly #runs: Runs;
  readonly #locked: LockedShards;
  readonly #pause: PauseEntry;
  /** The lines that have a unit, by `ownerOf`. */
  readonly #lines = new Map<object, Line>();
  /** The unplaced lines, in order of arrival. Only the first may run. */
  readonly #unplaced = new Set<Line>();
  /** The other lines that wait for nothing but a lock round, in the order of their turns. */
  readonly #ready = new Fifo<Line>();
  /** The shards for the next lock round. */
  readonly #wanted = new ShardSet();
  /** For INFO: the lock rounds that units have taken part in. */
  rounds = 0;
  /** True while units run. A unit that is submitted meanwhile must wait, because runs do not nest. */
  #isRunning = false;
  /** The connection of the last unit that ran at once. */
  #lastSender: number | undefined;
  /** True from `#renewSlice` until the next turn, in which `#lastSender` gets a new slice. */
  #isRenewing = false;

  constructor(server: RunParts) {
    this.#server = server;
    this.#runs = new Runs(server);
    this.#locked = new LockedShards(server.dispatcher);
    this.#pause = new PauseEntry(server.dispatcher);
  }

  get isIdle(): boolean {
    return this.#lines.size === 0;
  }

  /** For each client with units outside the log: resolves when those so far have ended. */
  unlogged(): Promise<void>[] {
    const lines = this.#lines.values().filter(({ first }) => first?.client !== undefined && first.logged === undefined);
    return lines.map((line) => line.whenPassed()).toArray();
  }

  get #clientSliceMs(): number {
    return this.#server.gate.isLoading ? LOADING_SLICE_MS : SLICE_MS;
  }

  /**
   * Runs the unit after the earlier ones of its client (or of the log), and then calls its `end`, exactly once. Both
   * may happen before this returns.
   */
  submit(unit: Unit): void {
    const line = this.#lines.size === 0 ? undefined : this.#lines.get(ownerOf(unit));
    if (line !== undefined) {
      line.push(unit, this.#server.locks.rounds);
      this.#want(unit);
    } else if (this.#mayRunNow(unit.client) && unit.isLong !== true) {
      const progress = this.#runNow(unit);
      if (progress !== DONE) this.#postpone(this.#open(unit), progress);
    } else {
      this.#wake(this.#open(unit));
    }
  }

  /**
   * Runs the unit now or never: returns false, without a call of `end`, if it would have to wait. Its `run` must return
   * DONE.
   */
  tryNow(unit: Unit): boolean {
    return !this.#lines.has(ownerOf(unit)) && this.#mayRunNow(unit.client) && this.#runNow(unit) === DONE;
  }

  /**
   * Whether a unit of this client would run inside `submit`, provided that it names no shard to start with. With a log
   * it may still have to wait for a pause, so use `tryNow` there.
   */
  mayRunAtOnce(client: Client): boolean {
    return (this.#lines.size === 0 || !this.#lines.has(client)) && this.#mayRunNow(client);
  }

  /**
   * Whether this connection's units have just run for a whole slice. Until the next turn its further units would wait
   * for a lock round, so the caller does better to stop reading from it until then.
   */
  hasUsedSlice(sender: number): boolean {
    return sender === this.#lastSender && this.#isRenewing && this.#runs.spentMs >= this.#clientSliceMs;
  }

  /** Gives the current client a new slice at once. */
  beginSlice(): void {
    this.#runs.spentMs = 0;
  }

  /**
   * Whether a unit may skip the lock round. It must not overtake staged requests, waiters that have been woken, or
   * unplaced lines.
   */
  #mayRunNow(client: Client | undefined): boolean {
    const { dispatcher, blocking } = this.#server;
    if (this.#isRunning || this.#unplaced.size !== 0 || dispatcher.hasStaged || blocking.hasReadyKeys) return false;
    const sender = client?.connection.id;
    if (sender !== this.#lastSender) this.#runs.spentMs = 0;
    this.#lastSender = sender;
    return this.#runs.spentMs < this.#clientSliceMs;
  }

  /** Runs a unit on idle shards. Returns REVISED, without a run, if it cannot have them. */
  #runNow(unit: Unit): Progress | Promise<Progress> {
    const locked = this.#locked;
    debugAssert(!this.#isRunning, 'runs do not nest');
    this.#isRunning = true;
    const canRun = (unit.logged !== undefined || this.#pause.tryEnter()) && locked.takeAll(unit.shards);
    const progress = canRun ? this.#runs.run(unit, locked) : REVISED;
    locked.unlock();
    this.#pause.leave();
    this.#isRunning = false;
    if (!this.#isRenewing && this.#runs.spentMs >= this.#clientSliceMs / 2) this.#renewSlice();
    if (progress === DONE) this.#server.blocking.serveNow(unit.client?.connection);
    return progress;
  }

  /** Gives the client a new slice in the next turn, after the other clients have been read. */
  #renewSlice(): void {
    this.#isRenewing = true;
    setImmediate(() => {
      this.#isRenewing = false;
      this.#runs.spentMs = 0;
    });
  }

  #open(unit: Unit): Line {
    const line = new Line(ownerOf(unit), this.#wake);
    line.push(unit, this.#server.locks.rounds);
    debugAssert(!this.#lines.has(line.owner), 'a client has one line');
    this.#lines.set(line.owner, line);
    if (isRequest(unit)) this.#holdOthers(line);
    return line;
  }

  #holdOthers(line: Line): void {
    this.#unplaced.add(line);
    this.#server.dispatcher.order.enter(line, line.first?.mayNeedLog === true ? 'other' : 'units');
  }

  #releaseOthers(line: Line): void {
    if (this.#unplaced.delete(line)) this.#server.dispatcher.order.leave(line);
  }

  /** The first unplaced line, if it waits only for a lock round. */
  get #oldest(): Line | undefined {
    const line = this.#unplaced.values().next().value;
    return line?.isReady === true ? line : undefined;
  }

  #want({ shards, wantsAll }: Unit): void {
    if (wantsAll === true) this.#wanted.fill(this.#server.ports.length);
    else this.#wanted.addAll(shards);
  }

  readonly #wake = (line: Line): void => {
    if (line.isParked) {
      line.isParked = false;
      this.#server.dispatcher.order.wait(() => this.#rejoin(line));
      return;
    }
    const unit = line.first as Unit;
    const isUnplaced = this.#unplaced.has(line);
    // The long lock may end before the next round, and requests that were parked earlier must go first.
    const obstacle = isUnplaced ? this.#obstacleOf(line, unit) : -1;
    if (obstacle >= 0 && !this.#getsBusy(unit)) {
      this.#waitForShard(line, unit, obstacle);
    } else {
      line.readyAfter = this.#server.locks.rounds;
      this.#want(unit);
      if (isUnplaced) line.isReady = true;
      else this.#ready.push(line);
    }
    // Also for a line that cannot run yet, because only a round ends a pause of the log.
    this.#askForLock();
  };

  /** After a long lock, a line goes on in turn with the parked requests. Returns false if it must wait for those. */
  #rejoin(line: Line): boolean {
    if (!this.#server.dispatcher.order.isAllPlaced) return false;
    this.#holdOthers(line);
    this.#wake(line);
    return true;
  }

  #askForLock(): void {
    const { locks, blocking } = this.#server;
    // With their shards in the lock round, waiters can be served between two units.
    if (!blocking.keys.isEmpty) locks.runLater(blocking);
    locks.runLater(this);
  }

  beforeRound(): readonly ShardPort[] {
    this.rounds++;
    this.#pause.admit();
    return this.#server.ports.filter(({ shard }) => this.#wanted.has(shard));
  }

  useRound(ports: readonly ShardPort[], until: number): void {
    const ready = this.#ready;
    debugAssert(!this.#isRunning, 'runs do not nest');
    this.#isRunning = true;
    this.#locked.include(ports);
    const { admits } = this.#server.locks;
    // A line that is woken again needs a later round.
    for (let line = this.#oldest; line !== undefined && admits(line.arrival); line = this.#oldest) {
      line.isReady = false;
      this.#advance(line);
      if (performance.now() >= until) break;
    }
    for (let left = ready.size; left > 0; left--) {
      const line = ready.shift() as Line;
      if (admits(line.arrival)) this.#advance(line);
      else ready.push(line);
      if (performance.now() >= until) break;
    }
    this.#locked.unlock();
    this.#runs.spentMs = 0;
    this.#isRunning = false;
  }

  afterRound(): void {
    this.#pause.leave();
    if (this.#ready.size !== 0 || this.#oldest !== undefined) this.#askForLock();
    else if (this.#unplaced.size === 0) this.#wanted.clear();
  }

  /** Runs a line's units until it is empty or must wait. */
  #advance(line: Line): void {
    const { locks, blocking } = this.#server;
    // Each line has a slice of its own, because splitting a pipeline costs a further write.
    this.#runs.spentMs = 0;
    do {
      const progress = this.#attempt(line, line.first as Unit);
      if (progress === undefined) return;
      if (progress !== DONE) {
        this.#postpone(line, progress);
        return;
      }
      if (blocking.hasReadyKeys) {
        locks.runAgain(blocking);
        blocking.waitWhileServing(line.first?.client?.connection);
      }
      if (!this.#moveOn(line)) return;
    } while (this.#runs.spentMs < this.#clientSliceMs && locks.admits(line.arrival));
    this.#wake(line);
  }

  /** Runs or refuses a line's first unit. Returns undefined if the line now waits for something that will wake it. */
  #attempt(line: Line, unit: Unit): Progress | Promise<Progress> | undefined {
    const { dispatcher } = this.#server;
    const refusal = unit.logged === undefined ? this.#refusalOf(unit) : undefined;
    if (refusal !== undefined) return this.#refuse(line, unit, refusal);
    const obstacle = this.#obstacleOf(line, unit);
    if (obstacle >= 0 && this.#getsBusy(unit)) return this.#refuse(line, unit, dispatcher.longLocks.busyError);
    if (obstacle >= 0) return this.#waitForShard(line, unit, obstacle);
    if (unit.isLong === true && line.longLock === undefined) {
      this.#askForLongLock(line, unit);
      if (unit.logged === undefined && this.#waitsForReads(line)) return undefined;
      // Requests that are already on their way to the shards could not be refused with BUSY, so they run first.
      if (dispatcher.hasStaged || !this.#locked.isCurrent) return REVISED;
    }
    if (unit.logged === undefined && !this.#pause.tryEnter()) {
      this.#pause.wait(line.wake);
      return undefined;
    }
    if (!this.#locked.takeAll(unit.shards)) return REVISED;
    const progress = this.#runs.run(unit, this.#locked);
    // Between two attempts of a unit that waits for held keys, no new command may begin.
    if (progress instanceof Promise && line.heldSince !== undefined) {
      void progress.then((settled) => settled === AGAIN || this.#dropLongLock(line));
    } else if (progress !== AGAIN) {
      this.#dropLongLock(line);
    }
    return progress;
  }

  /**
   * With a log, reads that were framed before the long lock may still wait for a read index. They go first, or they
   * would be stuck behind the unit. Returns true if the line is woken after them.
   */
  #waitsForReads(line: Line): boolean {
    const { dispatcher } = this.#server;
    const { log } = dispatcher;
    if (log === undefined || (log.reads.isEmpty && !dispatcher.hasStaged)) return false;
    this.#releaseOthers(line);
    setImmediate(() => {
      dispatcher.turn();
      log.reads.afterReads(line.wake);
    });
    return true;
  }

  /** A shard whose long lock, held or asked for by another unit, this unit must wait for. -1 if there is none. */
  #obstacleOf(line: Line, { shards, isLong, logged }: Unit): number {
    const { dispatcher, ports } = this.#server;
    const { shards: unavailable, contended } = dispatcher.longLocks;
    if (unavailable.isEmpty || shards.isEmpty) return -1;
    const longLocked = ports.findIndex((port) => port.isLongLocked && shards.has(port.shard));
    return longLocked < 0 && isLong === true && logged === undefined && line.longLock === undefined
      ? contended
      : longLocked;
  }

  #refusalOf({ client, shards }: Unit): string | undefined {
    if (this.#server.gate.isLoading && !shards.isEmpty) return LOADING;
    return client?.isKilled === true ? CLIENT_KILLED : undefined;
  }

  /** Whether a unit that meets a long lock gets BUSY instead of waiting. */
  #getsBusy(unit: Unit): boolean {
    const isBusy = unit.logged === undefined && this.#server.dispatcher.longLocks.busy.overlaps(unit.shards);
    return isBusy || unit.mayWait?.() === false;
  }

  #waitForShard(line: Line, unit: Unit, shard: number): undefined {
    this.#dropLongLock(line);
    this.#releaseOthers(line);
    line.isParked = isRequest(unit);
    this.#server.dispatcher.longLocks.wait(shard, line);
  }

  #refuse(line: Line, unit: Unit, error: string): typeof DONE {
    this.#dropLongLock(line);
    unit.end(error, 0);
    return DONE;
  }

  /** Decides what a line does next, when its first unit has not ended within `run`. */
  #postpone(line: Line, progress: Progress | Promise<Progress>): void {
    const unit = line.first as Unit;
    if (progress !== REVISED || unit.awaitsOthers === true) this.#releaseOthers(line);
    if (progress instanceof Promise) void progress.then((settled) => this.#postpone(line, settled));
    else if (progress === AGAIN) this.#retryLater(line, unit);
    else if (progress === REVISED && unit.ready !== undefined) void unit.ready.then(line.wake);
    else if (progress === REVISED || this.#moveOn(line)) this.#wake(line);
  }

  #retryLater(line: Line, unit: Unit): void {
    if (this.#runs.diskWaits?.isWaiting(unit) === true) {
      this.#dropLongLock(line);
      setTimeout(line.wake, RETRY_MIN_MS);
      return;
    }
    line.heldSince ??= performance.now();
    const waited = performance.now() - line.heldSince;
    if (waited >= PATIENCE_MS && line.longLock === undefined) this.#askForLongLock(line, unit);
    else if (waited < PATIENCE_MS) this.#dropLongLock(line);
    setTimeout(line.wake, Math.min(Math.max(waited * RETRY_PART, RETRY_MIN_MS), RETRY_MAX_MS));
  }

  /** Drops the first unit, which has ended. Returns whether others follow. */
  #moveOn(line: Line): boolean {
    line.shift();
    if (line.first !== undefined) return true;
    this.#lines.delete(line.owner);
    this.#releaseOthers(line);
    return false;
  }

  #askForLongLock(line: Line, { shards }: Unit): void {
    debugAssert(line.longLock === undefined, 'a line asks for one long lock');
    line.longLock = { shards: new ShardSet().addAll(shards) };
    this.#server.dispatcher.longLocks.add(line.longLock);
  }

  #dropLongLock(line: Line): void {
    if (line.longLock !== undefined) this.#server.dispatcher.longLocks.remove(line.longLock);
    line.longLock = undefined;
  }
}

/** Whether the unit has a place among the requests of this node's clients. */
function isRequest({ client, logged, isOrdered }: Unit): boolean {
  return logged === undefined && (client !== undefined || isOrdered === true);
}
