/**
 * Obtains a read index for the acceptor's parked reads, and reports back when they may run (next:
 * replication/reads/parked-reads.ts). All reads of a round share one request to the leader.
 */
import type { FromConsensus } from '../../rings/messages/consensus.js';
import type { ShardCommits } from '../apply/shard-commits.js';
import type { Pending } from '../propose/pending.js';
import type { ReadState } from '../raft/ready.js';

/**
 * Whether the leader answers a request only when the entries that it has logged so far are committed
 * (propose/uncommitted.ts). This is the lowest bit of its number.
 */
export const isStrict = (request: number): boolean => request % 2 === 1;

interface PendingRequest {
  /** Covers all reads up to this number. */
  readonly number: number;
  readonly since: number;
  /**
   * The id of the first read index request. The answer to a later request also serves, if that is at least as strict,
   * because it too was sent after the reads arrived.
   */
  readonly request: number;
  /** The sequence of the last write that the reads must follow, or 0. */
  follows: number;
  /** The safe time that the leader has named. Set only for a strict request. */
  safeMs?: number;
  /** The read index; -1 until it is known. */
  index: number;
}

interface OwnWrites {
  readonly pending: Pending;
  readonly commit: () => number;
}

export interface ReadsOptions {
  readonly shards: readonly ShardCommits[];
  /** Requests a read index from the core. */
  readonly ask: (request: number) => void;
  /** On a single node: its writes, which later reads follow. */
  readonly own?: OwnWrites | undefined;
  /** Returns an even request number that is higher than the last, and unique even across restarts. */
  readonly nextRequest: () => number;
  /** The log's time. */
  readonly time: () => number;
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
  #isStrict = false;
  #askedAt = 0;
  #askedStrictlyAt = 0;

  constructor(options: ReadsOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#pending.length === 0 && this.#newest === 0;
  }

  /** Registers the reads up to `number`. */
  add(number: number, isStrict = false): void {
    this.#isStrict = isStrict || (this.#isStrict && this.#newest !== 0);
    this.#newest = number;
  }

  /** Sends one request for the reads registered since the last call. */
  ask(now: number): void {
    if (this.#newest === 0) return;
    const follows = this.#options.own?.pending.newest ?? 0;
    this.#pending.push({
      number: this.#newest,
      since: now,
      request: this.#ask(now, this.#isStrict),
      follows,
      index: -1,
    });
    this.#newest = 0;
  }

  #ask(now: number, isStrict: boolean): number {
    const request = this.#options.nextRequest() + Number(isStrict);
    this.#askedAt = now;
    if (isStrict) this.#askedStrictlyAt = now;
    this.#options.ask(request);
    return request;
  }

  /** Call before the answer to a strict request. */
  noteSafe(request: number, safeMs: number): void {
    for (const pending of this.#pending)
      if (pending.request <= request && pending.index < 0 && isStrict(pending.request)) pending.safeMs ??= safeMs;
  }

  /** Takes the core's result. After -1 the request is retried on timeout. */
  answer({ request, index }: ReadState): void {
    for (const pending of this.#pending) {
      if (pending.request > request) return;
      if (pending.index < 0 && (isStrict(request) || !isStrict(pending.request))) pending.index = index;
    }
  }

  /** Releases the reads whose read index is at most `applied`. */
  settle(applied: number, now = 0): void {
    const { shards, post, time } = this.#options;
    let number = 0;
    let safeMs: number | undefined;
    while (this.#pending.length !== 0) {
      const first = this.#pending[0] as PendingRequest;
      if (first.index >= 0 && first.follows !== 0 && !this.#hasOwnWrites(first, now)) break;
      if (first.index < 0 || first.index > applied || shards.some((shard) => shard.hasBacklog)) break;
      this.#pending.shift();
      number = first.number;
      if (isStrict(first.request)) safeMs = first.safeMs ?? time();
    }
    if (number === 0) return;
    const allowed = { type: 'reads', number, positions: shards.map(({ position }) => position) } as const;
    post(safeMs === undefined ? allowed : { ...allowed, safeMs });
  }

  /** Whether the writes that the reads follow are committed. If so, the read index rises to include them. */
  #hasOwnWrites(request: PendingRequest, now: number): boolean {
    const { pending, commit } = this.#options.own as OwnWrites;
    // If the disk hangs, the reads rather lose their order than time out.
    if (!pending.isDone(request.follows) && now - request.since < this.#options.timeoutMs / 2) return false;
    request.index = Math.max(request.index, commit());
    request.follows = 0;
    return true;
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
    const unanswered = this.#pending.filter(({ index }) => index < 0);
    // Newer requests repeat the older ones, but a strict one only if they are strict too.
    const hasStrict = unanswered.some(({ request }) => isStrict(request));
    const askedAt = hasStrict ? this.#askedStrictlyAt : this.#askedAt;
    if (unanswered.length !== 0 && now - askedAt >= this.#options.retryMs) this.#ask(now, hasStrict);
  }
}
