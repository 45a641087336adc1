/**
 * Keeps the shards' heaps near `maxmemory` when values get longer. A long value needs one run of free pages. Without a
 * log, a shard that has used up its margin evicts until it has one. With a log it must take the value at once, and its
 * heap grows for good. So when the heaps outgrow the margin in spite of their gaps, evictor.ts frees more for a while,
 * which joins the gaps.
 */

import { LOAN_MAX_PAGES, MARGIN_MIN_PAGES, MARGIN_SHARE } from '../../../engine/layout/budget.js';
import { PAGE } from '../../../engine/layout/memory.js';
import type { ShardPort } from '../../shards/shard-port.js';

/** Bytes to evict for each byte by which a heap has grown although it had gaps. */
const GROWTH_FACTOR = 8;
/** The share of those bytes that is still due after a review. They halve in about 7 s. */
const DECAY = 0.99;

export class HeapGaps {
  /** Each shard's `pagesTouchedOutsideLoans` at the last call of `toFree`. */
  readonly #touchedPages: number[] = [];
  #bytes = 0;

  /** Call ten times per second. */
  review(): void {
    this.#bytes = Math.floor(this.#bytes * DECAY);
  }

  /** How far below `budget` the data should be now. Growth by up to `overshoot` is normal. */
  toFree(ports: readonly ShardPort[], budget: number, overshoot: number): number {
    let resident = 0;
    let grown = 0;
    for (const { shard, residentPages, engine } of ports) {
      const hasGaps = (residentPages - engine.exports.usedPages()) * PAGE > overshoot / ports.length;
      const touched = engine.exports.pagesTouchedOutsideLoans();
      if (hasGaps) grown += Math.max(0, touched - (this.#touchedPages[shard] ?? touched)) * PAGE;
      this.#touchedPages[shard] = touched;
      // The working memory of JSON commands and searches does not count.
      resident += Math.max(Math.min(touched, residentPages), residentPages - LOAN_MAX_PAGES) * PAGE;
    }
    // As without a log, there is one margin for gaps and one for working memory.
    const excess = resident - budget - overshoot - 2 * Math.max(budget / MARGIN_SHARE, MARGIN_MIN_PAGES * PAGE);
    if (excess > 0) this.#bytes += Math.min(grown, excess) * GROWTH_FACTOR;
    this.#bytes = Math.min(this.#bytes, budget / 2);
    return this.#bytes;
  }
}
