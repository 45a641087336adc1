/** The engine's exports and results for blocking commands (engine/wait). */
import { WAITS } from '../../engine/layout/memory.js';
import { ATTEMPT_FIXES, ATTEMPT_RETRY, ATTEMPT_TIMEOUT, NOTE_ALL_READY, NOTE_READY } from '../../engine/layout/wait.js';

export interface WaitingExports {
  /** Acceptor: whether the request may block. */
  mayBlock(frame: number): number;
  /** Acceptor: whether a short XREAD has the argument `$`. */
  hasDollar(frame: number): number;
  /** Acceptor: lists some keys of a frame at SCRATCH_LIST, then the `low` and `high` for the next. Returns how many. */
  listHashes(frame: number, low: number, high: number): number;
  /** On a locked shard: the type and size of the key with this hash (DESCRIBED_TYPE_BITS). */
  describeKey(database: number, low: number, high: number): number;
}

/** Receives a signal (engine/wait/signal.ts). For NOTE_READY, the key's hash is at offset `at`. */
export type OnSignal = (event: number, view: DataView, at: number) => void;

/** The framer's question about a write to a key with this hash (DIVERTS_WAKING). It must not call the engine. */
export type MayWake = (connection: number, command: number, low: number, high: number) => boolean;

export const isSignal = (event: number): boolean => event === NOTE_READY || event === NOTE_ALL_READY;

/** What an attempt that found nothing has asked for. Times of 0 mean never. */
export interface WaitRequest {
  readonly timeoutMs: number;
  readonly retryMs: number;
  readonly fixes: Uint32Array | undefined;
}

/** Call right after the last step of a cross-shard command, with its home's memory. A long list of fixes is in its heap. */
export function readWaitRequest(view: DataView, unsigned: Uint32Array): WaitRequest | undefined {
  const timeoutMs = view.getFloat64(WAITS + ATTEMPT_TIMEOUT, true);
  if (timeoutMs < 0) return undefined;
  const at = view.getUint32(WAITS + ATTEMPT_FIXES, true) >>> 2;
  const fixes = at === 0 ? undefined : unsigned.slice(at + 1, at + 1 + (unsigned[at] as number) / 4);
  return { timeoutMs, retryMs: view.getFloat64(WAITS + ATTEMPT_RETRY, true), fixes };
}
