/**
 * Transactions and scripts on a server with a log (docs/replicated-scripts.md). This file connects their parts to the
 * consensus thread and to snapshots. To follow a unit, start at requests.ts.
 */
import type { UnitsNext, WindowNews } from '../../message/consensus.js';
import { AGAIN } from '../scheduler/unit.js';
import { atOnce, type Steps } from '../../acceptor/scheduling/slices.js';
import { UnitApplier } from './unit-applier.js';
import { Bodies } from './bodies.js';
import { submitWork } from './committed-unit.js';
import { DryRunQueue } from './dry-runs/queue.js';
import { type Guard, Guards } from './guards.js';
import { Proposer } from './unit-proposer.js';
import { Requests } from './requests.js';
import { readFields, writeFields } from './snapshot-fields.js';
import type { Parts } from './types.js';

export interface LoggedUnitParts {
  readonly loggedUnits: LoggedUnits;
}

export class LoggedUnits {
  readonly requests: Requests;
  readonly #server: Parts;
  readonly #bodies = new Bodies();
  readonly #guards: Guards;
  readonly #proposer: Proposer;
  readonly #dryRuns: DryRunQueue;
  readonly #applier: UnitApplier;

  constructor(server: Parts) {
    this.#server = server;
    this.#guards = new Guards(server.watches);
    this.#proposer = new Proposer(server, this.#bodies);
    this.#dryRuns = new DryRunQueue(server, this.#bodies);
    this.#applier = new UnitApplier(server, this.#bodies, this.#guards, this.#proposer, this.#dryRuns);
    this.requests = new Requests(server, this.#proposer, this.#dryRuns);
  }

  get isIdle(): boolean {
    return this.requests.isIdle && this.#proposer.isIdle && this.#dryRuns.isIdle && this.#applier.isIdle;
  }

  /** Calls `done` when the entries have been applied. The shards must have run all earlier ones. */
  async apply(next: UnitsNext, done: () => void): Promise<void> {
    const { gate, slices } = this.#server;
    const steps = this.#applier.apply(next, done);
    // During recovery, submitting all units together lets them share one lock round.
    await (gate.isLoading ? atOnce(steps) : slices.run(steps));
  }

  refuse(data: Uint8Array, error: string): void {
    void this.#server.slices.run(this.#proposer.refuse(data, error));
  }

  takeWindow(news: WindowNews): void {
    this.#dryRuns.take(news);
  }

  /** Forgets the state of a log that has ended or is replaced by a snapshot. */
  reset(): void {
    this.#guards.clear();
    this.#bodies.restore([], []);
  }

  /** Returns a snapshot's aux fields. The shards and the log must stay at its cut, whose time is `timeMs`. */
  async save(timeMs: number): Promise<Record<string, string>> {
    const guards = this.#guards;
    let intact: Guard[] = [];
    if (!guards.isEmpty) {
      await this.#withShards(timeMs, function* () {
        intact = yield* guards.listIntact(Math.floor(timeMs));
        return null;
      });
    }
    return writeFields(this.#bodies, this.#server.scripts.cache, intact);
  }

  /** Call when the shards have loaded the snapshot with these aux fields. */
  async load(fields: Readonly<Record<string, Uint8Array>>, timeMs: number): Promise<void> {
    const guards = this.#guards;
    for (const guard of readFields(fields, this.#bodies, this.#server.scripts.cache)) {
      await this.#withShards(timeMs, function* () {
        return (yield* guards.open(guard, Math.floor(timeMs))) ? null : AGAIN;
      });
    }
  }

  #withShards(timeMs: number, work: () => Steps<null | typeof AGAIN>): Promise<unknown> {
    return new Promise((done) => submitWork(this.#server, { logged: { timeMs, sequence: 0 } }, work, done));
  }
}
