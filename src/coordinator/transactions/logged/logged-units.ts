/**
 * Transactions and scripts on a server with a log. This file connects their parts to the consensus thread and to
 * snapshots.
 *
 * Next: requests.ts for a client's unit, and unit-applier.ts for a committed entry.
 */

import { atOnce, type Steps } from '../../../acceptor/scheduling/slices.js';
import { runWork } from '../../../acceptor/scheduling/work.js';
import type { LongLock } from '../../../acceptor/turn/long-locks.js';
import { ShardSet } from '../../../base/shard-set.js';
import type { ReservationNews, UnitsNext } from '../../../rings/messages/consensus.js';
import type { RunLasts } from '../../../rings/messages/leader-run.js';
import { UNCONFIRMED } from '../../../rings/messages/log-entry.js';
import { Failure } from '../../../rings/messages/value.js';
import type { Code } from '../runner/run.js';
import { AGAIN } from '../scheduler/unit.js';
import { type ScriptCache, scriptOf } from '../scripts/cache.js';
import { Bodies } from './bodies.js';
import { submitWork } from './committed-unit.js';
import { DryRunQueue } from './dry-runs/queue.js';
import { type Guard, Guards } from './guards.js';
import { LeaderRuns } from './leader/leader-runs.js';
import { NO_RESULTS, type Outcome } from './outcome.js';
import type { Parts } from './parts.js';
import { Requests } from './requests.js';
import { UnitApplier } from './unit-applier.js';
import { UnitProposer } from './unit-proposer.js';

/** A leader that has not reported a script for this many ticks is taken for gone. */
const SILENT_TICKS = 10;
const INDEX_FIELD = 'ringshard-units';
const SOURCE_PREFIX = 'ringshard-script-';

/** Lists of SHA-1s. `loaded` and `cached` are in the script cache, from SCRIPT LOAD and from EVAL. */
type Index = Record<'young' | 'old' | 'loaded' | 'cached', readonly string[]> & { readonly guards: readonly Guard[] };

const EMPTY: Index = { young: [], old: [], loaded: [], cached: [], guards: [] };

/** Stores sources, loaded scripts and guards in the aux fields of a log's snapshot: an index, and a field per source. */
function writeFields(bodies: Bodies, cache: ScriptCache, guards: readonly Guard[]): Record<string, string> {
  const fields: Record<string, string> = {};
  const store = ({ sha, source }: Code): string => {
    fields[SOURCE_PREFIX + sha] = source;
    return sha;
  };
  const [young = [], old = []] = bodies.generations.map((codes) => codes.map(store));
  const cached = [...old, ...young].filter((sha) => cache.find(sha) !== undefined);
  fields[INDEX_FIELD] = JSON.stringify({ young, old, loaded: cache.kept.map(store), cached, guards } satisfies Index);
  return fields;
}

/** Replaces the contents of `bodies` and `cache`, and returns the guards. */
function readFields(
  fields: Readonly<Record<string, Uint8Array>>,
  bodies: Bodies,
  cache: ScriptCache,
): readonly Guard[] {
  const text = (name: string): string => Buffer.from(fields[name] as Uint8Array).toString();
  const codeOf = (sha: string): Code => ({ sha, source: text(SOURCE_PREFIX + sha) });
  const { young, old, loaded, cached, guards }: Index = INDEX_FIELD in fields ? JSON.parse(text(INDEX_FIELD)) : EMPTY;
  bodies.restore(young.map(codeOf), old.map(codeOf));
  cache.clear();
  for (const sha of loaded) {
    const script = scriptOf(codeOf(sha).source, sha);
    if (!(script instanceof Failure)) cache.load(script);
  }
  for (const sha of cached) cache.remember((bodies.find(sha) as Code).source);
  return guards;
}

export interface LoggedUnitParts {
  readonly loggedUnits: LoggedUnits;
}

