/**
 * Makes each node's proposals take effect exactly once and in order, even if the log has duplicates (dissertation,
 * section 6.3, with nodes as sessions). Tracks each origin's latest boot and sequence, as part of the replicated state.
 */
import type { EntryHead } from '../../message/log-entry.js';
import type { OriginState } from '../../message/shared-state.js';

export class Origins {
  #last = new Map<string, OriginState>();

  /** A copy, for a snapshot. */
  get state(): ReadonlyMap<string, OriginState> {
    return new Map(this.#last);
  }

  restore(state: ReadonlyMap<string, OriginState>): void {
    this.#last = new Map(state);
  }

  /** Returns whether the entry is its origin's next one, and records it if so. */
  accept({ origin, boot, sequence }: Pick<EntryHead, 'origin' | 'boot' | 'sequence'>): boolean {
    const last = this.#last.get(origin);
    const isNewBoot = last === undefined || boot > last.boot;
    if (isNewBoot ? sequence !== 1 : boot !== last.boot || sequence !== last.sequence + 1) return false;
    this.#last.set(origin, { boot, sequence });
    return true;
  }

  /** The last sequence applied for this boot of `origin`; 0 if none. */
  sequenceOf(origin: string, boot: bigint): number {
    const last = this.#last.get(origin);
    return last?.boot === boot ? last.sequence : 0;
  }

  /** A boot number above all known ones of `origin`. */
  nextBoot(origin: string, nowMs: number): bigint {
    const now = BigInt(Math.floor(nowMs));
    const last = this.#last.get(origin)?.boot ?? 0n;
    return now > last ? now : last + 1n;
  }
}
