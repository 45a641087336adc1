/** A script thread. It runs one job at a time, with engines of its own over the memories of the shards. */

import { performance } from 'node:perf_hooks';
import { getHeapStatistics } from 'node:v8';
import { type MessagePort, parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { lowerPriority } from '../../../../base/system/priority.js';
import { RUNTIME } from '../../../../base/system/runtime.js';
import type { Command } from '../../../../config/commands/table.js';
import { portTo } from '../../../../disk/port.js';
import { BATCH_LOGGED } from '../../../../engine/layout/batch.js';
import { BudgetAccount } from '../../../../rings/budget.js';
import { collectGarbage } from '../../../../shards/wasm/collect-garbage.js';
import { Engine } from '../../../../shards/wasm/engine.js';
import type { Supervisor } from '../../../lua/index.js';
import { stepsUsed } from '../../../lua/runtime/meter.js';
import { debugRunner } from '../../runner/debug/debug-runner.js';
import type { Stop } from '../../runner/debug/messages.js';
import type { ScriptHost } from '../../runner/run.js';
import { packNotes } from '../../scheduler/note-batches.js';
import { Abort } from '../../session/abort.js';
import type { SessionHost } from '../../session/contract.js';
import { Recording } from '../../session/recording.js';
import { Session } from '../../session/session.js';
import { attempt, attemptInJournal } from '../attempt.js';
import { checkLimits, JOB_STEPS } from '../limits.js';
import { runParts } from '../transaction-parts.js';
import {
  Control,
  type Done,
  type FromThread,
  type Job,
  type Question,
  type SplitJob,
  type ThreadData,
} from './messages.js';
import { runRehearsed } from './rehearsal.js';
import { SplitSession } from './split-session.js';

/** Measurements are this part of the limit apart. A script may exceed the limit by as much. */
const INTERVAL_PART = 1 / 4;

/**
 * Enforces `script-max-memory` on a script thread. Lua's meter counts garbage too, so it only tells when to measure the
 * thread's heap.
 */
class HeapLimit {
  #limit = 0;
  /** What the thread uses without a script. */
  readonly #base = usedBytes();
  /** The meter's count beyond which `check` must be called. */
  nextCheck = 0;

  begin(limit: number): void {
    this.#limit = limit;
    this.nextCheck = limit * INTERVAL_PART;
  }

  /** `counted` includes an allocation that has yet to be made. */
  check(counted: number): void {
    if (counted <= this.nextCheck) return;
    const allowed = this.#base + this.#limit - (counted - this.nextCheck);
    // No collection makes room for an allocation above the limit.
    if (allowed < this.#base) throw new Abort('memory');
    // Bun's figures date from the last collection.
    if (RUNTIME === 'Bun' || usedBytes() > allowed) {
      collectGarbage();
      if (usedBytes() > allowed) throw new Abort('memory');
    }
    this.nextCheck = counted + this.#limit * INTERVAL_PART;
  }
}

/** Long strings that come from buffers lie outside the heap. */
function usedBytes(): number {
  const heap = getHeapStatistics();
  return heap.used_heap_size + heap.external_memory;
}

/** How much nicer this thread is than the others, which should get a core at once. */
const NICENESS = 5;

const port = parentPort as MessagePort;
const { module, acceptor, memories, disk, words, answers } = workerData as ThreadData;
const engines = memories.map(
  (memory, shard) => new Engine(module, memory, new BudgetAccount(acceptor, shard), portTo(disk, shard)),
);
for (const engine of engines) {
  engine.onLostWrite = () => {
    for (const { exports } of engines) exports.refuseData();
  };
}
const control = new Control(words);

class Host implements SessionHost, ScriptHost, Supervisor {
  readonly interval = 20_000;
  readonly #session: Session = new Session(engines, this);
  #job!: Job;
  /** What the long commands of a dry run's current script count for. */
  #jobSteps = 0;

  run(job: Job): Done {
    const since = performance.now();
    this.#job = job;
    const session = this.#session;
    if (job.dryRun !== undefined) return { ...this.#runDry(job.dryRun), ms: performance.now() - since };
    let result = this.#attempt(session);
    if (result === 'full' && (job.settings.flags & BATCH_LOGGED) !== 0) {
      result = runRehearsed({ module, session, attempt: this.#attempt });
    }
    const { flushed, sequence } = session;
    const notes = packNotes(session.end(job.continues));
    return { type: 'done', result, notes, flushed, sequence, ms: performance.now() - since };
  }

  #runDry({ parts, limits }: NonNullable<Job['dryRun']>): Omit<Done, 'ms'> {
    const session = this.#session;
    const recording = new Recording();
    recording.begin(limits);
    session.recording = recording;
    session.sequence = 0;
    session.begin(this.#job.settings);
    session.openJournal();
    const run = runParts(parts, session, {
      runScript: (script) => {
        this.#jobSteps = 0;
        heap.begin(this.#job.maxMemory);
        return attemptInJournal({ run: script }, session, this);
      },
      step: () => checkKilled(),
    });
    session.rollback();
    session.recording = undefined;
    const segments = new Uint8Array(recording.bytes.buffer, 0, run.abort === undefined ? recording.length : 0);
    const notes = packNotes(session.end(true));
    // The caller reads `dryRun`. The result only says that the thread has not failed.
    return { type: 'done', result: 'long', dryRun: { ...run, segments }, notes, flushed: undefined, sequence: 0 };
  }

  readonly #attempt = (session: Session): Done['result'] => {
    const job = this.#job;
    heap.begin(job.maxMemory);
    session.sequence = job.sequence;
    session.begin(settingsOf(job));
    return attempt(job, session, this, job.history && debugRunner(job.history, pause));
  };

  get maxBytes(): number {
    return this.#job.limits?.bytes ?? heap.nextCheck;
  }

  check(steps: number, bytes: number): void {
    const { limits } = this.#job;
    checkKilled();
    if (limits === undefined) heap.check(bytes);
    else checkLimits(limits, steps, bytes);
    this.#checkSteps(steps);
  }

  step(): void {
    checkKilled();
    this.#jobSteps += JOB_STEPS;
    this.#checkSteps(stepsUsed());
  }

  #checkSteps(steps: number): void {
    const { dryRun } = this.#job;
    if (dryRun !== undefined && steps + this.#jobSteps > dryRun.limits.steps) throw new Abort('steps');
  }

  acquire(shard: number): void {
    if (!this.#job.shards.includes(shard) && askAcceptor({ type: 'shard', shard }) !== true) throw new Abort('shard');
  }

  anyShard(): number {
    return this.#job.anyShard;
  }

  held(): never {
    throw new Abort('held');
  }

  ask({ id }: Command, args: readonly string[], protocol: number): string {
    checkKilled();
    return askAcceptor({ type: 'command', command: id, args, protocol }) as string;
  }

  beforeWrite(): void {
    if (this.#job.isProbe === true) throw new Abort('write');
    // A debugged script or a dry run can always be killed.
    if (this.#job.history === undefined && this.#job.dryRun === undefined) control.hasWritten.set(1);
  }
}

function runSplit({ run, maxMemory, maxSteps }: SplitJob): Done {
  heap.begin(maxMemory);
  const supervisor: ScriptHost & Supervisor = {
    interval: host.interval,
    get maxBytes(): number {
      return heap.nextCheck;
    },
    check: (steps, bytes) => {
      checkKilled();
      heap.check(bytes);
      if (steps > maxSteps) throw new Abort('steps');
    },
    ask: (...question) => host.ask(...question),
  };
  splitSession.beginScript(run);
  let result = attemptInJournal({ run }, splitSession, supervisor);
  try {
    splitSession.endScript();
  } catch (error) {
    if (!(error instanceof Abort)) throw error;
    result = error.reason;
  }
  return { type: 'done', result, notes: new Uint8Array(0), flushed: undefined, sequence: 0, ms: 0 };
}

function checkKilled(): void {
  if (control.isKilled.get() !== 0) throw new Abort('killed');
}

/** With a log, shards take writes only from logged units. A debugged script may pass for one: it never commits. */
function settingsOf({ settings, history, run }: Job): Job['settings'] {
  return history?.mode === 'yes' && run.conditions.hasLog
    ? { ...settings, flags: settings.flags | BATCH_LOGGED }
    : settings;
}

function pause(stop: Stop): readonly string[] {
  const command = askAcceptor({ type: 'stop', ...stop });
  if (command === undefined) throw new Abort('debug');
  return command as readonly string[];
}

function askAcceptor(question: Question): unknown {
  port.postMessage(question);
  for (;;) {
    control.answered.announce();
    const received = receiveMessageOnPort(answers);
    if (received !== undefined) return received.message[0];
    control.answered.wait(Number.POSITIVE_INFINITY);
  }
}

const host = new Host();
const splitSession = new SplitSession(module, host, (question) => {
  checkKilled();
  return askAcceptor(question);
});
const heap = new HeapLimit();
port.on('message', (job: Job | SplitJob) => {
  const done = 'isSplit' in job ? runSplit(job) : host.run(job);
  const reply = typeof done.result === 'string' ? '' : done.result.reply;
  const moved = typeof reply === 'string' ? [done.notes] : [done.notes, reply];
  if (done.dryRun !== undefined) moved.push(done.dryRun.segments);
  port.postMessage(
    done,
    moved.map(({ buffer }) => buffer as ArrayBuffer),
  );
});
port.postMessage({ type: 'ready' } satisfies FromThread);
lowerPriority(NICENESS);