export class LoggedUnits {
  readonly requests: Requests;
  readonly #server: Parts;
  readonly #bodies = new Bodies();
  readonly #guards: Guards;
  readonly #proposer: UnitProposer;
  readonly #dryRuns: DryRunQueue;
  readonly #applier: UnitApplier;
  readonly leader: LeaderRuns;
  /** Set while the leader is busy with a script of this node. */
  #busy: (LongLock & { readonly timer: NodeJS.Timeout }) | undefined;

  constructor(server: Parts) {
    this.#server = server;
    this.#guards = new Guards(server.watches);
    this.#proposer = new UnitProposer(server, this.#bodies);
    this.#dryRuns = new DryRunQueue(server, this.#bodies);
    this.#applier = new UnitApplier(server, this.#bodies, this.#guards, this.#proposer, this.#dryRuns);
    this.leader = new LeaderRuns(server, this.#bodies, this.#guards);
    this.requests = new Requests(server, this.#proposer, this.#dryRuns);
  }

  get isIdle(): boolean {
    return (
      this.requests.isIdle &&
      this.#proposer.isIdle &&
      this.#dryRuns.isIdle &&
      this.#applier.isIdle &&
      this.leader.isIdle
    );
  }

  /** Drops what a huge unit has left behind, unless any unit is under way. */
  trim(): void {
    if (!this.isIdle) return;
    this.#dryRuns.recorder.recording.reset();
    this.leader.recorder.recording.reset();
  }

  /** Calls `done` when the entries have been applied. The shards must have run all earlier ones. */
  async apply(next: UnitsNext, done: () => void): Promise<void> {
    this.#endBusy();
    const steps = this.#applier.apply(next, done);
    // During recovery, submitting all units together lets them share one lock round.
    await (this.#server.gate.isLoading ? atOnce(steps) : runWork(steps));
  }

  /** Fails the units of an entry that the log has rejected, or whose outcome is unknown. */
  refuse(data: Uint8Array, error: string): void {
    void this.#server.slices.run(this.#proposer.refuse(data, error));
  }

  /** Whether reads wait for a dry run. */
  get holdsReads(): boolean {
    return this.#dryRuns.holdsReads;
  }

  whenReadable(): Promise<string | undefined> {
    return this.#dryRuns.whenReadable();
  }

  /** See `UnitProposer.flush`. */
  flush(): void {
    this.#proposer.flush();
  }

  /** The leader is still running a unit of this node. Other clients learn of that as if it ran here. */
  noteRunning({ unit, ms, busy }: RunLasts): void {
    const { config, dispatcher, ports } = this.#server;
    if (ms > config.current.clusterWriteTimeout) this.#proposer.refuseAfter(unit, UNCONFIRMED);
    this.#busy?.timer.refresh();
    if (busy === '' || this.#busy !== undefined || !this.leader.isIdle) return;
    const timer = setTimeout(() => this.#endBusy(), SILENT_TICKS * config.current.clusterTick).unref();
    this.#busy = { shards: new ShardSet().fill(ports.length), busy, timer };
    dispatcher.longLocks.add(this.#busy);
  }

  #endBusy(): void {
    if (this.#busy === undefined) return;
    clearTimeout(this.#busy.timer);
    this.#server.dispatcher.longLocks.remove(this.#busy);
    this.#busy = undefined;
  }

  takeReservation(news: ReservationNews): void {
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
        return NO_RESULTS;
      });
    }
    return writeFields(this.#bodies, this.#server.scripts.cache, intact);
  }

  /** Call when the shards have loaded the snapshot with these aux fields. */
  async load(fields: Readonly<Record<string, Uint8Array>>, timeMs: number): Promise<void> {
    const guards = this.#guards;
    for (const guard of readFields(fields, this.#bodies, this.#server.scripts.cache)) {
      await this.#withShards(timeMs, function* () {
        return (yield* guards.open(guard, Math.floor(timeMs))) ? NO_RESULTS : AGAIN;
      });
    }
  }

  #withShards(timeMs: number, work: () => Steps<Outcome | typeof AGAIN>): Promise<unknown> {
    return new Promise((done) => submitWork(this.#server, { logged: { timeMs, sequence: 0 } }, work, done));
  }
}
