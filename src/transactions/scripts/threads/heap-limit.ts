/**
 * Enforces `script-max-memory` on a script thread. Lua's meter counts garbage too, so it only tells when to measure the
 * thread's heap.
 */
import { getHeapStatistics } from 'node:v8';
import { Abort } from '../../session/abort.js';
import { collectGarbage } from '../../../wasm/collect-garbage.js';

/** Measurements are this part of the limit apart. A script may exceed the limit by as much. */
const INTERVAL_PART = 1 / 4;

export class HeapLimit {
  #limit = 0;
  /** What the thread uses without a script. */
  readonly #base = usedBytes();
  /** The meter's count beyond which `check` must be called. */
  nextCheck = 0;

  begin(limit: number): void {
    this.#limit = limit;
    this.nextCheck = limit * INTERVAL_PART;
  }

  /** `counted` includes an allocation that has yet to be made. */
  check(counted: number): void {
    if (counted <= this.nextCheck) return;
    const allowed = this.#base + this.#limit - (counted - this.nextCheck);
    // No collection makes room for an allocation above the limit.
    if (allowed < this.#base) throw new Abort('memory');
    if (usedBytes() > allowed) {
      collectGarbage();
      if (usedBytes() > allowed) throw new Abort('memory');
    }
    this.nextCheck = counted + this.#limit * INTERVAL_PART;
  }
}

/** Long strings that come from buffers lie outside the heap. */
function usedBytes(): number {
  const heap = getHeapStatistics();
  return heap.used_heap_size + heap.external_memory;
}
