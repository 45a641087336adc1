/**
 * Creates and grows the engines' memories. A memory reserves its addresses at once, but is only as long as its heap
 * needs (engine/memory/commit.ts).
 */
import { performance } from 'node:perf_hooks';
import { bufferOf, leavesSpare, MEMORIES_GROW, NO_MORE_MEMORY } from '../../base/system/growing-memory.js';
import { FIRST_MEMORY_PAGES, MEMORY_PAGES, MIB, PAGES, SMALL_MEMORY_PAGES } from '../../engine/layout/memory.js';

const WASM_PAGE = 64 * 1024;
/**
 * A memory grows by 1/STEP_SHARE of its size, and at least by STEP_MIN pages. Each growth interrupts all threads that have
 * the memory, and makes V8 begin a garbage collection.
 */
const STEP_SHARE = 4;
const STEP_MIN = (32 * MIB) / WASM_PAGE;
/** What a growth must leave to the process, which V8 ends if it cannot commit a page for its own heap. */
const SPARE_BYTES = 64 * MIB;
/** Growth for stored data also leaves enough for requests, and for a save with its thread. */
export const SPARE_BESIDE_DATA: number = 320 * MIB;
/** After a refusal, the system is not asked for as much again for this long. */
const RETRY_MS = 2000;

/** This thread's last refusal, with the spare bytes. */
const refusal = { bytes: 0, until: 0 };

/** Reserves 4 GiB of address space (128 MiB if small), or throws a RangeError. */
export function reserveMemory(isSmall = false): WebAssembly.Memory {
  const maximum = isSmall ? SMALL_MEMORY_PAGES : MEMORY_PAGES;
  if (!MEMORIES_GROW) return new WebAssembly.Memory({ initial: maximum, maximum, shared: true });
  // Node.js 26 takes a large initial size for memory pressure, and collects all garbage at once.
  const memory = new WebAssembly.Memory({ initial: 0, maximum, shared: true });
  if (!grow(memory, FIRST_MEMORY_PAGES, 0)) throw new RangeError(NO_MORE_MEMORY);
  return memory;
}

/** A fast view of the areas before the page table, for a thread that has no engine over the memory. */
export function fixedWords({ buffer }: WebAssembly.Memory): Int32Array {
  return new Int32Array(buffer, 0, PAGES / 4);
}

/** Grows the memory to at least `bytes`. Returns false if the system refuses, or could not give `spare` bytes more. */
export function growTo(memory: WebAssembly.Memory, bytes: number, spare: number = SPARE_BYTES): boolean {
  const buffer = bufferOf(memory);
  const pages = buffer.byteLength / WASM_PAGE;
  const needed = Math.ceil(bytes / WASM_PAGE) - pages;
  if (needed <= 0) return true;
  const asked = needed * WASM_PAGE + spare;
  if (asked >= refusal.bytes && performance.now() < refusal.until) return false;
  const step = Math.min(Math.max(Math.ceil(pages / STEP_SHARE), STEP_MIN), buffer.maxByteLength / WASM_PAGE - pages);
  // The last pages are taken in steps too, or each write would cost a collection.
  const least = Math.max(needed, Math.min(step, STEP_MIN / 4));
  if ((step > least && grow(memory, step, spare)) || grow(memory, least, spare)) return true;
  // Another thread may have grown the memory to its full size meanwhile.
  if (buffer.byteLength >= bytes) return true;
  refusal.bytes = spare + (least === needed ? needed * WASM_PAGE : 0);
  refusal.until = performance.now() + RETRY_MS;
  return false;
}

/** Like `growTo`, but throws a RangeError. */
export function growOrThrow(memory: WebAssembly.Memory, bytes: number): void {
  if (!growTo(memory, bytes)) throw new RangeError(NO_MORE_MEMORY);
}

function grow(memory: WebAssembly.Memory, pages: number, spareBytes: number): boolean {
  return leavesSpare(spareBytes, () => memory.grow(pages));
}
