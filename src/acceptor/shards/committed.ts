/**
 * The acceptor's view of a shard's commit ring, which is consumed by whoever has the shard's lock. If the shard is idle, the
 * acceptor applies committed batches itself: it must wake for the replies anyway, and the shard's thread can sleep.
 *
 * Next: engine/command/execute.ts, then turn/reply-delivery.ts.
 */

import { assert } from '../../base/assert.js';
import { DIRECT_OUT, DIRECT_OUT_SIZE } from '../../engine/layout/memory.js';
import type { Flag } from '../../rings/flag.js';
import { MARK_SIZE, type Mark, writeMark } from '../../rings/messages/commit.js';
import { headOf, isEmpty, RingConsumer, type RingMemory, RingProducer } from '../../rings/ring.js';
import { commitRing, commitsDone } from '../../rings/shard-rings.js';
import { copyBytes } from '../../shards/wasm/copy.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { Deliver, ShardView } from './shard-view.js';

/** Polling interval while waiting for shards to catch up. */
export const CATCH_UP_POLL_MS = 1;

export class Committed {
  readonly memory: RingMemory;
  readonly #ring: RingConsumer;
  readonly #engine: Engine;
  readonly #producer: RingProducer;
  readonly #done: Flag;
  /**
   * Set while a script outside the log has a long lock on the shard. No other read can be on its way there, so reads of
   * other shards need not wait for this ring.
   */
  isBypassed = false;

  constructor(engine: Engine) {
    const { words } = engine.low;
    this.#engine = engine;
    this.memory = commitRing(words);
    this.#ring = new RingConsumer(this.memory);
    this.#producer = new RingProducer(this.memory);
    this.#done = commitsDone(words);
  }

  /** The acceptor is the ring's producer while it has the log's tail. */
  hasRoom(bytes: number): boolean {
    this.#producer.follow();
    return this.#producer.claim(bytes) >= 0;
  }

  /** Publishes a mark and the batches from `start` to `end`. */
  push(mark: Mark, data: Uint8Array, start: number, end: number): void {
    const producer = this.#producer;
    const at = producer.claim(MARK_SIZE + end - start);
    assert(at >= 0, 'the commit ring has room');
    writeMark(this.#engine.low.view, at, mark);
    copyBytes(this.#engine.low.bytes, at + MARK_SIZE, data, start, end - start);
    producer.commit(MARK_SIZE + end - start);
    producer.publish();
  }

  /** Whether all batches have been consumed. One may still be running as a job. */
  get isEmpty(): boolean {
    return isEmpty(this.memory);
  }

  /** The ring position after the last batch. */
  get head(): number {
    return headOf(this.memory);
  }

  /** Whether all batches before a ring position have finished. */
  hasRun(position: number): boolean {
    return ((this.#done.get() - position) | 0) >= 0;
  }

  /** Whether all batches have finished. */
  get isDone(): boolean {
    return this.hasRun(this.head);
  }

  /**
   * Applies batches on a locked shard. Stops at work that needs the shard's thread: fetching long values, or a job.
   * If the engine throws, the shard must not be used again.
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
