/**
 * Write buffers in the engine's memory. Most writes complete synchronously, so all connections share one region until a
 * socket blocks on it.
 */
import type { LoadEngine } from './load-engine.js';

const REGION = 256 * 1024;

export class WritePool {
  readonly #engine: LoadEngine;
  readonly #free: number[] = [];
  /** Bytes of a region. */
  readonly size: number;
  /** The region that the next requests are written to. */
  current: number;

  constructor(engine: LoadEngine, maxRequestBytes: number) {
    this.#engine = engine;
    this.size = Math.max(REGION, maxRequestBytes);
    this.current = this.#allocate();
  }

  #allocate(): number {
    return this.#engine.exports.allocate(this.size) >>> 0;
  }

  /** Leaves the current region to a blocked socket and switches to another. Pass the result to `release` later. */
  keep(): number {
    const kept = this.current;
    this.current = this.#free.pop() ?? this.#allocate();
    return kept;
  }

  release(region: number): void {
    this.#free.push(region);
  }
}
