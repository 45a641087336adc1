/** Forces garbage collections, for memory outside the heap. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

type Collect = (options?: { readonly type: 'minor' }) => void;

let collect: Collect | undefined;

function collector(): Collect {
  if (collect === undefined) {
    // The only way to get `gc` at run time. The flag affects new contexts only.
    setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as Collect;
  }
  return collect;
}

/**
 * Frees unreferenced Wasm memories. Each may hold gigabytes, and a mostly idle thread might not collect for hours.
 * Blocks the thread: the main thread for some 10 ms.
 */
export function collectGarbage(): void {
  collector()();
}

/** Frees the buffers that were dropped soon after their allocation. Takes about a millisecond. */
export function collectYoungGarbage(): void {
  collector()({ type: 'minor' });
}
