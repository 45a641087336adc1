/**
 * Makes each node's proposals take effect exactly once and in order, even if the log has duplicates (dissertation,
 * section 6.3, with nodes as sessions). Tracks each origin's latest boot and sequence, as part of the replicated state.
 */
import { type EntryHead, LOG_WRITES } from '../../rings/messages/log-entry.js';
import { baseOf, isWrites } from '../../rings/messages/writes-entry.js';
import type { OriginState } from './shared-state.js';

export class Origins {
  #last = new Map<string, OriginState>();

  /** A copy, for a snapshot. */
  get state(): ReadonlyMap<string, OriginState> {
    return new Map(this.#last);
  }

  restore(state: ReadonlyMap<string, OriginState>): void {
    this.#last = new Map(state);
  }

  /** Whether a node's write takes effect at this index. Call once for each, in the log's order. */
  takesEffect(index: number, data: Uint8Array, head: EntryHead): boolean {
    if (head.kind === LOG_WRITES) return isWrites(data) && baseOf(data) === index - 1;
    return head.origin === '' || this.accept(head);
  }

  /**
   * Returns whether the entry is its origin's next proposal, or a further part of that (messages/leader-run.ts), and
   * records it if so.
   */
  accept({ origin, boot, sequence }: Pick<EntryHead, 'origin' | 'boot' | 'sequence'>): boolean {
    if (boot < (this.#last.get(origin)?.boot ?? boot)) return false;
    const last = this.sequenceOf(origin, boot);
    if (sequence <= last || Math.ceil(sequence) !== Math.floor(last) + 1) return false;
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
