/**
 * What the log has brought to a shard. As long as the shard is idle the acceptor runs it here: it has to be woken for the replies
 * anyway, and the shard's thread need not be. The commit ring is consumed by whoever owns the shard.
 */

import { DIRECT_OUT, DIRECT_OUT_SIZE } from '../../engine/layout/memory.js';
import type { Flag } from '../../ring/flag.js';
import { headOf, isEmpty, RingConsumer, type RingMemory } from '../../ring/ring.js';
import { commitRing, commitsDone } from '../../ring/shard-rings.js';
import type { Engine } from '../../wasm/engine.js';
import type { Deliver, ShardView } from './shard-view.js';

/** How long to wait before shards that are behind are looked at again, in milliseconds. */
export const LOOK_MS = 1;

export class Committed {
  readonly #memory: RingMemory;
  readonly #ring: RingConsumer;
  readonly #done: Flag;

  constructor({ words }: Engine) {
    this.#memory = commitRing(words);
    this.#ring = new RingConsumer(this.#memory);
    this.#done = commitsDone(words);
  }

  /** Whether the shard has begun with all of it. */
  get isEmpty(): boolean {
    return isEmpty(this.#memory);
  }

  /** Position in the commit ring behind all of it. */
  get head(): number {
    return headOf(this.#memory);
  }

  /** Whether the shard has run, and finished, what lies before a position. */
  hasRun(position: number): boolean {
    return ((this.#done.get() - position) | 0) >= 0;
  }

  /** Whether it has run all of it. */
  get isDone(): boolean {
    return this.hasRun(this.head);
  }

  /**
   * Runs it on a shard that was borrowed, up to what only the shard's thread can do: fetch long values, work in slices. Throws
   * what the engine throws; then nobody may use the shard any more.
   */
  run(port: ShardView, nowMs: number, deliver: Deliver): void {
    const { exports } = port.engine;
    const ring = this.#ring;
    ring.follow();
    for (let start = ring.next(); start >= 0; start = ring.next()) {
      const written = port.meter.execute(start, ring.end, DIRECT_OUT, DIRECT_OUT + DIRECT_OUT_SIZE, nowMs);
      const next = exports.consumed() >>> 0;
      port.deliverAll(DIRECT_OUT, DIRECT_OUT + written, deliver);
      port.passKeyNotes();
      ring.advance(next - start);
      if ((written === 0 && next === start) || exports.suspendedLogged() !== 0) break;
    }
    ring.release();
    if (exports.suspendedLogged() === 0) this.#done.set(ring.position | 0);
  }
}
