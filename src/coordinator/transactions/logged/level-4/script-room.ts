/**
 * The bytes that the scripts of one entry may store together. Nobody knows in advance what a script stores, so the
 * origin sets a part of its free memory aside for each entry, and every node enforces that amount.
 */
import { Failure } from '../../../../rings/messages/value.js';
import type { Conditions, ScriptResult } from '../../runner/run.js';
import { outcomeOf, SCRIPT_OOM } from '../../scripts/limits.js';

/** An entry gets this part of the room that earlier ones have left. */
const SHARE = 1 / 3;

/** Undefined if the entry must wait, because the `granted` bytes of those in flight leave too little for one script. */
export function grantOf(room: number, granted: number, scriptMax: number): number | undefined {
  const share = (room - granted) * SHARE;
  if (share >= scriptMax) return Math.floor(share);
  return granted === 0 ? Math.floor(Math.min(scriptMax, room / 2)) : undefined;
}

export class ScriptRoom {
  #left: number;
  /** The conditions in use. A script reads its limit when it starts, which is after the earlier ones have ended. */
  readonly #copies = new Map<Conditions, Conditions & { storeLimit: number }>();
  #highestLimit = 0;

  constructor(bytes: number) {
    this.#left = bytes;
  }

  get left(): number {
    return this.#left;
  }

  /** Returns the conditions with a `storeLimit` that shrinks with the room. */
  limit(conditions: Conditions): Conditions {
    const { storeLimit = 0 } = conditions;
    const copy = this.#copies.get(conditions) ?? { ...conditions, storeLimit: Math.min(storeLimit, this.#left) };
    this.#copies.set(conditions, copy);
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
