/**
 * Runs a unit once on locked shards, ends it, and passes on its key notes. A unit that does not end at once gets a long
 * lock on its shards.
 *
 * Next: the unit's own `run`, on an execution.ts.
 */

import { performance } from 'node:perf_hooks';
import type { Environment } from '../../../acceptor/environment.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { atOnce } from '../../../acceptor/scheduling/slices.js';
import { runWork } from '../../../acceptor/scheduling/work.js';
import { sumOfShards } from '../../../acceptor/stats/sum-of-shards.js';
import { commandId } from '../../../config/commands/table.js';
import { DISK_LOADS } from '../../../engine/layout/disk.js';
import type { BlockingParts } from '../../blocking/blocking.js';
import { DiskWaits } from './disk-waits.js';
import { Execution, type ExecutionParts } from './execution.js';
import type { LockedShards } from './locked-shards.js';
import { AGAIN, DONE, type Logged, type Progress, type Unit } from './unit.js';

export type RunParts = Environment & ExecutionParts & SchedulingParts & BlockingParts;

const PING = commandId('ping');

export class Runs {
  readonly #server: RunParts;
  /** An execution that no unit uses, so that a run allocates none. */
  #spare: Execution | undefined;
  /** Milliseconds of synchronous runs. The caller resets it. */
  spentMs = 0;
  /** Set if there is a disk cache. */
  readonly diskWaits: DiskWaits | undefined;

  constructor(server: RunParts) {
    const { config } = server;
    this.#server = server;
    if (config.current.diskCache === 0) return;
    const loads = (): number => sumOfShards(server, (exports) => exports.diskCount(DISK_LOADS));
    this.diskWaits = new DiskWaits(() => config.current.diskCacheTimeout, loads);
  }

  /**
   * Calls the unit's `run`, and its `end` too if the result is DONE. An exception is a bug: the unit is rolled back as
   * far as possible, and ends with an internal error.
   */
  run(unit: Unit, locked: LockedShards): Progress | Promise<Progress> {
    const { logged } = unit;
    const execution = this.#spare ?? new Execution(this.#server);
    const since = performance.now();
    this.#spare = undefined;
    let progress: ReturnType<Unit['run']> = DONE;
    let error: string | undefined;
    try {
      if (logged !== undefined) this.#enterLog(execution, logged);
      execution.begin(locked, unit.shards, unit.client, logged !== undefined, logged?.timeMs ?? this.#server.now());
      execution.mayAwaitDisk = this.diskWaits?.mayWait(unit) === true;
      progress = unit.run(execution);
    } catch (thrown) {
      error = this.#fail(unit, execution, thrown);
    }
    const ms = performance.now() - since;
    this.spentMs += ms;
    if (typeof progress !== 'number') return this.#lockLong(unit, execution, progress, since);
    this.#conclude(unit, execution, progress, error, ms);
    if (execution.hasResults) atOnce(execution.publish());
    this.#spare = execution;
    return progress;
  }

  /** Prepares the shards for a unit from the log. The first unit of an entry tells them the entry's index and time. */
  #enterLog({ session }: Execution, logged: Logged): void {
    session.sequence = logged.sequence;
    if (logged.mark === undefined) return;
    const { index, aheadMs, databases, stringMax = 0 } = logged.mark;
    for (const port of this.#server.ports) {
      port.engine.exports.keepUp();
      port.passKeyNotes();
      port.engine.exports.setMark(index, logged.timeMs, aheadMs, databases, stringMax);
    }
    logged.mark = undefined;
  }

  async #lockLong(
    unit: Unit,
    execution: Execution,
    run: Promise<Progress> | Promise<void>,
    since: number,
  ): Promise<Progress> {
    const { dispatcher, blocking, internal, slices } = this.#server;
    let progress: Progress = DONE;
    let error: string | undefined;
    const { ports } = execution;
    execution.lockLong();
    // With a log, a read waits until all shards have applied the committed entries. These shards apply none for now, so
    // reads of the others need not wait for them, provided that no read can reach these shards before they catch up:
    // - Earlier reads have been answered only if the unit asked for its long lock in advance (units.ts).
    // - Later units wait for a pause of the log only if there are several shards (pause-entry.ts).
    const isBypassed = unit.isLong === true && unit.logged === undefined && dispatcher.ports.length > 1;
    for (const { committed } of ports) committed.isBypassed = isBypassed;
    dispatcher.longLocks.add(execution);
    try {
      progress = (await run) ?? DONE;
      const evicting = runWork(execution.evict());
      if (evicting instanceof Promise) await evicting;
    } catch (thrown) {
      error = this.#fail(unit, execution, thrown);
    }
    const serveWaiters = blocking.expectSignals(unit.client?.connection);
    this.#conclude(unit, execution, progress, error, performance.now() - since);
    // The shards stay locked meanwhile, so that the notes of later commands follow these.
    const publishing = execution.hasResults ? slices.run(execution.publish()) : undefined;
    if (publishing instanceof Promise) await publishing;
    // A script that has arrived meanwhile may have yet to learn that it needs these shards, and would overtake their
    // waiters. With a log, an unplaced request may be waiting for these shards to apply it.
    if (dispatcher.log === undefined && !dispatcher.order.isAllPlaced) await dispatcher.order.whenPlaced();
    for (const port of ports) {
      port.committed.isBypassed = false;
      port.unlock();
    }
    for (const listener of execution.onUnlocked.splice(0)) listener();
    dispatcher.longLocks.remove(execution);
    serveWaiters();
    // A request in the ring gives the shard's thread a round for expiry and snapshots before the next long unit.
    for (const { shard } of ports) void internal.call(shard, PING, []);
    this.#spare ??= execution;
    return progress;
  }

  #conclude(unit: Unit, execution: Execution, progress: Progress, error: string | undefined, ms: number): void {
    execution.end();
    this.diskWaits?.note(unit, progress === AGAIN ? execution.awaited : 0);
    if (progress === DONE) {
      if (unit.logged !== undefined) unit.logged.sequence = execution.session.sequence;
      unit.end(error, ms * 1000);
    }
  }

  /** Returns the error for the client. */
  #fail(unit: Unit, execution: Execution, thrown: unknown): string {
    const { log, dispatcher, ports } = this.#server;
    const error = thrown instanceof Error ? thrown : new Error(JSON.stringify(thrown));
    log.bug('a transaction or script has failed unexpectedly', error);
    execution.recover(error);
    // Other nodes may have applied it, so this one must stop.
    const [port] = unit.logged === undefined ? [] : ports;
    if (port !== undefined) dispatcher.onDirectFailure?.(port, { error, changing: true, lost: [] });
    return `ERR internal error: ${error.message.split(/[\r\n]/, 1)[0]}`;
  }
}
