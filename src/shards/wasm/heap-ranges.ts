/** What a copy of a shard's memory needs beyond the fixed areas. */
import { HEAP, PAGE, PAGE_ENTRY, PAGES } from '../../engine/layout/memory.js';
import { KIND_FREE, KIND_MASK, KIND_RUN, NUMBER_SHIFT } from '../../engine/layout/page.js';
import type { Engine } from './engine.js';

/** The addresses of the page table's used part, and then of the heap pages in use. The caller must own the shard. */
export function* heapRanges({ exports, unsigned }: Engine): Generator<readonly [start: number, end: number]> {
  const top = HEAP / PAGE + (exports.heapPages() >>> 0);
  yield [PAGES + (HEAP / PAGE) * PAGE_ENTRY, PAGES + top * PAGE_ENTRY];
  for (let page = HEAP / PAGE; page < top;) {
    const word = unsigned[(PAGES + page * PAGE_ENTRY) >> 2] as number;
    const kind = word & KIND_MASK;
    const pages = kind === KIND_FREE || kind === KIND_RUN ? word >>> NUMBER_SHIFT : 1;
    if (kind !== KIND_FREE) yield [page * PAGE, (page + pages) * PAGE];
    page += pages;
  }
}
