/** Forces garbage collections, for memory outside the heap. Deno allows that only with `--v8-flags=--expose-gc`. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

type Collect = (options?: { readonly type: 'minor' }) => void;

const { Bun } = globalThis as { readonly Bun?: { gc(isSynchronous: boolean): void } };

/** Null if the runtime has none. */
let collect: Collect | null | undefined;

/** V8's `gc` function. */
function collector(): Collect | null {
  if (collect !== undefined) return collect;
  try {
    // The only way to get `gc` at run time. The flag affects new contexts only.
    setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as Collect;
  } catch {
    collect = null;
  }
  return collect;
}

/**
 * Frees unreferenced Wasm memories. Each may hold gigabytes, and a mostly idle thread might not collect for hours.
 * Blocks the thread: the main thread for some 10 ms.
 */
export function collectGarbage(): void {
  if (Bun === undefined) collector()?.();
  else Bun.gc(true);
}

/**
 * Frees the buffers that were dropped soon after their allocation. Takes about a millisecond. Returns false if the
 * runtime cannot.
 */
export function collectYoungGarbage(): boolean {
  collector()?.({ type: 'minor' });
  return collect !== null;
}
