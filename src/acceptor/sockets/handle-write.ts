/**
 * How Node's streams write to a socket's handle, for who wants to do without the streams. It is nobody's promise and has changed
 * once, so it is learnt from the first ordinary write of the process:
 *
 *   up to Node 22   writeBuffer(request, bytes) returns an error's number or 0; what the system has not taken is the request's
 *   since Node 24   writeBuffer(null, bytes) returns a request where one is needed
 *
 * Where it is neither, there is no such writing, and everything goes through streams.
 */

/** A write that was not over when the call returned. */
export interface WriteRequest {
  /** -1: it is of no write that is under way. Only those up to Node 22 are asked. */
  getAsyncId?(): number;
  oncomplete: ((status: number) => void) | null;
  /** So that what is being written is not collected. */
  buffer: Uint8Array | null;
}

export interface Handle {
  readonly fd?: number;
  writeBuffer?(request: WriteRequest | null, bytes: Uint8Array): number | WriteRequest;
}

type WritingHandle = Required<Handle>;

/** 0: all is written; another number: an error; else the system has not taken everything, and the handle goes on by itself. */
export type WriteToHandle = (handle: Handle, bytes: Uint8Array) => number | WriteRequest;

let learnt: WriteToHandle | undefined;

/** Undefined: not known yet, or not to be had. */
export function handleWriter(): WriteToHandle | undefined {
  return learnt;
}

/** Looks at how the handle's next write is made. To be followed by one. */
export function learnFrom(handle: Handle): void {
  if (handle.writeBuffer === undefined) return;
  // The method of the class is hidden for one call.
  handle.writeBuffer = (shown, bytes) => {
    delete handle.writeBuffer;
    if (shown === null) learnt = (to, piece) => (to as WritingHandle).writeBuffer(null, piece);
    else if (shown.getAsyncId?.() === -1) learnt = withRequests(shown.constructor as new () => Request);
    return (handle as WritingHandle).writeBuffer(shown, bytes);
  };
}

type Request = Required<WriteRequest>;

/**
 * Whether the system has taken everything does not say that a write is over: what was left by its first try may have been taken by
 * the second, and then the request is in use until the event loop has told it so. To use it again before ends the process.
 */
function withRequests(NewRequest: new () => Request): WriteToHandle {
  /** Of no write that is under way: it serves the next one on any socket. */
  let request = new NewRequest();
  return (handle, bytes) => {
    const error = (handle as WritingHandle).writeBuffer(request, bytes);
    if (request.getAsyncId() === -1) return error;
    const used = request;
    request = new NewRequest();
    return used;
  };
}
