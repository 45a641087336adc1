/**
 * One dry run: takes requests from the head of the queue, runs them in order under one journal, and rolls back. What
 * they have written becomes one entry. A single node without `appendfsync always` usually commits and applies that
 * within the same lock round (`#commitHere`). Otherwise it is proposed.
 *
 * Next: request-runner.ts. The result goes to `ended` in queue.ts.
 */

import { performance } from 'node:perf_hooks';
import type { Replication } from '../../../../acceptor/replication/replication.js';
import { runWork, type Work } from '../../../../acceptor/scheduling/work.js';
import { ShardSet } from '../../../../base/shard-set.js';
import type { Mark } from '../../../../rings/messages/commit.js';
import { Failure } from '../../../../rings/messages/value.js';
import { copyBetween, type MemoryViews } from '../../../../shards/wasm/copy.js';
import type { Code, ScriptHost } from '../../runner/run.js';
import type { Execution } from '../../scheduler/execution.js';
import { AGAIN, CLIENT_KILLED, DONE, type Logged, type Progress, REVISED, type Unit } from '../../scheduler/unit.js';
import { type PartsRun, viewsOf } from '../../scripts/transaction-parts.js';
import { awaitsParts } from '../committed-unit.js';
import { type Outcome, type PartResult, WATCH_CHANGED } from '../outcome.js';
import type { DirectParts } from './direct-burst.js';
import type { Draft, Recorded, Request } from './draft.js';
import { avoidsHolds, mayShareUnit, replayOwn, senderOf } from './replay.js';
import { RequestRunner } from './request-runner.js';

/** No further request starts after this long, or once the entry has ENTRY_BYTES. Other clients wait meanwhile. */
const RUN_MS = 1.5;
const ENTRY_BYTES = 128 * 1024;
/** Replaces RUN_MS where each entry waits for a sync or for peers, which takes milliseconds itself. */
const PROPOSED_RUN_MS = 5;
const KILLED = new Failure(CLIENT_KILLED);

export interface DryRunResult {
  /** No request can run now. */
  readonly error?: string;
  /** Set if any request has run. It comes with the entry to propose, or with the outcomes if that needs no proposal. */
  readonly draft?: Draft;
  readonly entry?: Uint8Array;
  readonly outcomes?: readonly PartResult[][];
  /** How long applying the entry has taken, if it was committed here. */
  readonly replayMicros?: number | undefined;
}

export interface DryRunOwner extends DirectParts {
  /** The run takes its requests from here. */
  readonly waiting: Request[];
  /** Called while a script thread has the shards. Returns the function that says when that is over. */
  whileLong(): () => void;
  ended(result: DryRunResult): void;
}

export class DryRun implements Unit {
  readonly client = undefined;
  /** Set once the entry is committed. A failure of the unit must then stop the node. */
  logged: Logged | undefined;
  readonly shards = new ShardSet();
  readonly isLong: boolean;
  readonly isOrdered: boolean;
  ready: Promise<void> | undefined;
  /** It has begun to run, and keeps the shards locked until it ends. */
  hasShards = false;
  readonly #owner: DryRunOwner;
  readonly #log: Replication;
  readonly #recorded: Recorded[] = [];
  /** Requests that have ended without a run. */
  readonly #refused: (readonly [Request, Outcome])[] = [];
  readonly #runner: RequestRunner;
  /** The last recorded request may wake waiters, so no other one follows it in this entry. */
  #wakes = false;
  #result: DryRunResult = {};

  constructor(owner: DryRunOwner, log: Replication) {
    this.#owner = owner;
    this.#log = log;
    this.#runner = new RequestRunner(owner.server, owner.recorder);
    this.isLong = owner.waiting[0]?.isLong === true;
    this.isOrdered = log.lane.end.tail !== undefined;
    this.shards.fill(owner.server.ports.length);
  }

