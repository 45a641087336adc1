/** Runs a unit once on shards that are owned, and keeps them for as long as it takes. */

import { performance } from 'node:perf_hooks';
import { commandId } from '../../commands/table.js';
import { REPORT_BUG } from '../../logger/index.js';
import type { BlockingParts } from '../../blocking/blocking.js';
import type { Environment } from '../../acceptor/environment.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { atOnce } from '../../acceptor/scheduling/slices.js';
import { runWork } from '../../acceptor/scheduling/work.js';
import { Loan, type LoanParts } from './execution.js';
import type { OwnedShards } from './locked-shards.js';
import { DONE, type Logged, type Progress, type Unit } from './unit.js';

export type RunParts = Environment & LoanParts & SchedulingParts & BlockingParts;

const PING = commandId('ping');

export class Runs {
  readonly #server: RunParts;
  #spare: Loan | undefined;
  /** Milliseconds of synchronous runs. The caller resets it. */
  spentMs = 0;

  constructor(server: RunParts) {
    this.#server = server;
  }

  /** With DONE, the unit has been ended. */
  run(unit: Unit, owned: OwnedShards): Progress | Promise<Progress> {
    const { logged } = unit;
    const loan = this.#spare ?? new Loan(this.#server);
    const since = performance.now();
    this.#spare = undefined;
    let progress: ReturnType<Unit['run']> = DONE;
    let error: string | undefined;
    try {
      if (logged !== undefined) this.#enterLog(loan, logged);
      loan.begin(owned, unit.shards, unit.client, logged !== undefined, logged?.timeMs ?? this.#server.now());
      progress = unit.run(loan);
    } catch (thrown) {
      error = this.#fail(unit, loan, thrown);
    }
    const ms = performance.now() - since;
    this.spentMs += ms;
    if (typeof progress !== 'number') return this.#keep(unit, loan, progress, since);
    this.#conclude(unit, loan, progress, error, ms);
    if (loan.hasResults) atOnce(loan.publish());
    this.#spare = loan;
    return progress;
  }

  #enterLog({ session }: Loan, logged: Logged): void {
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

  async #keep(unit: Unit, loan: Loan, run: Promise<Progress> | Promise<void>, since: number): Promise<Progress> {
    const { dispatcher, blocking, internal, slices } = this.#server;
    let progress: Progress = DONE;
    let error: string | undefined;
    const { ports } = loan;
    loan.keep();
    // Only such a unit has waited for earlier reads, and only with several shards do later units wait for the log.
    const isBypassed = unit.isLong === true && unit.logged === undefined && dispatcher.ports.length > 1;
    for (const { committed } of ports) committed.isBypassed = isBypassed;
    dispatcher.reservations.add(loan);
    try {
      progress = (await run) ?? DONE;
      const evicting = runWork(loan.evict());
      if (evicting instanceof Promise) await evicting;
    } catch (thrown) {
      error = this.#fail(unit, loan, thrown);
    }
    const serveWaiters = blocking.expectSignals(unit.client?.connection);
    this.#conclude(unit, loan, progress, error, performance.now() - since);
    // The shards stay kept meanwhile, so that the notes of later commands follow these.
    const publishing = loan.hasResults ? slices.run(loan.publish()) : undefined;
    if (publishing instanceof Promise) await publishing;
    for (const port of ports) {
      port.committed.isBypassed = false;
      port.giveBack();
    }
    for (const listener of loan.onReturned.splice(0)) listener();
    dispatcher.reservations.remove(loan);
    serveWaiters();
    // A request in the ring gives the shard's thread a round for expiry and snapshots before the next long unit.
    for (const { shard } of ports) void internal.call(shard, PING, []);
    this.#spare ??= loan;
    return progress;
  }

  #conclude(unit: Unit, loan: Loan, progress: Progress, error: string | undefined, ms: number): void {
    loan.end();
    if (progress === DONE) {
      if (unit.logged !== undefined) unit.logged.sequence = loan.session.sequence;
      unit.end(error, ms * 1000);
    }
  }

  /** Returns the error for the client. */
  #fail(unit: Unit, loan: Loan, thrown: unknown): string {
    const { log, dispatcher, ports } = this.#server;
    const error = thrown instanceof Error ? thrown : new Error(JSON.stringify(thrown));
    log.warning('a transaction or script has failed unexpectedly', {
      error: error.stack ?? error.message,
      action: REPORT_BUG,
    });
    loan.recover(error);
    // Other nodes may have applied it, so this one must stop.
    const [port] = unit.logged === undefined ? [] : ports;
    if (port !== undefined) dispatcher.onDirectFailure?.(port, { error, changing: true, lost: [] });
    return `ERR internal error: ${error.message.split(/[\r\n]/, 1)[0]}`;
  }
}
