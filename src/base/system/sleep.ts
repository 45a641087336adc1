/** Blocks the thread, event loop included. For DEBUG SLEEP, the snapshot thread, and a slowly read server log. */
export function sleepThread(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
