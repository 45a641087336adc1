/**
 * One dry run at the leader. Under one journal it replays the entries that are not applied yet, runs the proposed scripts
 * in their places among the other proposals, and rolls back. So no script waits for the commit of the one before it.
 *
 * A script that is aborted runs again *alone*: as the first of a run that has nothing to replay. Only then is it refused,
 * or moved to a script thread.
 *
 * Next: unapplied.ts and dry-runs/request-runner.ts. The entries go back through leader-runs.ts.
 */
import { constants } from 'node:buffer';
import { performance } from 'node:perf_hooks';
import type { Replication } from '../../../../acceptor/replication/replication.js';
import { runWork, type Work } from '../../../../acceptor/scheduling/work.js';
import { ShardSet } from '../../../../base/shard-set.js';
import type { RunEntry, RunWanted } from '../../../../rings/messages/leader-run.js';
import { NO_DISK_ROOM } from '../../../../rings/messages/log-entry.js';
import { FAILED, FRAMES, REFUSED } from '../../../../rings/messages/unit-records.js';
import { Failure } from '../../../../rings/messages/value.js';
import type { ScriptHost, ScriptResult } from '../../runner/run.js';
import type { Execution } from '../../scheduler/execution.js';
import { AGAIN, DONE, type Progress, REVISED, type Unit } from '../../scheduler/unit.js';
import { mustBeRerouted } from '../../scripts/limits.js';
import type { PartsRun } from '../../scripts/transaction-parts.js';
import { Abort } from '../../session/abort.js';
import type { Bodies } from '../bodies.js';
import type { Runnable } from '../dry-runs/draft.js';
import { ENTRY_MAX, type Recorder } from '../dry-runs/recorder.js';
import { RequestRunner } from '../dry-runs/request-runner.js';
import type { Guards } from '../guards.js';
import { TOO_LARGE } from '../outcome.js';
import type { Parts } from '../parts.js';
import { resultRecord, runOf } from '../script-records.js';
import { boundOf, NO_GUARD, type ScriptRecord, type Settings, type UnitRecord } from '../units-entry.js';
import type { Proposal, ProposedUnit } from './proposal.js';
import { Unapplied } from './unapplied.js';

/** No further unit starts once the scripts have run this long, or their entry has ENTRY_BYTES. Clients wait meanwhile. */
const RUN_MS = 5;
const ENTRY_BYTES = 128 * 1024;

export interface LeaderRunOwner {
  readonly server: Parts;
  readonly recorder: Recorder;
  readonly bodies: Bodies;
  readonly guards: Guards;
  /** Answers the acceptor commands of a unit's scripts. */
  answersFor(unit: ProposedUnit): ScriptHost['ask'];
  /** Called when a script thread gets the unit with this number. Returns the function that says when that is over. */
  whileLong(unit: number): () => void;
  ended(run: LeaderRun): void;
}

export class LeaderRun implements Unit {
  readonly client = undefined;
  readonly shards = new ShardSet();
  ready: Promise<void> | undefined;
  readonly wanted: RunWanted;
  /** The proposals of scripts among the entries. */
  readonly proposals: readonly Proposal[];
  needsApplied = 0;
  isCancelled = false;
  readonly #owner: LeaderRunOwner;
  readonly #runner: RequestRunner;
  /** The request that runs alone, between its attempts. */
  #alone: Runnable | undefined;
  /** When the current unit began. */
  #since = 0;

  constructor(owner: LeaderRunOwner, wanted: RunWanted, proposals: readonly Proposal[]) {
    this.#owner = owner;
    this.wanted = wanted;
    this.proposals = proposals;
    this.#runner = new RequestRunner(owner.server, owner.recorder);
    this.shards.fill(owner.server.ports.length);
  }

  get isLong(): boolean {
    return this.#alone?.isLong === true;
  }

