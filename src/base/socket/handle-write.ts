/**
 * Writes directly to a socket's handle, bypassing Node's streams. This API is undocumented and has changed once, so
 * its form is detected from the process's first ordinary write:
 *
 *   up to Node 22   writeBuffer(request, bytes) returns an error code or 0; the request tracks a pending write
 *   since Node 24   writeBuffer(null, bytes) returns a request where one is needed
 *
 * If neither form is detected, all writes go through streams. So they do in Bun and Deno, whose handles only resemble
 * those of Node.js.
 */
import { RUNTIME } from '../system/runtime.js';

/** A write that did not complete synchronously. */
export interface WriteRequest {
  /** Returns -1 if the request is not in use. Needed only up to Node 22. */
  getAsyncId?(): number;
  oncomplete: ((status: number) => void) | null;
  /** Protects the bytes from garbage collection. */
  buffer: Uint8Array | null;
}

export interface Handle {
  readonly fd?: number;
  writeBuffer?(request: WriteRequest | null, bytes: Uint8Array): number | WriteRequest;
}

type WritingHandle = Required<Handle>;

/** Returns 0 if all bytes were written, an error code, or the request of a write that completes later. */
export type WriteToHandle = (handle: Handle, bytes: Uint8Array) => number | WriteRequest;

let learnt: WriteToHandle | undefined;

/** Undefined until detected, or if unsupported. */
export function handleWriter(): WriteToHandle | undefined {
  return learnt;
}

/** Observes the handle's next write to detect the API. The caller must then write through the stream. */
export function learnFrom(handle: Handle): void {
  if (RUNTIME !== 'Node.js' || handle.writeBuffer === undefined) return;
  // Shadow the prototype's method for one call.
  handle.writeBuffer = (request, bytes) => {
    delete handle.writeBuffer;
    if (request === null) learnt = withoutRequests;
    else if (request.getAsyncId?.() === -1) learnt = withRequests(request.constructor as new () => Request);
    return (handle as WritingHandle).writeBuffer(request, bytes);
  };
}

/** Defined outside `learnFrom`, because a closure there would keep the first socket and its whole server alive. */
function withoutRequests(handle: Handle, bytes: Uint8Array): number | WriteRequest {
  return (handle as WritingHandle).writeBuffer(null, bytes);
}

type Request = Required<WriteRequest>;

/**
 * An empty write queue does not mean that a write is complete. If the kernel accepted the rest on a second attempt, the
 * request stays in use until its callback runs. Reusing it earlier aborts the process.
 */
function withRequests(NewRequest: new () => Request): WriteToHandle {
  /** An idle request, for the next write on any socket. */
  let request = new NewRequest();
  return (handle, bytes) => {
    const error = (handle as WritingHandle).writeBuffer(request, bytes);
    if (request.getAsyncId() === -1) return error;
    const used = request;
    request = new NewRequest();
    return used;
  };
}
