/**
 * Forces a garbage collection to free unreferenced Wasm memories. Each may hold gigabytes, and a mostly idle thread
 * might not collect for hours. Blocks the thread: the main thread for some 10 ms.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

let collect: (() => void) | undefined;

export function collectGarbage(): void {
  if (collect === undefined) {
    // The only way to get `gc` at run time. The flag affects new contexts only.
    setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as () => void;
  }
  collect();
}