  run(execution: Execution): Progress | Promise<Progress> {
    const { server, recorder, waiting } = this.#owner;
    if (waiting.length === 0) return DONE;
    const needsLua = server.executor.inline === undefined && waiting[0]?.script !== undefined;
    const mark = needsLua ? undefined : recorder.begin(execution, undefined);
    if (mark !== undefined) return runWork(this.#run(execution, mark));
    this.ready = needsLua ? server.executor.load() : this.#log.lane.caughtUp();
    return REVISED;
  }

  *#run(execution: Execution, mark: Mark): Work<Progress> {
    const { server, recorder, entries } = this.#owner;
    this.hasShards = true;
    try {
      const isHeld = yield* this.#record(execution);
      execution.session.rollback();
      execution.session.recording = undefined;
      if (this.#recorded.length === 0) {
        this.hasShards = !isHeld;
        return isHeld ? AGAIN : DONE;
      }
      const draft = { mark, requests: this.#recorded, segments: this.#runner.segments, wakes: this.#wakes };
      const scripts = this.#scriptsThatWrote();
      const entry = scripts && entries.write(mark, this.#runner.segments, this.#end, scripts);
      const isFree = yield* avoidsHolds(execution, this.#runner.segments, 0, this.#end);
      if (isFree && (entry === undefined ? this.#isFinal : this.#commitHere(entry, mark, scripts))) {
        execution.beginLogged(senderOf(this.#recorded), mark.timeMs);
        const since = performance.now();
        const outcomes = yield* replayOwn(server, execution, this.#runner.segments, this.#recorded);
        this.#result = { draft, outcomes, replayMicros: this.logged && (performance.now() - since) * 1000 };
      } else {
        const proposal = entry ?? entries.write(mark, this.#runner.segments, this.#end, []);
        this.#result = { draft: { ...draft, segments: this.#ownSegments() }, entry: proposal };
      }
      return DONE;
    } finally {
      recorder.end(execution, this.logged !== undefined);
    }
  }

  /**
   * Runs and records requests from the head of the queue. Returns true if it has stopped at a key that is cold, or
   * that a long read holds.
   */
  *#record(execution: Execution): Work<boolean> {
    const { server, recorder, waiting } = this.#owner;
    const { session } = execution;
    const began = performance.now();
    const runMs = this.#log.lane.end.tail === undefined ? PROPOSED_RUN_MS : RUN_MS;
    for (let since = began; waiting.length !== 0 && this.#takes(waiting[0] as Request);) {
      const request = waiting[0] as Request;
      const isFirst = this.#recorded.length === 0;
      const refusal = yield* this.#refusalOf(request, execution);
      if (refusal !== undefined) {
        this.#refused.push([waiting.shift() as Request, refusal]);
        continue;
      }
      if (awaitsParts(execution, request.parts)) return true;
      if (isFirst && request.script !== undefined && !this.isLong) session.openJournal();
      const start = recorder.recording.length;
      const run = this.isLong
        ? yield* this.#runOnThread(request, execution)
        : this.#runner.runHere(request, execution, this.#answersFor(request));
      if (run instanceof Failure || run.abort !== undefined) return this.#noteAbort(request, run, isFirst);
      const now = performance.now();
      this.#recorded.push({ request, start, ends: run.ends, results: run.results, micros: (now - since) * 1000 });
      waiting.shift();
      since = now;
      this.#wakes = this.isLong ? server.blocking.hasWaiters : session.wakes;
      if (this.#wakes || this.isLong || now - began >= runMs) break;
    }
    return false;
  }

  /** Whether the request may be the next of this run. Only the first one can check watches. */
  #takes(request: Request): boolean {
    const { server, recorder } = this.#owner;
    const last = this.#recorded.at(-1)?.request;
    if (request.isLong !== this.isLong) return false;
    if (last === undefined) return request.script === undefined || server.executor.inline !== undefined;
    if (request.watcher !== undefined || (request.script === undefined) !== (last.script === undefined)) return false;
    if (recorder.recording.loggedBytes >= ENTRY_BYTES) return false;
    return this.#log.lane.end.tail === undefined || mayShareUnit(server, last, request);
  }

  /** The outcome of a request that must not run. Undefined if it may. */
  *#refusalOf({ client, watcher }: Request, { session }: Execution): Work<Outcome | undefined> {
    if (client.isKilled) return KILLED;
    return watcher === undefined || (yield* this.#owner.server.watches.areUnchanged(watcher, session.nowMs))
      ? undefined
      : WATCH_CHANGED;
  }

  *#runOnThread(request: Request, execution: Execution): Work<PartsRun | Failure> {
    const end = this.#owner.whileLong();
    try {
      return yield* this.#runner.runOnThread(request, execution, this.#answersFor(request));
    } finally {
      end();
    }
  }

  /** Refuses the request, or prepares its next run. Returns true if that must wait for a held key. */
  #noteAbort(request: Request, run: PartsRun | Failure, isFirst: boolean): boolean {
    const failure = run instanceof Failure ? run : this.#runner.noteAbort(request, run, isFirst);
    if (failure !== undefined) this.#refused.push([this.#owner.waiting.shift() as Request, failure]);
    return !(run instanceof Failure) && run.abort === 'held';
  }

  #answersFor({ client }: Request): ScriptHost['ask'] {
    return (command, args, protocol) => this.#owner.server.scripts.ask(client, command, args, protocol);
  }

  /** The scripts that the entry must name. Undefined if nothing has written, so that no entry is needed. */
  #scriptsThatWrote(): Code[] | undefined {
    const scripts: Code[] = [];
    let writes = false;
    for (const { request, results } of this.#recorded) {
      for (const [i, part] of request.parts.entries()) {
        const hasWritten = 'frames' in part || results[i]?.hasWritten === true;
        writes ||= hasWritten;
        if (!hasWritten || !('run' in part) || part.run.functionName !== undefined) continue;
        if (!scripts.includes(part.run.code)) scripts.push(part.run.code);
      }
    }
    return writes ? scripts : undefined;
  }

  /** Where the segments of the recorded requests end. */
  get #end(): number {
    const last = this.#recorded.at(-1) as Recorded;
    return last.ends.at(-1) ?? last.start;
  }

  /** Whether a run without writes may be answered now. If not, an empty entry proves that it has seen the latest data. */
  get #isFinal(): boolean {
    const { server } = this.#owner;
    const recorded = this.#recorded;
    return (
      this.#log.lane.hasLease() &&
      recorded.every(
        ({ request }, i) => i === 0 || mayShareUnit(server, (recorded[i - 1] as Recorded).request, request),
      )
    );
  }

  /**
   * Appends and commits the entry on the acceptor. Returns false unless this is a single node whose log is free for
   * that now.
   */
  #commitHere(entry: Uint8Array, mark: Mark, scripts: readonly Code[] = []): boolean {
    const { end } = this.#log.lane;
    if (end.tail?.tryTake() !== true) return false;
    const isCommitted = end.append(entry, mark);
    end.tail.giveBack();
    if (!isCommitted) return false;
    this.logged = { timeMs: mark.timeMs, sequence: 0 };
    this.#owner.entries.adoptScripts(scripts);
    return true;
  }

  /** The segments in a buffer of their own, because the recorder's is reused before the entry is applied. */
  #ownSegments(): MemoryViews {
    if (this.#runner.segments !== this.#owner.recorder.recording) return this.#runner.segments;
    const copy = viewsOf(new Uint8Array(this.#end));
    copyBetween(copy, 0, this.#runner.segments, 0, this.#end);
    return copy;
  }

  end(error: string | undefined): void {
    for (const [request, outcome] of this.#refused) request.settle(outcome, 0);
    if (error === undefined) {
      this.#owner.ended(this.#result);
      return;
    }
    for (const { request } of this.#recorded) request.settle(new Failure(error), 0);
    this.#owner.ended({ error });
  }
}
