/**
 * WATCH through the log. Only the client's node knows what happened to a key since WATCH, so EXEC takes two entries:
 *
 *   1. A guard. From here on, every node watches the keys. The client's node checks its own watches at this point.
 *   2. The transaction, which runs if the guard is intact.
 *
 * Guards are replicated state. All methods that take a time need all shards locked.
 */

import { type Watch, Watcher } from '../../../acceptor/clients/watcher.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { WATCHES_PER_STEP, type Watches } from '../watches.js';

/** After this much of the log's time, a guard's transaction is taken for lost. */
const LIFETIME_MS = 60_000;

/** A guard as snapshots store it. */
export interface Guard {
  readonly id: string;
  /** The time of its entry. */
  readonly since: number;
  /** When the first of the keys expires, in Unix milliseconds. */
  readonly deadline: number;
  /** Each key is preceded by a byte for its database. */
  readonly keys: readonly string[];
}

export function* describeWatches(watcher: Watcher): Steps<Pick<Guard, 'keys' | 'deadline'>> {
  const keys: string[] = [];
  let deadline = Number.MAX_SAFE_INTEGER;
  for (const { database, key, expiresAt } of watcher.keys) {
    if (expiresAt !== 0) deadline = Math.min(deadline, expiresAt);
    if (keys.push(String.fromCharCode(database) + Buffer.from(key).toString('latin1')) % WATCHES_PER_STEP === 0) yield;
  }
  return { keys, deadline };
}

export class Guards {
  readonly #watches: Watches;
  /** Oldest first. */
  readonly #open = new Map<string, { readonly guard: Guard; readonly watcher: Watcher }>();

  constructor(watches: Watches) {
    this.#watches = watches;
  }

  get isEmpty(): boolean {
    return this.#open.size === 0;
  }

  /**
   * Begins to watch the guard's keys, and closes guards that have outlived LIFETIME_MS. Returns false if a long read
   * still holds a key; it must then be called again.
   */
  *open(guard: Guard, timeMs: number): Steps<boolean> {
    for (const [id, other] of this.#open) {
      if (timeMs < other.guard.since + LIFETIME_MS) break;
      this.close(id);
    }
    const watcher = this.#open.get(guard.id)?.watcher ?? new Watcher(true);
    this.#open.set(guard.id, { guard, watcher });
    for (const [i, key] of guard.keys.entries()) {
      if (!this.#watches.add(watcher, key.charCodeAt(0), Buffer.from(key.slice(1), 'latin1'), timeMs)) return false;
      if ((i + 1) % WATCHES_PER_STEP === 0) yield;
    }
    return true;
  }

  /**
   * Whether the guard is open and none of its keys has changed. A broken guard never becomes intact again, so snapshots
   * may leave it out.
   */
  *isIntact(id: string, timeMs: number): Steps<boolean> {
    const open = this.#open.get(id);
    if (open === undefined || timeMs >= Math.min(open.guard.deadline, open.guard.since + LIFETIME_MS)) return false;
    return yield* this.#watches.areUnchanged(open.watcher, timeMs, withoutLocalFacts);
  }

  *listIntact(timeMs: number): Steps<Guard[]> {
    const intact: Guard[] = [];
    for (const [id, { guard }] of this.#open) {
      if (yield* this.isIntact(id, timeMs)) intact.push(guard);
      yield;
    }
    return intact;
  }

  close(id: string): void {
    const open = this.#open.get(id);
    if (open !== undefined) this.#watches.clear(open.watcher);
    this.#open.delete(id);
  }

  clear(): void {
    for (const id of this.#open.keys()) this.close(id);
  }
}

/**
 * A guard must be decided alike on all nodes, so this hides the two facts of a watch that differ between them. The
 * expiry time may be that of a hash field which only some nodes have freed: the guard's `deadline` takes its place.
 * Whether another database has a key of the same name depends on the node's number of databases: it is assumed, so any
 * SWAPDB of the key's database breaks the guard.
 */
function withoutLocalFacts(watch: Watch): Watch {
  return { ...watch, expiresAt: watch.expiresAt === 0 ? 0 : Number.POSITIVE_INFINITY, hasNamesake: true };
}
