/**
 * The bytes that the scripts of one entry may store together. Nobody knows in advance what a script stores, so the
 * origin has set a part of its free memory aside for the entry, and every replay enforces that amount.
 */
import { Failure } from '../../../../rings/messages/value.js';
import type { Conditions, ScriptResult } from '../../runner/run.js';
import { outcomeOf, SCRIPT_OOM } from '../../scripts/limits.js';

export class ScriptRoom {
  #left: number;
  /** The conditions in use. A script reads its limit when it starts, which is after the earlier ones have ended. */
  readonly #copies = new Map<Conditions, Conditions & { storeLimit: number }>();
  #highestLimit = 0;

  constructor(bytes: number) {
    this.#left = bytes;
  }

  /** Returns the conditions with a `storeLimit` that shrinks with the room. */
  limit(conditions: Conditions): Conditions {
    const { storeLimit = 0 } = conditions;
    const copy = this.#copies.getOrInsertComputed(conditions, () => ({
      ...conditions,
      storeLimit: Math.min(storeLimit, this.#left),
    }));
    this.#highestLimit = Math.max(this.#highestLimit, storeLimit);
    return copy;
  }

  /** Call with each script's result, in order. Returns the one for its client. */
  charge(result: ScriptResult | Failure): ScriptResult | Failure {
    if (!(result instanceof Failure)) this.#left -= result.storedBytes ?? 0;
    if (this.#left >= this.#highestLimit) return result;
    for (const copy of this.#copies.values()) copy.storeLimit = Math.min(copy.storeLimit, this.#left);
    return result === outcomeOf('stored') ? SCRIPT_OOM : result;
  }
}
