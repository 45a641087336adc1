/** Applies consecutive units of an entry that are each one script which the leader has run. They share a lock round. */
import type { Logged } from '../scheduler/unit.js';
import { type CommittedPart, type Done, type RecordedScript, runLoneScripts, submitWork } from './committed-unit.js';
import { mayShareUnit } from './dry-runs/replay.js';
import { type Awaited, hasResults, type PartResult } from './outcome.js';
import type { Parts } from './parts.js';
import { NO_GUARD } from './units-entry.js';

export class LoneScripts {
  readonly #server: Parts;
  readonly #logged: Logged;
  readonly #begin: () => Done;
  #scripts: RecordedScript[] = [];
  #awaited: (Awaited | undefined)[] = [];

  /** `begin` returns the function that ends a submitted unit. */
  constructor(server: Parts, logged: Logged, begin: () => Done) {
    this.#server = server;
    this.#logged = logged;
    this.#begin = begin;
  }

  /** Whether the last script has joined earlier ones, so that nothing has run for it yet. */
  get isCollecting(): boolean {
    return this.#scripts.length > 1;
  }

  /** Returns false for a unit of another kind. The scripts before that have then been submitted. */
  take(parts: readonly CommittedPart[], guard: string, awaited: Awaited | undefined): boolean {
    const only = parts.length === 1 && guard === NO_GUARD && awaited?.inPlace === undefined ? parts[0] : undefined;
    const isLone = only !== undefined && 'result' in only;
    if (!isLone || !this.#mayShare(awaited)) this.submit();
    if (!isLone) return false;
    this.#scripts.push(only);
    this.#awaited.push(awaited);
    return true;
  }

  #mayShare(next: Awaited | undefined): boolean {
    const last = this.#awaited.at(-1);
    return last === undefined || next === undefined ? last === next : mayShareUnit(this.#server, last, next);
  }

  submit(): void {
    const scripts = this.#scripts;
    const awaited = this.#awaited;
    if (scripts.length === 0) return;
    this.#scripts = [];
    this.#awaited = [];
    const client = awaited.find((one) => one?.client.connection.closed === false)?.client;
    const end = this.#begin();
    submitWork(
      this.#server,
      { client, logged: this.#logged },
      (execution) => runLoneScripts(execution, scripts),
      (outcome) => {
        for (let i = 0; i < awaited.length; i++)
          awaited[i]?.settle(hasResults(outcome) ? [outcome[i] as PartResult] : outcome, 0);
        end(outcome, 0);
      },
    );
  }
}
