/**
 * Runs consecutive short scripts, of one client or several, as one unit, so that they borrow their shards once. Each
 * has its own journal. An aborted script ends the burst, and is left to the ladder.
 */
import { performance } from 'node:perf_hooks';
import { ShardSet } from '../../../base/shard-set.js';
import { Failure } from '../../../message/value.js';
import type { ScriptResult } from '../../../script/run.js';
import type { Client } from '../../clients/client.js';
import type { Loan } from '../loan.js';
import type { ScriptRequest } from '../script-task.js';
import { DONE, type Progress, type Unit } from '../unit.js';
import type { LadderParts } from './script-unit.js';
import type { UpcomingKeys } from './upcoming-keys.js';

const SLICE_MS = 0.3;

export class ScriptBurst implements Unit {
  /** The first script's. Shards could tell the clients apart only if they tracked keys or did not touch them. */
  readonly client: Client | undefined;
  readonly shards = new ShardSet();
  readonly #parts: LadderParts;
  readonly #requests: readonly ScriptRequest[];
  readonly #keys: UpcomingKeys;
  readonly #results: ScriptResult[] = [];
  readonly #micros: number[] = [];
  /** The number of requests that have been answered, from the first on. */
  answered = 0;
  /** The run time of all of them. */
  ms = 0;

  constructor(parts: LadderParts, requests: readonly ScriptRequest[], keys: UpcomingKeys) {
    this.#parts = parts;
    this.client = requests[0]?.client;
    this.#requests = requests;
    this.#keys = keys;
  }

  run(loan: Loan): Progress {
    const { inline, needs, server } = this.#parts;
    const { scriptMaxMemory } = server.config.current;
    this.#keys.prefetch(loan);
    const began = performance.now();
    let since = began;
    for (const request of this.#requests) {
      if (inline === undefined || needs.find(request.run)?.wasLong === true) break;
      const result = inline.run(request, loan, scriptMaxMemory);
      if (typeof result === 'string') break;
      const now = performance.now();
      this.#results.push(result);
      this.#micros.push((now - since) * 1000);
      since = now;
      // Waiters, watchers and subscribers must hear of a script before the next one runs.
      if (loan.session.hasNews || result.effects !== undefined || result.failure !== undefined) break;
      if (now - began >= SLICE_MS || typeof result.reply !== 'string') break;
    }
    return DONE;
  }

  end(error: string | undefined, micros: number): void {
    this.ms = micros / 1000;
    const requests = this.#requests;
    const results = this.#results;
    for (let i = 0; i < results.length; i++)
      (requests[i] as ScriptRequest).done(results[i] as ScriptResult, this.#micros[i] as number);
    this.answered = results.length;
    if (error !== undefined) requests[this.answered++]?.done(new Failure(error), 0);
  }
}
