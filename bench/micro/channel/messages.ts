/** The `workerData` of the worker thread, for each kind of channel. */
import type { MessagePort } from 'node:worker_threads';

interface Common {
  /** Record size in bytes. */
  readonly size: number;
  /** Whether the worker sends each record back. */
  readonly echo: boolean;
}

/** Our rings. */
export interface RingTask extends Common {
  readonly kind: 'ring';
  readonly memory: SharedArrayBuffer;
  /** Busy-wait instead of sleeping. */
  readonly spin: boolean;
}

/** ringbuf.js has no wake-up mechanism, so it uses our doorbells. */
export interface RingbufTask extends Common {
  readonly kind: 'ringbuf';
  readonly there: SharedArrayBuffer;
  readonly back: SharedArrayBuffer;
  readonly bells: SharedArrayBuffer;
  readonly spin: boolean;
}

export interface PortTask extends Common {
  readonly kind: 'port';
  readonly port: MessagePort;
  /** Without `echo`: the number of messages per acknowledgement. */
  readonly answerEvery: number;
}

export type Task = RingTask | RingbufTask | PortTask;
