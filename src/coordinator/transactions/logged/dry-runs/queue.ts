/**
 * Dry runs on the client's node, for a single node that commits on its acceptor, and for any node at feature level 8.
 *
 * The scripts and transactions that wait for a dry run, and the one entry that is in flight. A run's entry counts only
 * as the successor of the last entry that the run has seen, its *base*. A run first assumes that nobody else writes. If
 * another entry takes its place, its requests run again, and later runs ask the leader for a *log reservation*, in
 * which it appends nothing else, until they find the log quiet again.
 *
 * Next: dry-run.ts, which calls `ended`. That posts the entry to consensus/propose/dry-runs.ts, with `tell` in
 * replication/replication.ts. The committed entry comes back to `apply`, which replays its writes (replay.ts) and
 * answers the clients with the results of the dry run.
 */

import type { Replication } from '../../../../acceptor/replication/replication.js';
import type { Work } from '../../../../acceptor/scheduling/work.js';
import { debugAssert } from '../../../../base/assert.js';
import type { ReservationNews } from '../../../../rings/messages/consensus.js';
import { Failure } from '../../../../rings/messages/value.js';
import { WRITES_SEGMENTS } from '../../../../rings/messages/writes-entry.js';
import type { MemoryViews } from '../../../../shards/wasm/copy.js';
import type { Execution } from '../../scheduler/execution.js';
import { AGAIN, type Logged } from '../../scheduler/unit.js';
import type { ScriptRequest } from '../../scripts/task.js';
import { discardingSink, viewsOf } from '../../scripts/transaction-parts.js';
import type { UpcomingKeys } from '../../scripts/upcoming-keys.js';
import type { Bodies } from '../bodies.js';
import { type Done, submitWork } from '../committed-unit.js';
import { NO_RESULTS, type Outcome, type PartResult } from '../outcome.js';
import type { Parts } from '../parts.js';
import { WritingScripts } from '../writing-scripts.js';
import { DirectBurst } from './direct-burst.js';
import type { Draft, Recorded, Request } from './draft.js';
import { DryRun, type DryRunOwner, type DryRunResult } from './dry-run.js';
import { Recorder } from './recorder.js';
import { avoidsHolds, mayShareUnit, replay, replayOwn, senderOf } from './replay.js';
import { WritesEntries } from './writes-entries.js';

export class DryRunQueue implements DryRunOwner {
  readonly server: Parts;
  readonly writers: WritingScripts = new WritingScripts();
  readonly recorder: Recorder;
  readonly entries: WritesEntries;
  readonly waiting: Request[] = [];
  /**
   * `running`: a dry run has been submitted. `proposed`: its entry has not been applied yet. `serving`: the entry has
   * woken waiters, whose pops go before the next run.
   */
  #state: 'idle' | 'running' | 'proposed' | 'serving' = 'idle';
  /** The draft whose entry has been proposed and has not come back. */
  #draft: Draft | undefined;
  /** The number of the draft's entry (`sequenceOf`), by which it is recognized when it comes back. */
  #draftSequence = 0;
  /**
   * Set while a single node has left an entry with this base to the consensus thread. No run starts until that thread
   * has decided it, and given the end of the log back.
   */
  #tailAfter: number | undefined;
  #reservation: 'none' | 'asked' | 'granted' = 'none';
  /** Other entries have come between the last runs, so the next one asks for a reservation. */
  #isContended = false;
  /** The index of this queue's last entry that has been applied. */
  #lastIndex = 0;
  #isScheduled = false;
  /** The run that was submitted last, until it has ended. */
  #current: DryRun | undefined;
  /** The request that was added last, while the queue is busy. */
  #newest: Request | undefined;
  /** Reads that wait for the queue, oldest first, each with the last request before it. */
  readonly #reads = new Map<(error: string | undefined) => void, Request | undefined>();

  constructor(server: Parts, bodies: Bodies) {
    this.server = server;
    this.recorder = new Recorder(server);
    this.entries = new WritesEntries(bodies, server.scripts.cache);
    server.dispatcher.order.hurriers.add(
      (isUnit) => !isUnit && server.dispatcher.order.isUnplaced(this) && this.#advance(),
    );
  }

  get isIdle(): boolean {
    return this.#state === 'idle' && this.#reservation === 'none' && this.waiting.length === 0;
  }

  /** Whether later requests wait for the queued units. */
  get isUnplaced(): boolean {
    const isBusy = this.#state === 'running' || this.#state === 'proposed' || this.waiting.length !== 0;
    return isBusy && !this.server.dispatcher.order.isAllPlaced && this.#log.lane.end.tail !== undefined;
  }

  /**
   * Whether a read must wait for `whenReadable`. A run's long lock does not suffice: it ends before a proposed entry has
   * been applied, and a read that is delayed on its way to the lock may come in between.
   */
  get holdsReads(): boolean {
    return this.isUnplaced || (this.#current?.hasShards === true && this.#current.isOrdered);
  }

  get #log(): Replication {
    return this.server.replication() as Replication;
  }

