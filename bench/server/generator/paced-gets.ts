/**
 * Sends GETs on a fixed schedule to measure latency while the server is busy. To avoid coordinated omission, a request
 * that falls due while its connection awaits a reply is timed from its due time. Lateness of the generator's own timer
 * is not charged to the server; it is reported as stalls.
 */

import { type Connection, openConnections } from '../../support/connection.js';
import { bulkReplyBytes, Pipeline, Random } from '../../support/requests.js';
import type { Outcome, PacedGets } from './messages.js';
import { RunMeter } from './meter.js';
import { deferred, type Run } from './run.js';

const TICK_MS = 1;

export function runPacedGets(job: PacedGets): Run {
  const { promise, resolve, reject } = deferred<Outcome>();
  const pacer = new Pacer(job, reject);
  pacer.start().catch(reject);
  return { outcome: promise, reset: () => pacer.reset(), stop: () => resolve(pacer.stop()) };
}

class Pacer {
  readonly #job: PacedGets;
  readonly #reject: (error: Error) => void;
  readonly #random = new Random(process.pid);
  readonly #request: Pipeline;
  readonly #replyBytes: number;
  readonly #interval: number;
  readonly #meter: RunMeter;
  /** When each connection's next request is due. */
  readonly #due = new Map<Connection, number>();
  #pool: Connection[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(job: PacedGets, reject: (error: Error) => void) {
    this.#job = job;
    this.#reject = reject;
    this.#request = new Pipeline('GET', job.keys, [], 1);
    this.#replyBytes = bulkReplyBytes(job.valueBytes);
    this.#interval = 1000 / job.rate;
    this.#meter = new RunMeter(job.pid);
  }

  async start(): Promise<void> {
    const { port, connections } = this.#job;
    this.#pool = await openConnections(connections, {
      port,
      firstByte: '$',
      onAnswered: (connection) => this.#onAnswered(connection),
      onError: (error) => {
        this.stop();
        this.#reject(error);
      },
    });
    const now = performance.now();
    for (const [i, connection] of this.#pool.entries())
      this.#due.set(connection, now + (i * this.#interval) / connections);
    this.#timer = setInterval(() => this.#tick(), TICK_MS);
  }

  #tick(): void {
    for (const connection of this.#pool) {
      const now = performance.now();
      if (!connection.busy && now >= (this.#due.get(connection) as number)) this.#send(connection, now);
    }
  }

  #send(connection: Connection, since: number): void {
    this.#request.setKey(0, this.#random.below(this.#job.keys.count));
    this.#due.set(connection, (this.#due.get(connection) as number) + this.#interval);
    connection.since = since;
    // Copy the shared buffer, since the write may be queued.
    connection.send(Buffer.from(this.#request.bytes), this.#replyBytes);
  }

  #onAnswered(connection: Connection): void {
    const now = performance.now();
    this.#meter.record(1, now - connection.since);
    const due = this.#due.get(connection) as number;
    if (now >= due) this.#send(connection, due);
  }

  /** Requests in flight keep their original start time. */
  reset(): void {
    this.#meter.begin();
  }

  stop(): Outcome {
    clearInterval(this.#timer);
    const now = performance.now();
    // Record the wait so far of unanswered requests, as a lower bound.
    for (const connection of this.#pool) {
      if (connection.busy) this.#meter.record(0, now - connection.since);
      connection.close();
    }
    return this.#meter.end();
  }
}
