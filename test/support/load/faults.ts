/** Faults that a test server injects. They may be changed while it runs. */
export interface Faults {
  /** Stalls for this many milliseconds after `stallAfter` requests. */
  stall?: number;
  stallAfter?: number;
  /** Also stops reading during the stall. */
  pausesReading?: boolean;
  /** Requests are read and not answered. */
  silent?: boolean;
  /** Resets a connection in the middle of its n-th reply. */
  resetAfter?: number;
  /** Closes a connection after its n-th reply. */
  closeAfter?: number;
  /** Replies with garbage after this many requests on a connection. */
  garbageAfter?: number;
  /** Every n-th request gets an error reply. */
  errorEvery?: number;
  /** Every n-th read returns a corrupted value. */
  wrongEvery?: number;
  /** Every n-th read returns the key's previous value. */
  staleEvery?: number;
  /** Every n-th write is acknowledged but deletes the key. */
  swallowEvery?: number;
  /** Writes replies one byte at a time. */
  bytewise?: boolean;
  /** Closes new connections right after the greeting. */
  closeNew?: boolean;
  /** Sent unsolicited to each new connection. */
  greeting?: string;
}

/** Whether `n` is a multiple of `every`. */
export function isNth(n: number, every: number | undefined): boolean {
  return every !== undefined && n % every === 0;
}
