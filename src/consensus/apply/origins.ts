/**
 * Sees to it that what a node proposes takes effect once and in order, however often it is in the log (dissertation,
 * section 6.3, with nodes for sessions): of each node the boot and the sequence that came last. Part of the state that
 * replicas share.
 */
import type { EntryHead } from '../../message/log-entry.js';
import type { OriginState } from '../../message/shared-state.js';

export class Origins {
  #last = new Map<string, OriginState>();

  /** As it is now, for a snapshot. */
  get state(): ReadonlyMap<string, OriginState> {
    return new Map(this.#last);
  }

  /** As a snapshot has it. */
  restore(state: ReadonlyMap<string, OriginState>): void {
    this.#last = new Map(state);
  }

  /** Whether an entry takes effect; if so, it counts as come. */
  accept({ origin, boot, sequence }: EntryHead): boolean {
    const last = this.#last.get(origin);
    const isNewBoot = last === undefined || boot > last.boot;
    if (isNewBoot ? sequence !== 1 : boot !== last.boot || sequence !== last.sequence + 1) return false;
    this.#last.set(origin, { boot, sequence });
    return true;
  }

  /** The sequence of a boot of a node that has taken effect last, 0 for none. */
  sequenceOf(origin: string, boot: bigint): number {
    const last = this.#last.get(origin);
    return last?.boot === boot ? last.sequence : 0;
  }

  /** A boot that comes after all of that node that are known. */
  nextBoot(origin: string, nowMs: number): bigint {
    const now = BigInt(Math.floor(nowMs));
    const last = this.#last.get(origin)?.boot ?? 0n;
    return now > last ? now : last + 1n;
  }
}
