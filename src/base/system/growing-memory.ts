/** WebAssembly memories that grow on demand. Windows, `ulimit -d` and strict overcommit charge each page, touched or not. */
import { RUNTIME } from './runtime.js';

/** Growing needs views that grow along. Without those, a memory must have its full size from the start. */
export const MEMORIES_GROW: boolean = RUNTIME === 'Node.js' && 'toResizableBuffer' in WebAssembly.Memory.prototype;

export const NO_MORE_MEMORY = 'the system refuses more memory: a limit on committed memory is reached';

/**
 * A memory's buffer. A view of it that is made without a length covers all that any thread adds later. In a shared
 * memory, each access to such a view calls into V8's runtime, which takes about 15 ns.
 */
export function bufferOf(memory: WebAssembly.Memory): SharedArrayBuffer {
  // The pages' code checks this file against the DOM's types, which know no shared memory.
  return (MEMORIES_GROW ? memory.toResizableBuffer() : memory.buffer) as unknown as SharedArrayBuffer;
}

/** For an engine to call where it cannot go on. */
export function lacksMemory(): never {
  throw new Error(NO_MORE_MEMORY);
}

/** Runs `act` while `bytes` more are committed. Returns false if the system refuses those, or the memory that `act` takes. */
export function leavesSpare(bytes: number, act?: () => void): boolean {
  let spare: ArrayBuffer | undefined;
  try {
    // If a buffer of fixed length is refused, Node.js ends the thread.
    spare = new ArrayBuffer(0, { maxByteLength: bytes });
    spare.resize(bytes);
    act?.();
    return true;
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  } finally {
    // Detaching frees the bytes at once.
    spare?.transferToFixedLength(0);
  }
}
