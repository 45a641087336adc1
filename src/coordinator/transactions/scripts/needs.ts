/** Predicts what a script needs, from its keys and its earlier runs. A wrong guess only costs a rerun. */

import type { ShardSet } from '../../../base/shard-set.js';
import type { ScriptRun } from '../runner/run.js';
import { shardOf } from '../session/routes.js';

const SCRIPTS_MAX = 1000;
/** Further or longer keys are treated like undeclared ones. */
const KEYS_MAX = 8;
const KEY_BYTES_MAX = 512;
/** A script that has missed a shard wants all of them for this many runs. */
const SPREAD_RUNS = 1024;
/** Runs that skip the acceptor after a script has proved long. Their number doubles each time, up to this. */
const LONG_RUNS_MAX = 64;

export class Need {
  /** How many of the next runs want all shards, and how many start on a script thread. */
  #spreadRuns = 0;
  #longRuns = 0;
  /** The value for `#longRuns` when the script next proves long. 0 if its last run was short. */
  #nextLongRuns = 0;

  get wasLong(): boolean {
    return this.#nextLongRuns !== 0;
  }

  /** Whether the next run should ask for all shards. The call counts as that run. */
  takeSpread(): boolean {
    return this.#spreadRuns !== 0 && this.#spreadRuns-- > 0;
  }

  /** Whether the next run should start on a script thread. The call counts as that run. */
  takeLong(): boolean {
    return this.#longRuns !== 0 && this.#longRuns-- > 0;
  }

  noteSpread(): void {
    this.#spreadRuns = SPREAD_RUNS;
  }

  noteLong(): void {
    this.#longRuns = this.#nextLongRuns;
    this.#nextLongRuns = Math.min(this.#nextLongRuns * 2 + 1, LONG_RUNS_MAX);
  }

  noteShort(): void {
    this.#longRuns = 0;
    this.#nextLongRuns = 0;
  }
}

/** Only scripts that have been aborted have an entry. */
export class Needs {
  readonly #byName = new Map<string, Need>();

  find(run: ScriptRun): Need | undefined {
    return this.#byName.size === 0 ? undefined : this.#byName.get(nameOf(run));
  }

  of(run: ScriptRun): Need {
    const need = this.find(run) ?? new Need();
    if (this.#byName.size >= SCRIPTS_MAX) this.#byName.clear();
    this.#byName.set(nameOf(run), need);
    return need;
  }
}

export function nameOf({ functionName, code }: ScriptRun): string {
  return functionName ?? code.sha;
}

export function addShardsOfKeys(shards: ShardSet, keys: readonly string[], count: number): void {
  for (let i = 0; i < keys.length && i < KEYS_MAX; i++) {
    const key = keys[i] as string;
    if (key.length <= KEY_BYTES_MAX) shards.add(shardOf(key, count));
  }
}