  add(request: Request): void {
    this.waiting.push(request);
    this.#newest = request;
    this.#schedule();
  }

  /**
   * On a single node, later requests wait until the queued units have been committed. During a dry run, the scheduler
   * of units holds them back instead.
   */
  #keepOrder(): void {
    const { order } = this.server.dispatcher;
    const isWaiting = this.#state === 'proposed' || (this.#state !== 'running' && this.waiting.length !== 0);
    if (isWaiting && this.#log.lane.end.tail !== undefined) order.enter(this, 'units');
    else order.leave(this);
    // A read that lined up behind a run would see the rolled-back data, if that ends with a proposal.
    if (this.#state === 'running') return;
    if (!isWaiting) this.#newest = undefined;
    if (!this.isUnplaced) this.#releaseReads();
    else if (this.#state !== 'proposed') this.#releaseReads(this.waiting);
  }

  /** Lets the reads go on that have arrived before all of `later`. */
  #releaseReads(later: readonly (Request | undefined)[] = [], error?: string): void {
    for (const [resolve, last] of this.#reads) {
      if (later.includes(last)) return;
      this.#reads.delete(resolve);
      resolve(error);
    }
  }

  /** Resolves when a read can no longer overtake the requests that are queued now, or with a BUSY error. */
  whenReadable(): Promise<string | undefined> {
    return new Promise((resolve) => this.#reads.set(resolve, this.#newest));
  }

  /** Runs as many of the scripts as a single node can commit at once. Undefined if it cannot do that now. */
  runBurst(requests: readonly ScriptRequest[], keys: UpcomingKeys): DirectBurst | undefined {
    const log = this.#log;
    if (this.#state !== 'idle' || this.#reservation !== 'none' || log.lane.proposals.hasUnsettled()) return undefined;
    const burst = new DirectBurst(this, log.lane.end, requests, keys);
    if (!this.server.units.tryNow(burst)) return undefined;
    if (burst.isLogged) this.#noteEntry(burst.ms * 1000);
    return burst;
  }

  /**
   * Counts an entry that the acceptor has committed itself. `micros` bounds what its replay will take after a restart.
   */
  #noteEntry(micros: number): void {
    const { lane, evictor } = this.#log;
    lane.entries++;
    this.server.ports[0]?.meter.countApplying(micros);
    evictor.check();
  }

  /** Advances in the next turn, so that all requests of this one share a run. */
  #schedule(): void {
    this.#keepOrder();
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.#advance();
    });
  }

  /**
   * Starts the next run if nothing is in its way, or asks for the reservation that it needs, or gives an unneeded
   * reservation back.
   */
  #advance(): void {
    const first = this.waiting[0];
    this.#keepOrder();
    if (this.#state === 'running' || this.#draft?.wakes === true || this.#tailAfter !== undefined) return;
    if (first === undefined || this.#state === 'serving') {
      if (this.#state !== 'proposed') this.#release();
    } else if (this.#reservation === 'none' && (this.#isContended || first.isLong)) {
      this.#reservation = 'asked';
      this.#log.tell({ type: 'reservation', action: 'ask' });
    } else if (this.#state === 'idle' && this.#reservation !== 'asked') {
      this.#run();
    }
  }

  #run(): void {
    const { dispatcher, units } = this.server;
    // Earlier writes go first. No later ones can be added meanwhile.
    if (dispatcher.order.isUnplaced(this) && this.#reservation === 'none' && this.#log.lane.proposals.hasUnsettled()) {
      this.#schedule();
      return;
    }
    this.#state = 'running';
    this.#keepOrder();
    this.#current = new DryRun(this, this.#log);
    units.submit(this.#current);
  }

  #release(): void {
    if (this.#reservation !== 'granted') return;
    this.#reservation = 'none';
    this.#log.tell({ type: 'reservation', action: 'release' });
  }

  /**
   * Renews the reservation while a script thread runs the first request, and refuses those behind it with BUSY like all
   * others. Returns the function that ends this.
   */
  whileLong(): () => void {
    const { config, dispatcher } = this.server;
    const timer = setInterval(() => {
      this.#log.tell({ type: 'reservation', action: 'renew' });
      const { busy, busyError } = dispatcher.longLocks;
      if (busy.isEmpty) return;
      refuse(this.waiting.splice(1), busyError);
      this.#releaseReads([], busyError);
    }, config.current.clusterTick);
    return () => clearInterval(timer);
  }

  ended({ error, draft, entry, outcomes, replayMicros }: DryRunResult): void {
    debugAssert(this.#state === 'running', 'there is one dry run at a time');
    this.#current = undefined;
    this.#state = 'idle';
    if (error !== undefined) refuse(this.waiting.splice(0), error);
    if (draft !== undefined && entry !== undefined) {
      this.#state = 'proposed';
      this.#draft = draft;
      this.#draftSequence = this.entries.sequenceOf(entry);
      if (this.#log.lane.end.tail !== undefined) this.#tailAfter = draft.mark.index - 1;
      this.#reservation = 'none';
      this.#log.tell({ type: 'reservation', action: 'propose', data: this.entries.detach(entry) });
      this.#log.lane.entries++;
    } else if (draft !== undefined && outcomes !== undefined) {
      this.#release();
      this.#answer(draft, draft.requests, outcomes);
      if (replayMicros !== undefined) this.#noteEntry(replayMicros);
    } else if (this.waiting.length === 0) {
      // With the reservation of a killed script, a later run would overtake the writes that it holds back.
      this.#release();
    }
    this.#schedule();
  }

  /**
   * Takes what the consensus thread reports about the reservation, or about a proposed entry that will not take effect.
   */
  take(news: ReservationNews): void {
    if (news.news !== 'refused' && news.base === this.#tailAfter) this.#tailAfter = undefined;
    if (news.news === 'granted') {
      this.#reservation = 'granted';
      this.#isContended = news.base !== this.#lastIndex && this.#log.lane.end.tail === undefined;
    } else if (news.news === 'refused') {
      this.#reservation = 'none';
      refuse(this.waiting.splice(0), news.error);
    } else if (this.#draft?.mark.index === news.base + 1) {
      const requests = this.#draft.requests.map(({ request }) => request);
      this.#draft = undefined;
      this.#state = 'idle';
      this.#isContended = true;
      if (news.news === 'failed') refuse(requests, news.error);
      else this.waiting.unshift(...requests);
    }
    this.#advance();
  }

  /** Submits the units of a committed entry. `begin` returns the function that ends one. */
  apply(data: Uint8Array, logged: Logged, begin: () => Done): void {
    const { server } = this;
    const entry = viewsOf(data);
    const end = this.entries.read(entry);
    const draft = this.entries.sequenceOf(data) === this.#draftSequence ? this.#draft : undefined;
    if (draft === undefined) {
      submitWork(server, { logged }, (execution) => replayOthers(execution, entry, end), begin());
      return;
    }
    if (logged.mark?.index !== draft.mark.index || logged.timeMs !== draft.mark.timeMs)
      throw new Error(`the writes for entry ${draft.mark.index} have come back at another place or time`);
    this.#draft = undefined;
    const { requests } = draft;
    for (let from = 0, to = 1; from < requests.length; to++) {
      const next = requests[to]?.request;
      if (next !== undefined && mayShareUnit(server, (requests[to - 1] as Recorded).request, next)) continue;
      this.#submitOwn(draft, requests.slice(from, to), logged, begin());
      from = to;
    }
  }

  #submitOwn(draft: Draft, requests: readonly Recorded[], logged: Logged, done: Done): void {
    const { server } = this;
    const { segments } = draft;
    const last = requests.at(-1) as Recorded;
    let outcomes: PartResult[][] = [];
    function* work(execution: Execution): Work<Outcome | typeof AGAIN> {
      if (!(yield* avoidsHolds(execution, segments, requests[0]?.start ?? 0, last.ends.at(-1) ?? 0))) return AGAIN;
      outcomes = yield* replayOwn(server, execution, segments, requests);
      return NO_RESULTS;
    }
    submitWork(server, { client: senderOf(requests), logged }, work, (outcome, micros) => {
      if (last === draft.requests.at(-1)) this.#noteApplied(draft);
      if (outcome instanceof Failure) for (const { request } of requests) request.settle(outcome, 0);
      else this.#answer(draft, requests, outcomes);
      done(outcome, micros);
    });
  }

  /**
   * Notes that the draft's entry has been applied. The next run may build on it before the consensus thread hears of
   * that.
   */
  #noteApplied({ mark }: Draft): void {
    const { lane, evictor } = this.#log;
    lane.end.noteApplied(mark);
    this.#lastIndex = mark.index;
    this.#state = 'idle';
    evictor.check();
    this.#schedule();
  }

  /** The request that wakes waiters is answered when they are served, so that nothing overtakes them. */
  #answer(draft: Draft, requests: readonly Recorded[], outcomes: readonly PartResult[][]): void {
    const waking = draft.wakes ? draft.requests.at(-1) : undefined;
    for (const [i, recorded] of requests.entries()) {
      const settle = (): void => recorded.request.settle(outcomes[i] as PartResult[], recorded.micros);
      if (recorded === waking) this.#afterServing(settle);
      else settle();
    }
  }

  #afterServing(settle: () => void): void {
    this.#state = 'serving';
    this.#release();
    // The shards' signals for the waiters are passed on only after the unit's end, so they are not known yet.
    setImmediate(() =>
      this.server.blocking.whenServed(() => {
        this.#state = 'idle';
        settle();
        this.#advance();
      }),
    );
  }
}

function refuse(requests: readonly Request[], error: string): void {
  const failure = new Failure(error);
  for (const request of requests) request.settle(failure, 0);
}

function* replayOthers(execution: Execution, entry: MemoryViews, end: number): Work<Outcome | typeof AGAIN> {
  if (!(yield* avoidsHolds(execution, entry, WRITES_SEGMENTS, end))) return AGAIN;
  yield* replay(execution.session, entry, WRITES_SEGMENTS, end, discardingSink(execution.session));
  return NO_RESULTS;
}
