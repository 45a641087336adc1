/** The requests that have been read and not started. It marks each GET whose key the trace is about to write anyway. */
import { Fifo } from '../../../base/fifo.js';
import { FILL_SECONDS, type TraceRequest } from './request.js';

/** How far MONITOR is read ahead. */
const REQUESTS_AHEAD = 2048;
const BYTES_AHEAD = 8 * 1024 ** 2;

export class Upcoming {
  readonly #looksAhead: boolean;
  readonly #requests = new Fifo<TraceRequest>();
  /** By key, its last GET, unless a write has followed. */
  readonly #reads = new Map<string, TraceRequest>();
  #bytes = 0;

  constructor(looksAhead: boolean) {
    this.#looksAhead = looksAhead;
  }

  get size(): number {
    return this.#requests.size;
  }

  get first(): TraceRequest | undefined {
    return this.#requests.first;
  }

  get wantsMore(): boolean {
    return this.size === 0 || (this.#looksAhead && this.size < REQUESTS_AHEAD && this.#bytes < BYTES_AHEAD);
  }

  push(request: TraceRequest): void {
    const { action, keys, database, time, weight } = request;
    this.#requests.push(request);
    this.#bytes += weight;
    if (!this.#looksAhead || action === 'read') return;
    const key = keys[0] as string;
    const read = this.#reads.get(key);
    if (action === 'set' && read?.database === database) read.precedesWrite = time - read.time <= FILL_SECONDS;
    if (action === 'get') this.#reads.set(key, request);
    else this.#reads.delete(key);
  }

  shift(): void {
    const request = this.#requests.shift() as TraceRequest;
    const key = request.keys[0] as string;
    this.#bytes -= request.weight;
    if (this.#looksAhead && this.#reads.get(key) === request) this.#reads.delete(key);
  }
}