  get #first(): Proposal {
    return this.proposals[0] as Proposal;
  }

  run(execution: Execution): Progress | Promise<Progress> {
    const { server, recorder } = this.#owner;
    const { entry, stringMax, options } = this.#first;
    this.ready = undefined;
    if (this.isCancelled) return DONE;
    if (server.executor.inline === undefined) this.ready = server.executor.load();
    else if (recorder.begin(execution, undefined, { ...entry, stringMax }, options))
      return runWork(this.#run(execution));
    else this.ready = (server.replication() as Replication).lane.caughtUp();
    return REVISED;
  }

  *#run(execution: Execution): Work<Progress> {
    try {
      const progress = this.isLong ? yield* this.#runOnThread(execution) : this.#runHere(execution);
      execution.session.rollback();
      return progress;
    } finally {
      this.#owner.recorder.end(execution, false);
    }
  }

  #runHere(execution: Execution): Progress {
    const { entries, data } = this.wanted;
    const unapplied = new Unapplied(execution.session);
    let at = 0;
    let until: number | undefined;
    execution.session.openJournal();
    try {
      for (const proposal of this.proposals) {
        for (let entry = entries[at] as RunEntry; entry !== proposal.entry; entry = entries[++at] as RunEntry)
          unapplied.replay(entry, data.subarray(entry.start, entry.end));
        unapplied.mark(proposal.entry, proposal.stringMax);
        until ??= performance.now() + RUN_MS;
        while (proposal.next !== undefined) {
          const stop = this.#runNext(proposal, execution, unapplied);
          if (stop !== undefined) return stop;
          if (proposal.bytes >= ENTRY_BYTES || performance.now() >= until) return DONE;
        }
        at++;
      }
    } catch (error) {
      if (!(error instanceof Abort)) throw error;
      this.needsApplied = (entries[at] as RunEntry).index;
    }
    return DONE;
  }

  /** Returns undefined if the run may go on. */
  #runNext(proposal: Proposal, execution: Execution, unapplied: Unapplied): Progress | undefined {
    const unit = proposal.next as ProposedUnit;
    const request = this.#alone ?? this.#requestOf(unit, proposal, unapplied);
    if (request.script !== undefined) {
      const { recording } = this.#owner.recorder;
      const { sorted } = recording;
      const ask = this.#owner.answersFor(unit);
      let start = recording.length;
      this.#since = performance.now();
      let run = request.isLong ? undefined : this.#runner.runHere(request, execution, ask);
      // Only a script that writes gets sorted replies. A read-only script that was batched with a write runs again, so
      // that it sees the same order as it would alone.
      if (recording.sorted !== sorted && request !== this.#alone && isRead(request, run)) {
        start = recording.length;
        run = this.#runner.runHere(request, execution, ask, true);
      }
      if (run === undefined || run.abort !== undefined) return this.#tryAgain(proposal, request, run);
      this.#alone = undefined;
      if (!this.#complete(proposal, request, run, start)) return DONE;
    } else {
      // A script that cannot be found has failed.
      const records = request.parts.map(
        (part, i) => (part instanceof Failure ? [FAILED, part.text] : unit.parts[i]) as UnitRecord,
      );
      proposal.complete(records);
      unapplied.replayRecords(records);
    }
    unapplied.replayRecords([unit.end]);
    return undefined;
  }

  *#runOnThread(execution: Execution): Work<Progress> {
    const proposal = this.#first;
    const unit = proposal.next as ProposedUnit;
    const [, number, guard] = unit.end;
    const request = this.#alone as Runnable;
    // The script may rely on its watched keys to end at all. A broken guard stays broken, so EXEC will reply null.
    if (guard !== NO_GUARD && !(yield* this.#owner.guards.isIntact(guard, Math.floor(proposal.entry.timeMs)))) {
      proposal.complete([]);
      return DONE;
    }
    this.#since = performance.now();
    const end = this.#owner.whileLong(number);
    try {
      const run = yield* this.#runner.runOnThread(request, execution, this.#owner.answersFor(unit));
      if (run instanceof Failure) fail(proposal, request, run);
      else if (run.abort !== undefined) return this.#tryAgain(proposal, request, run);
      else this.#complete(proposal, request, run, 0);
      return DONE;
    } finally {
      end();
    }
  }

  #requestOf({ parts: records, settings }: ProposedUnit, proposal: Proposal, unapplied: Unapplied): Runnable {
    const { server, bodies } = this.#owner;
    const parts = records.map((record, i): Runnable['parts'][number] => {
      if (record[0] === FRAMES) return { database: record[1], protocol: record[2], frames: record[3] };
      const name = (record as ScriptRecord)[5];
      const source = bodies.find(name) ?? proposal.sources.get(name) ?? unapplied.sources.get(name);
      const run = runOf(server.scripts, record as ScriptRecord, settings[i] as Settings, source);
      return run instanceof Failure ? run : { run };
    });
    const script = parts.find((part) => 'run' in part)?.run;
    const isLong = script !== undefined && server.executor.needs.find(script)?.takeLong() === true;
    return { client: undefined, parts, script, isLong, isTransaction: parts.length > 1 };
  }

  #tryAgain(proposal: Proposal, request: Runnable, run: PartsRun | undefined): Progress {
    if (proposal.entry !== this.wanted.entries[0] || proposal.hasResults) {
      this.needsApplied = proposal.entry.index - (proposal.hasResults ? 0 : 1);
      return DONE;
    }
    this.#alone = request;
    if (run?.abort === 'write') return REVISED;
    const failure = run && this.#runner.noteAbort(request, run, true);
    if (failure === undefined) return run?.abort === 'held' ? AGAIN : REVISED;
    fail(proposal, request, failure);
    return DONE;
  }

  /** Returns false if the unit is refused instead. No other may then run on its changes. */
  #complete(proposal: Proposal, { parts, isLong }: Runnable, { ends, results }: PartsRun, start: number): boolean {
    const { buffer, byteOffset } = this.#runner.segments.view;
    const micros = (performance.now() - this.#since) * 1000;
    const proposed = (proposal.next as ProposedUnit).parts;
    if (results.some((result) => result !== undefined && result.reply.length > constants.MAX_STRING_LENGTH))
      return refuse(proposal, TOO_LARGE.text);
    const records = parts.map((part, i): UnitRecord => {
      if (part instanceof Failure) return [FAILED, part.text];
      if ('frames' in part) return proposed[i] as UnitRecord;
      const from = i === 0 ? start : (ends[i - 1] as number);
      const segments = new Uint8Array(buffer, byteOffset + from, (ends[i] as number) - from);
      return resultRecord(part.run, results[i] as ScriptResult, segments, micros, isLong);
    });
    const size = records.reduce((sum, record) => sum + boundOf(record), 0);
    if (size > ENTRY_MAX) return refuse(proposal, TOO_LARGE.text);
    if (size > this.wanted.bytesMax) return refuse(proposal, NO_DISK_ROOM);
    proposal.complete(records);
    return true;
  }

  end(error: string | undefined): void {
    const proposal = this.#first;
    if (error !== undefined && !proposal.hasResults) {
      for (let unit = proposal.next; unit !== undefined; unit = proposal.next)
        proposal.complete(unit.parts.some(([tag]) => tag !== FRAMES) ? [[REFUSED, error]] : unit.parts);
    }
    this.#owner.ended(this);
  }
}

function isRead({ isTransaction }: Runnable, run: PartsRun | undefined): boolean {
  return !isTransaction && run?.results[0] !== undefined && run.results[0].hasWritten !== true;
}

/** A transaction of one script looks like a lone script, and must be refused as a whole if it is to run elsewhere. */
function fail(proposal: Proposal, { isTransaction }: Runnable, failure: Failure): void {
  proposal.complete([[isTransaction || mustBeRerouted(failure) ? REFUSED : FAILED, failure.text]]);
}

function refuse(proposal: Proposal, error: string): false {
  proposal.complete([[REFUSED, error]]);
  return false;
}
