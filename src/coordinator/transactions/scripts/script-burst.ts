/**
 * Runs consecutive short scripts, of one client or several, as one unit, so that they lock their shards once. They
 * share a journal, so a key that all of them write is saved once. An abort therefore undoes them all: the scripts before
 * the aborted one run again, and it is left to the script executor.
 */

import { performance } from 'node:perf_hooks';
import type { Client } from '../../../acceptor/clients/client.js';
import { ShardSet } from '../../../base/shard-set.js';
import { Failure } from '../../../rings/messages/value.js';
import type { ScriptResult } from '../runner/run.js';
import { awaitsKeys } from '../scheduler/disk-waits.js';
import type { Execution } from '../scheduler/execution.js';
import { DONE, type Progress, type Unit } from '../scheduler/unit.js';
import type { Inline } from './inline.js';
import type { ExecutorParts } from './script-unit.js';
import type { ScriptRequest } from './task.js';
import type { UpcomingKeys } from './upcoming-keys.js';

const SLICE_MS = 0.3;

export class ScriptBurst implements Unit {
  /**
   * The first script's client stands for all: the shards could tell clients apart only by tracking and NO-TOUCH, which
   * keep a client out of bursts. At the end it is the last script's client, because only that script may have woken
   * waiters.
   */
  client: Client | undefined;
  readonly shards = new ShardSet();
  readonly #parts: ExecutorParts;
  protected readonly requests: readonly ScriptRequest[];
  readonly #keys: UpcomingKeys;
  /**
   * The results of the scripts that have run under the open journal, or have been committed. `#micros` has their times.
   */
  #results: ScriptResult[] = [];
  readonly #micros: number[] = [];
  /** The number of requests that have been answered, from the first on. */
  answered = 0;
  /** The run time of the whole burst. */
  ms = 0;
  /** The script after the answered ones has been aborted, so it should not be tried in a burst again. */
  hasAborted = false;

  constructor(parts: ExecutorParts, requests: readonly ScriptRequest[], keys: UpcomingKeys) {
    this.#parts = parts;
    this.client = requests[0]?.client;
    this.requests = requests;
    this.#keys = keys;
  }

  run(execution: Execution): Progress {
    const { inline } = this.#parts;
    this.#keys.prefetch(execution);
    let most = this.requests.length;
    while (inline !== undefined && most !== 0 && !this.#runFirst(most, inline, execution)) {
      this.hasAborted = true;
      most = this.#results.length;
    }
    return DONE;
  }

  /** Runs and commits up to `most` scripts. Returns false if the one after the results has been aborted. */
  #runFirst(most: number, inline: Inline, execution: Execution): boolean {
    const { needs, server } = this.#parts;
    const { scriptMaxMemory } = server.config.current;
    const { session } = execution;
    const began = performance.now();
    let since = began;
    if (this.#results.length !== 0) this.#results = [];
    session.openJournal();
    for (let i = 0; i < most; i++) {
      const request = this.requests[i] as ScriptRequest;
      if (needs.find(request.run)?.wasLong === true || awaitsKeys(execution, request.run)) break;
      if (i !== 0) session.shareJournal();
      const result = inline.runInJournal(request, execution, scriptMaxMemory);
      if (typeof result === 'string') return false;
      const now = performance.now();
      this.#results.push(result);
      this.#micros[i] = (now - since) * 1000;
      since = now;
      // Waiters, watchers and subscribers must hear of a script before the next one runs.
      if (session.hasNews || result.effects !== undefined || result.failure !== undefined) break;
      if (now - began >= SLICE_MS || typeof result.reply !== 'string') break;
    }
    if (this.mayCommit(this.#results)) {
      session.commit();
    } else {
      session.rollback();
      this.#results = [];
    }
    return true;
  }

  /** Called before the journal closes. False undoes all scripts, and leaves them unanswered. */
  protected mayCommit(_results: readonly ScriptResult[]): boolean {
    return true;
  }

  /** An error has undone all scripts that have begun, so each of them gets it. */
  end(error: string | undefined, micros: number): void {
    this.ms = micros / 1000;
    const results = this.#results;
    this.answered = results.length + Number(error !== undefined);
    this.client = this.requests[this.answered - 1]?.client;
    for (let i = 0; i < this.answered; i++) {
      const outcome = error === undefined ? (results[i] as ScriptResult) : new Failure(error);
      this.requests[i]?.done(outcome, this.#micros[i] ?? 0);
    }
  }
}
