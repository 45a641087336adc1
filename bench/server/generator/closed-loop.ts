/** Closed-loop load: each connection always has one pipeline in flight. */

import { type Connection, openConnections } from '../../support/connection.js';
import { bulkReplyBytes, Pipeline, Random, valueText } from '../../support/requests.js';
import type { ClosedLoop, Outcome } from './messages.js';
import { RunMeter } from './meter.js';
import { deferred, noop, type Run } from './run.js';

const OK_BYTES = '+OK\r\n'.length;

export function runClosedLoop(job: ClosedLoop): Run {
  const { promise, resolve, reject } = deferred<Outcome>();
  new Loop(job, resolve, reject).start().catch(reject);
  return { outcome: promise, reset: noop, stop: noop };
}

class Loop {
  readonly #job: ClosedLoop;
  readonly #resolve: (outcome: Outcome) => void;
  readonly #reject: (error: Error) => void;
  readonly #random = new Random(process.pid);
  readonly #pipelines = new Map<Connection, Pipeline>();
  readonly #replyBytes: number;
  readonly #meter: RunMeter;
  #pool: Connection[] = [];
  #measuring = false;
  #ended = false;
  #beginAt = 0;
  #endAt = 0;

  constructor(job: ClosedLoop, resolve: (outcome: Outcome) => void, reject: (error: Error) => void) {
    this.#job = job;
    this.#resolve = resolve;
    this.#reject = reject;
    const one = job.command === 'GET' ? bulkReplyBytes(job.valueBytes) : OK_BYTES;
    this.#replyBytes = one * job.pipeline;
    this.#meter = new RunMeter(job.pid);
  }

  async start(): Promise<void> {
    const { port, connections, command, keys, valueBytes, pipeline, seconds, warmupSeconds } = this.#job;
    this.#pool = await openConnections(connections, {
      port,
      firstByte: command === 'GET' ? '$' : '+',
      onAnswered: (connection) => this.#onAnswered(connection),
      onError: (error) => this.#fail(error),
    });
    const rest = command === 'SET' ? [valueText(valueBytes)] : [];
    this.#beginAt = performance.now() + warmupSeconds * 1000;
    this.#endAt = this.#beginAt + seconds * 1000;
    for (const connection of this.#pool) {
      this.#pipelines.set(connection, new Pipeline(command, keys, rest, pipeline));
      this.#send(connection, performance.now());
    }
  }

  #send(connection: Connection, now: number): void {
    const pipeline = this.#pipelines.get(connection) as Pipeline;
    const { count } = this.#job.keys;
    for (let i = 0; i < pipeline.depth; i++) pipeline.setKey(i, this.#random.below(count));
    connection.since = now;
    connection.send(pipeline.bytes, this.#replyBytes);
  }

  #onAnswered(connection: Connection): void {
    if (this.#ended) return;
    const now = performance.now();
    if (this.#measuring) {
      this.#meter.record(this.#job.pipeline, now - connection.since);
      if (this.#isEnough(now)) {
        this.#finish();
        return;
      }
    } else if (now >= this.#beginAt) {
      this.#measuring = true;
      this.#meter.begin();
    }
    this.#send(connection, performance.now());
  }

  #isEnough(now: number): boolean {
    const { requests } = this.#job;
    return requests === undefined ? now >= this.#endAt : this.#meter.requests >= requests;
  }

  #finish(): void {
    this.#close();
    this.#resolve(this.#meter.end());
  }

  #fail(error: Error): void {
    if (this.#ended) return;
    this.#close();
    this.#reject(error);
  }

  #close(): void {
    this.#ended = true;
    for (const connection of this.#pool) connection.close();
  }
}
