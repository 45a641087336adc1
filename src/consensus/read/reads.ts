/**
 * Obtains a read index for the acceptor's parked reads, and reports back when they may run (next:
 * replication/reads/parked-reads.ts). All reads of a round share one request to the leader.
 */
import type { FromConsensus } from '../../rings/messages/consensus.js';
import type { ShardCommits } from '../apply/shard-commits.js';
import type { ReadState } from '../raft/ready.js';

interface PendingRequest {
  /** Covers all reads up to this number. */
  readonly number: number;
  readonly since: number;
  /** Its first request. The answer to any later one is as good, because that was also sent after the reads arrived. */
  readonly request: number;
  /** The read index; -1 until it is known. */
  index: number;
}

export interface ReadsOptions {
  readonly shards: readonly ShardCommits[];
  /** Requests a read index from the core. */
  readonly ask: (request: number) => void;
  /** Returns a request number that is higher than the last, and unique even across restarts. */
  readonly nextRequest: () => number;
  /** An unanswered request is retried after this time. */
  readonly retryMs: number;
  readonly post: (message: FromConsensus) => void;
  /** A read fails after this time. */
  readonly timeoutMs: number;
}

export class Reads {
  readonly #options: ReadsOptions;
  readonly #pending: PendingRequest[] = [];
  #newest = 0;
  #askedAt = 0;

  constructor(options: ReadsOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#pending.length === 0 && this.#newest === 0;
  }

  /** Registers the reads up to `number`. */
  add(number: number): void {
    this.#newest = number;
  }

  /** Sends one request for the reads registered since the last call. */
  ask(now: number): void {
    if (this.#newest === 0) return;
    this.#pending.push({ number: this.#newest, since: now, request: this.#ask(now), index: -1 });
    this.#newest = 0;
  }

  #ask(now: number): number {
    const request = this.#options.nextRequest();
    this.#askedAt = now;
    this.#options.ask(request);
    return request;
  }

  /** Takes the core's result. After -1 the request is retried on timeout. */
  answer({ request, index }: ReadState): void {
    for (const pending of this.#pending) {
      if (pending.request > request) return;
      if (pending.index < 0) pending.index = index;
    }
  }

  /** Releases the reads whose read index is at most `applied`. */
  settle(applied: number): void {
    let number = 0;
    while (this.#pending.length !== 0) {
      const first = this.#pending[0] as PendingRequest;
      if (first.index < 0 || first.index > applied || this.#options.shards.some((shard) => shard.hasBacklog)) break;
      this.#pending.shift();
      number = first.number;
    }
    if (number !== 0) {
      this.#options.post({ type: 'reads', number, positions: this.#options.shards.map(({ position }) => position) });
    }
  }

  /** Fails all pending reads. */
  refuse(error: string): void {
    const number = this.#newest === 0 ? (this.#pending.at(-1)?.number ?? 0) : this.#newest;
    if (number === 0) return;
    this.#newest = 0;
    this.#pending.length = 0;
    this.#options.post({ type: 'reads-refused', number, error });
  }

  /** Fails the reads that have timed out and retries unanswered requests. */
  review(now: number): void {
    while (this.#pending.length !== 0 && now - (this.#pending[0] as PendingRequest).since >= this.#options.timeoutMs) {
      const { number, index } = this.#pending.shift() as PendingRequest;
      const error =
        index >= 0
          ? 'CLUSTERDOWN the newest data has not reached this node in time'
          : 'CLUSTERDOWN there is no leader that could say what the newest data is';
      this.#options.post({ type: 'reads-refused', number, error });
    }
    if (this.#pending.at(-1)?.index === -1 && now - this.#askedAt >= this.#options.retryMs) this.#ask(now);
  }
}
