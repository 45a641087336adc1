/** The handle of a running generator job. */
import type { Outcome } from './messages.js';

export interface Run {
  /** Settled when the job has ended. */
  readonly outcome: Promise<Outcome>;
  /** Discards the measurements so far. */
  reset(): void;
  /** Stops a job that does not end by itself. */
  stop(): void;
}

/** A promise with the functions that settle it. */
export function deferred<T>(): { promise: Promise<T>; resolve(value: T): void; reject(error: Error): void } {
  let settle: { resolve(value: T): void; reject(error: Error): void } | undefined;
  const promise = new Promise<T>((resolve, reject) => {
    settle = { resolve, reject };
  });
  return { promise, ...(settle as unknown as { resolve(value: T): void; reject(error: Error): void }) };
}

export function noop(): void {}
