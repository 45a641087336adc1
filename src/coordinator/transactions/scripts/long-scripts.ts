/** The scripts that have left the acceptor: when they become busy, and how they are killed. */
import { performance } from 'node:perf_hooks';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { LongLock } from '../../../acceptor/turn/long-locks.js';
import { ShardSet } from '../../../base/shard-set.js';
import { TIMER_MAX_MS } from '../../../base/timer.js';
import { Failure } from '../../../rings/messages/value.js';
import { SHUT_DOWN } from './limits.js';
import { nameOf } from './needs.js';
import type { ScriptTask } from './task.js';
import type { ScriptThread } from './threads/thread.js';

export type Kind = 'SCRIPT' | 'FUNCTION';

export const NOT_BUSY: Failure = new Failure('NOTBUSY No scripts in execution right now.');
const HAS_WRITTEN = new Failure(
  'UNKILLABLE Sorry the script already executed write commands against the dataset. You can either wait the script ' +
    'termination or kill the server in a hard way using the SHUTDOWN NOSAVE command.',
);
const IS_LOGGED = new Failure('UNKILLABLE The busy script is being applied from the log. It ends at its step limit.');

/**
 * A script on a script thread, or between two runs there. Once it is busy, it is registered as a long lock whose
 * shards answer BUSY.
 */
export class LongScript implements LongLock {
  readonly task: ScriptTask;
  readonly kind: Kind;
  readonly busy: string;
  readonly since = performance.now();
  /** The shards that are locked for it. */
  readonly shards = new ShardSet();
  /** Undefined while its thread starts, and between two runs. */
  thread: ScriptThread | undefined;
  /** Set when it is killed. */
  error: Failure | undefined;
  /** The script has run for longer than `busy-reply-threshold`. */
  isOverdue = false;
  timer: NodeJS.Timeout | undefined;
  /** Called when it becomes overdue or ends. */
  readonly listeners: (() => void)[] = [];

  constructor(task: ScriptTask) {
    this.task = task;
    this.kind = task.run.functionName === undefined ? 'SCRIPT' : 'FUNCTION';
    this.busy = `BUSY Redis is busy running a script. You can only call ${this.kind} KILL or SHUTDOWN NOSAVE.`;
  }

  /** It runs call by call, on no shard (eval/split-script.ts). */
  get isSplit(): boolean {
    return 'call' in this.task;
  }

  /** A split script is never busy, or PING would fail while it merely waits for a lock or a leader. */
  get isBusy(): boolean {
    return this.isOverdue && !this.isSplit;
  }

  kill(error: Failure): void {
    this.error ??= error;
    this.thread?.interrupt();
  }

  changed(): Promise<void> {
    return new Promise((resolve) => this.listeners.push(resolve));
  }
}

export class LongScripts {
  readonly #server: Environment & RequestParts;
  /** Oldest first. */
  readonly running = new Set<LongScript>();
  #isStopping = false;
  #stopTimer: NodeJS.Timeout | undefined;

  constructor(server: Environment & RequestParts) {
    this.#server = server;
  }

  begin(task: ScriptTask): LongScript {
    const script = new LongScript(task);
    const busyMs = task.dryRun?.limits.busyMs ?? Number(this.#server.config.current.busyReplyThreshold);
    const threshold = Math.min(busyMs, TIMER_MAX_MS);
    if (threshold > 0) script.timer = setTimeout(() => this.#turnOverdue(script), threshold).unref();
    if (this.#isStopping) stop(script);
    this.running.add(script);
    return script;
  }

  /** Call when the script's shards have changed. */
  update(script: LongScript): void {
    if (script.isBusy) this.#server.dispatcher.longLocks.add(script);
  }

  /** Call when the script gives up its shards. */
  leaveShards(script: LongScript): void {
    this.#server.dispatcher.longLocks.remove(script);
    script.shards.clear();
    this.update(script);
  }

  end(script: LongScript): void {
    clearTimeout(script.timer);
    this.running.delete(script);
    this.#server.dispatcher.longLocks.remove(script);
    for (const listener of script.listeners.splice(0)) listener();
  }

  #turnOverdue(script: LongScript): void {
    const ms = Math.round(performance.now() - script.since);
    const text = `Slow script detected: still in execution after ${ms} milliseconds. ${script.kind} KILL may end it`;
    this.#server.log.warning(text, { name: nameOf(script.task.run) });
    script.isOverdue = true;
    this.update(script);
    for (const listener of script.listeners.splice(0)) listener();
  }

  /**
   * Kills the overdue scripts of a kind, and resolves when they have ended. As in Redis, a script that finishes within
   * the threshold is never killed: the request waits for it.
   */
  async kill(kind: Kind): Promise<Failure | undefined> {
    let scripts = [...this.running];
    while (scripts.length !== 0 && !scripts.some(isDue)) {
      await Promise.race(scripts.map((script) => script.changed()));
      scripts = scripts.filter((script) => this.running.has(script));
    }
    const due = scripts.filter(isDue);
    const victims = due.filter((script) => refusalToKill(script, kind) === undefined);
    if (victims.length === 0) return due[0] === undefined ? NOT_BUSY : refusalToKill(due[0], kind);
    for (const script of victims) this.#killForUser(script);
    await Promise.all(victims.map((script) => script.changed()));
    return undefined;
  }

  /** The script for which the log waits. */
  get dryRun(): LongScript | undefined {
    return [...this.running].find(({ task }) => task.dryRun !== undefined);
  }

  /** For another node's client: kills the overdue script for which the log waits. Returns whether there is one. */
  killDryRun(kind: Kind): boolean {
    const script = this.dryRun;
    if (script?.kind !== kind || !isDue(script)) return false;
    this.#killForUser(script);
    return true;
  }

  #killForUser(script: LongScript): void {
    const name = nameOf(script.task.run);
    this.#server.log.warning(`Lua script killed by user with ${script.kind} KILL`, { name });
    script.kill(new Failure(`ERR Script killed by user with SCRIPT KILL... script: ${name}`));
  }

  /** For shutdown: ends overdue scripts now, and after `graceMs` all others, including later ones. */
  stop(graceMs: number): void {
    for (const script of this.running) if (script.isOverdue) stop(script);
    this.#stopTimer = setTimeout(
      () => {
        this.#isStopping = true;
        this.running.forEach(stop);
      },
      Math.min(graceMs, TIMER_MAX_MS),
    ).unref();
  }

  /** Also ends a script from the log, which runs again at the next start. */
  async close(): Promise<void> {
    clearTimeout(this.#stopTimer);
    this.#isStopping = true;
    for (const script of this.running) {
      script.kill(SHUT_DOWN);
      await script.changed();
    }
  }

  /** The shutdown has been cancelled. */
  resume(): void {
    clearTimeout(this.#stopTimer);
    this.#isStopping = false;
  }
}

function isDue({ isOverdue, timer }: LongScript): boolean {
  return isOverdue || timer === undefined;
}

/** A split script cannot be rolled back, and delays nobody. So it has as long as other requests. */
function stop(script: LongScript): void {
  if (script.task.logged === undefined && !script.isSplit) script.kill(SHUT_DOWN);
}

function refusalToKill(script: LongScript, kind: Kind): Failure | undefined {
  if (script.task.logged !== undefined) return IS_LOGGED;
  if (script.thread?.hasWritten === true) return HAS_WRITTEN;
  return script.kind === kind ? undefined : new Failure(script.busy);
}
