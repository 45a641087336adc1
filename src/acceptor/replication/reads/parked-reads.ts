/**
 * The queue of reads that wait for a read index, because this node is a follower or has no lease. They run once the
 * leader has returned the index and the shards have applied the log up to it (Raft dissertation, section 6.4).
 */

import { isAfter, numberAfter } from '../../../base/serial-number.js';
import type { ReadsAllowed } from '../../../rings/messages/consensus.js';
import type { Connection } from '../../connection/connection.js';
import { CATCH_UP_POLL_MS } from '../../shards/committed.js';
import type { ShardPort } from '../../shards/shard-port.js';

/** Called when reads may run, or with an error if they must fail. */
export type Settle = (error: string | undefined) => void;

interface Parked {
  readonly number: number;
  readonly arrival: number;
  readonly senders: readonly Connection[];
  /** It needs the newest data even if clients may read stale data. */
  readonly isStrict: boolean;
  readonly settles: Settle[];
}

export interface ParkedReadsOptions {
  readonly ports: readonly ShardPort[];
  /** Requests a read index for all reads up to this sequence number. */
  readonly ask: (number: number) => void;
  /** Whether this node holds the lease. Reads then wait only for the shards to apply their commit rings. */
  readonly hasLease: () => boolean;
  /** When a connection's current request arrived, or else the present, as the acceptor's count of reads. */
  readonly arrivalOf: (connection?: Connection) => number;
  /** Applies committed entries on idle shards. */
  readonly runCommitted: () => void;
}

export class ParkedReads {
  readonly #options: ParkedReadsOptions;
  readonly #parked: Parked[] = [];
  readonly #allowed: ReadsAllowed[] = [];
  readonly #latest = new Map<Connection, Settle[]>();
  #number = 0;
  /** The shards have all writes that were acknowledged before the requests up to this arrival. */
  confirmed = -1;
  #isPolling = false;
  /** The error for all reads, once the consensus thread has ended. */
  #refusal: string | undefined;
  /** The error for reads that need a read index, while this node is down. */
  #downError: string | undefined;
  /** Whether clients may read while it is down. */
  allowsStale = (): boolean => false;

  constructor(options: ParkedReadsOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#parked.length === 0;
  }

  /** Whether `behind` finds anything for some connection. */
  get hasSenders(): boolean {
    return this.#latest.size !== 0;
  }

  /** Whether some reads have their read index and wait only for the shards. */
  get hasAllowed(): boolean {
    return this.#allowed.length !== 0;
  }

  /** Whether the connection's next read needs no read index, because it arrived before one was asked for. */
  isConfirmed(connection: Connection): boolean {
    return connection.exchanges.length === 0 && this.arrivalOf(connection) <= this.confirmed;
  }

  arrivalOf(connection: Connection): number {
    return this.#options.arrivalOf(connection);
  }

  /** Whether clients read this node's data however old it is. */
  get servesStale(): boolean {
    return this.#downError !== undefined && this.allowsStale();
  }

  /** With an error, ends the wait of all reads. */
  setDown(error: string | undefined): void {
    this.#downError = error;
    if (error === undefined) return;
    this.#allowed.length = 0;
    this.#settle(this.#number, error);
  }

  /** What is called when the connection's last parked read may run. A read that only has to follow it adds itself. */
  behind(connection: Connection): Settle[] | undefined {
    return this.#latest.get(connection);
  }

  /** `senders` are the connections that go on sending meanwhile. */
  park(senders: readonly Connection[], settle: Settle, isStrict = false): void {
    const number = numberAfter(this.#number);
    this.#number = number;
    const settles = [settle];
    this.#parked.push({ number, arrival: this.#options.arrivalOf(), senders, isStrict, settles });
    for (const sender of senders) this.#latest.set(sender, settles);
    const { ports, ask, hasLease } = this.#options;
    const isLeased = hasLease();
    const refusal = this.#refusal ?? (isLeased ? undefined : this.#downError);
    if (refusal !== undefined) {
      setImmediate(() => this.#settle(number, refusal));
      return;
    }
    if (!isLeased) {
      ask(number);
      return;
    }
    const positions = ports.map(({ committed }) => committed.head);
    // Reads must not be released within the turn that parks them.
    setImmediate(() => this.allow({ type: 'reads', number, positions }));
  }

  /** A read barrier: resolves once reads will see all writes acknowledged so far. Rejects without a read index. */
  wait(isStrict = true): Promise<void> {
    if (this.servesStale) return isStrict ? Promise.reject(new Error(this.#downError)) : Promise.resolve();
    return new Promise((resolve, reject) =>
      this.park([], (error) => (error === undefined ? resolve() : reject(new Error(error))), isStrict),
    );
  }

  allow(allowed: ReadsAllowed): void {
    this.#allowed.push(allowed);
    this.#poll();
  }

  refuse(number: number, error: string): void {
    this.#settle(number, error);
  }

  /** Fails the waiting reads and all later ones: no read index will come. */
  close(error: string): void {
    this.#refusal = error;
    this.#downError = undefined;
    this.#allowed.length = 0;
    this.#settle(this.#number, error);
  }

  /** Call at the end of a turn. A shard's thread causes one with its replies, long before the timer would fire. */
  review(): void {
    if (this.#allowed.length !== 0 && this.#hasRun(this.#allowed[0] as ReadsAllowed))
      queueMicrotask(() => this.#poll());
  }

  #hasRun({ positions }: ReadsAllowed): boolean {
    return this.#options.ports.every(
      ({ committed, shard }) => committed.isBypassed || committed.hasRun(positions[shard] as number),
    );
  }

  #poll(): void {
    this.#options.runCommitted();
    while (this.#allowed.length !== 0) {
      const first = this.#allowed[0] as ReadsAllowed;
      if (!this.#hasRun(first)) {
        this.#pollLater();
        return;
      }
      this.#allowed.shift();
      this.#settle(first.number, undefined);
    }
  }

  #pollLater(): void {
    if (this.#isPolling) return;
    this.#isPolling = true;
    setTimeout(() => {
      this.#isPolling = false;
      this.#poll();
    }, CATCH_UP_POLL_MS);
  }

  #settle(number: number, error: string | undefined): void {
    const isCaughtUp = error === undefined && !this.#options.ports.some(({ committed }) => committed.isBypassed);
    for (let first = this.#parked[0]; first !== undefined && !isAfter(first.number, number); first = this.#parked[0]) {
      this.#parked.shift();
      if (isCaughtUp) this.confirmed = first.arrival;
      // A call may run a turn, whose reads then join the list.
      for (const settle of first.settles) settle(this.servesStale && !first.isStrict ? undefined : error);
      for (const sender of first.senders) if (this.#latest.get(sender) === first.settles) this.#latest.delete(sender);
    }
  }
}
