/**
 * Runs consecutive short scripts of one pipeline as one unit, so that they borrow their shards once. Each has its own
 * journal. An aborted script ends the burst, and is left to the ladder.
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

/** The scripts of a pipeline that have arrived. */
export interface ScriptSource {
  /** The next script, unless it needs the ordinary path. */
  peek(): ScriptRequest | undefined;
  /** That script will be answered. */
  take(): void;
}

const SLICE_MS = 0.3;
/** Bounds the replies that bypass the check for a slow reader. */
const SCRIPTS_MAX = 32;

export class ScriptBurst implements Unit {
  readonly client: Client;
  readonly shards = new ShardSet();
  readonly #parts: LadderParts;
  readonly #source: ScriptSource;
  readonly #finished: { request: ScriptRequest; result: ScriptResult; micros: number }[] = [];
  #current: ScriptRequest | undefined;

  constructor(parts: LadderParts, client: Client, source: ScriptSource) {
    this.#parts = parts;
    this.client = client;
    this.#source = source;
    this.#current = source.peek();
  }

  get isEmpty(): boolean {
    return this.#current === undefined;
  }

  run(loan: Loan): Progress {
    const { inline, needs, server } = this.#parts;
    const began = performance.now();
    for (let since = began; this.#current !== undefined && inline !== undefined; this.#current = this.#source.peek()) {
      const request = this.#current;
      if (needs.find(request.run)?.wasLong === true) break;
      const result = inline.run(request, loan, server.config.current.scriptMaxMemory);
      if (typeof result === 'string') break;
      const now = performance.now();
      this.#current = undefined;
      this.#source.take();
      const count = this.#finished.push({ request, result, micros: (now - since) * 1000 });
      since = now;
      // Waiters, watchers and subscribers must hear of a script before the next one runs.
      if (loan.session.hasNews || result.effects !== undefined || result.failure !== undefined) break;
      if (count === SCRIPTS_MAX || now - began >= SLICE_MS || typeof result.reply !== 'string') break;
    }
    return DONE;
  }

  end(error: string | undefined): void {
    for (const { request, result, micros } of this.#finished) request.done(result, micros);
    if (error === undefined || this.#current === undefined) return;
    this.#source.take();
    this.#current.done(new Failure(error), 0);
  }
}
