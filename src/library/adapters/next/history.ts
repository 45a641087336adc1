/** Which tags were revalidated after which position of the journal. */

export type Freshness = 'fresh' | 'stale' | 'expired';

/** A tag, and the server's time until which its entries may be served stale. */
export type Revalidation = readonly [tag: string, deadline: number];

/** The deadline that has passed by any clock. */
export const AT_ONCE = 0;

interface TagState {
  /** Entries from before this position have expired. */
  readonly expired: number;
  /** Those from before this one are stale until the deadline. */
  readonly latest: number;
  readonly deadline: number;
}

const TAGS_MAX = 100_000;
const STEPS_MAX = 2000;

export function freshnessAt(now: number, deadline: number): Freshness {
  if (deadline === Infinity) return 'fresh';
  return deadline === AT_ONCE || deadline <= now ? 'expired' : 'stale';
}

export class TagHistory {
  /** In the order of their latest revalidations. */
  readonly #tags = new Map<string, TagState>();
  /** The stamps that this process has read, each with the local time since which it has known it. */
  readonly #steps: [time: number, stamp: string][] = [];
  /** All revalidations after this position are known. */
  #floor = 0;

  add(position: number, [tag, deadline]: Revalidation, now: number): void {
    const old = this.#tags.get(tag);
    const expired = old && freshnessAt(now, old.deadline) === 'expired' ? old.latest : (old?.expired ?? 0);
    this.#tags.delete(tag);
    this.#tags.set(tag, { expired, latest: position, deadline });
    if (this.#tags.size <= TAGS_MAX) return;
    for (const [oldest, { latest }] of this.#tags) {
      this.#tags.delete(oldest);
      this.#floor = latest;
      if (this.#tags.size <= TAGS_MAX * 0.9) return;
    }
  }

  /** Judges an entry whose rendering began at `position`. */
  judge(position: number, tags: readonly string[], now: number): Freshness {
    if (position < this.#floor) return 'expired';
    let deadline = Infinity;
    for (const tag of tags) {
      const state = this.#tags.get(tag);
      if (state === undefined || state.latest <= position) continue;
      deadline = Math.min(deadline, state.expired > position ? AT_ONCE : state.deadline);
    }
    return freshnessAt(now, deadline);
  }

  reach(time: number, stamp: string): void {
    if (this.#steps.push([time, stamp]) > STEPS_MAX) this.#steps.splice(0, STEPS_MAX / 2);
  }

  /** The last stamp that was known at a local time. */
  stampAt(time: number): string | undefined {
    return this.#steps.findLast(([since]) => since <= time)?.[1];
  }
}
