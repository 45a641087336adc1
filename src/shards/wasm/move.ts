/** Copies an engine's pages in use to the same addresses in a new memory. The caller must own the engine. */
import { CONTROL, HEAP, MIB, PAGE, PAGE_ENTRY, PAGES, REQUESTS } from '../../engine/layout/memory.js';
import { KIND_FREE, KIND_MASK, KIND_RUN, NUMBER_SHIFT } from '../../engine/layout/page.js';
import { copyBytes } from './copy.js';
import type { Engine } from './engine.js';
import { growOrThrow } from './memory.js';

/** The long area and the largest reserve (engine/memory/commit.ts). */
const HEADROOM_BYTES = 33 * MIB;

/** Makes `memory` long enough for a copy of the engine's, or throws a RangeError. */
export function growForCopy({ exports, bytes }: Engine, memory: WebAssembly.Memory): void {
  exports.trimHeap();
  growOrThrow(memory, Math.min(bytes.length, HEAP + (exports.heapPages() >>> 0) * PAGE + HEADROOM_BYTES));
}

/** What a copy needs beyond the fixed areas: the used part of the page table, and then the heap pages in use. */
export function* heapRanges({ exports, low }: Engine): Generator<readonly [start: number, end: number]> {
  const top = HEAP / PAGE + (exports.heapPages() >>> 0);
  yield [PAGES + (HEAP / PAGE) * PAGE_ENTRY, PAGES + top * PAGE_ENTRY];
  for (let page = HEAP / PAGE; page < top;) {
    const word = low.unsigned[(PAGES + page * PAGE_ENTRY) >> 2] as number;
    const kind = word & KIND_MASK;
    const pages = kind === KIND_FREE || kind === KIND_RUN ? word >>> NUMBER_SHIFT : 1;
    if (kind !== KIND_FREE) yield [page * PAGE, (page + pages) * PAGE];
    page += pages;
  }
}

/** Copies all but the rings and the direct areas at once. Throws a RangeError if `memory` cannot grow for that. */
export function copyEngine(engine: Engine, memory: WebAssembly.Memory): void {
  growForCopy(engine, memory);
  const to = new Uint8Array(memory.buffer);
  copyBytes(to, CONTROL, engine.bytes, CONTROL, REQUESTS - CONTROL);
  for (const [start, end] of heapRanges(engine)) copyBytes(to, start, engine.bytes, start, end - start);
}

/** Moves an engine that has no rings: the acceptor's, or the consensus thread's. It throws like `copyEngine`. */
export function moveEngine(engine: Engine, memory: WebAssembly.Memory): void {
  copyEngine(engine, memory);
  engine.use(memory);
  for (const [start, end] of heapRanges(engine))
    if (start >= HEAP) engine.exports.touchPages(start / PAGE, (end - start) / PAGE);
}
