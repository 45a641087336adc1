/**
 * Reads a key or takes its lease, and waits while another client loads it. The wait is a series of reads, so it occupies
 * no connection, and needs no notice of a fail-over, a move, or a loader's death. The waiters of a key share one series.
 */

export type EntryState = 'fresh' | 'stale' | 'miss' | 'refreshing' | 'loading';

/** The reply of CACHE.GET and CACHE.LEASE. */
export type Entry<Value> = readonly [state: EntryState, value: Value | null, token: Value | null];

export interface LeaseRequest<Value> {
  /** Equal for requests that concern one key. */
  readonly id: string;
  /** CACHE.GET. */
  read(): Promise<Entry<Value>>;
  /** CACHE.LEASE. */
  lease(): Promise<Entry<Value>>;
  /** PEXPIRETIME, which tells one load from the next when another client takes the lease between two reads. */
  leaseEnd?(): Promise<unknown>;
}

/** A pause between two reads is this part of the wait so far, within these bounds. */
const PAUSE_SHARE = 8;
const PAUSE_MIN_MS = 1;
const PAUSE_MAX_MS = 50;

interface Watch {
  waiters: number;
  ended: Promise<void>;
}

/** The lease is asked for only after a read, because with a log that is a write. */
export async function readOrLease<Value>(request: LeaseRequest<Value>): Promise<Entry<Value>> {
  const entry = await request.read();
  return entry[0] === 'miss' || entry[0] === 'stale' ? request.lease() : entry;
}

export class LoadWaiter {
  readonly #watches = new Map<string, Watch>();
  readonly #pause: (ms: number) => Promise<unknown>;

  constructor(pause: (ms: number) => Promise<unknown>) {
    this.#pause = pause;
  }

  /**
   * Call after the state `loading`. Returns another state, or that one once `givenUp` has resolved or `loadsMax` loads
   * have stored nothing. Each waiter ends with a read of its own, which sees all that was acknowledged before it began.
   */
  async wait<Value>(
    request: LeaseRequest<Value>,
    givenUp: Promise<unknown>,
    loadsMax = Infinity,
  ): Promise<Entry<Value>> {
    const hasGivenUp = givenUp.then(() => true);
    for (let loads = 1; ; loads++) {
      const watch = this.#join(request);
      const isOver = await Promise.race([hasGivenUp, watch.ended]);
      watch.waiters--;
      if (isOver === true) return ['loading', null, null];
      const entry = await readOrLease(request);
      if (entry[0] !== 'loading' || loads === loadsMax) return entry;
    }
  }

  #join<Value>(request: LeaseRequest<Value>): Watch {
    const known = this.#watches.get(request.id);
    const watch = known ?? { waiters: 0, ended: Promise.resolve() };
    watch.waiters++;
    if (known === undefined) {
      this.#watches.set(request.id, watch);
      watch.ended = this.#watch(request, watch);
    }
    return watch;
  }

  /** Never rejects: after an error, the waiters' own reads report it. */
  async #watch<Value>(request: LeaseRequest<Value>, watch: Watch): Promise<void> {
    let firstEnd: unknown;
    const isLoading = (): Promise<boolean> =>
      Promise.all([request.read(), request.leaseEnd?.()]).then(
        ([[state], end]) => {
          firstEnd ??= end;
          return state === 'loading' && end === firstEnd;
        },
        () => false,
      );
    let waitedMs = 0;
    do {
      const ms = Math.min(PAUSE_MIN_MS + Math.floor(waitedMs / PAUSE_SHARE), PAUSE_MAX_MS);
      await this.#pause(ms);
      waitedMs += ms;
    } while (watch.waiters !== 0 && (await isLoading()));
    this.#watches.delete(request.id);
  }
}
