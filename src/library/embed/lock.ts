/**
 * A lock with a lease and a fencing token (docs/guide/locks.md). It is one hash: `owner` expires with the lease, and
 * `token` is never deleted. Each step is a script over that key, so it also works in the leaderless database.
 *
 * A token is at least the server's time in microseconds, so tokens go on rising after the hash has been lost.
 */

import { randomUUID } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { setTimeout as after } from 'node:timers/promises';
import { ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { KeyMethods } from './key-methods.js';
import { checkOptionNames } from './option-names.js';
import { msOf, type Span } from './span.js';
import type { Key, Value } from './words.js';

/** A late copy of an acquisition may take the lock again for the same owner, so the token is compared too. */
const UNLESS_HELD = `local held = redis.call('HMGET', KEYS[1], 'owner', 'token')
if held[1] ~= ARGV[1] or held[2] ~= ARGV[2] then return 0 end`;

/**
 * The lock's steps, for any Redis client. The only key is the lock's. Each may be repeated with the same arguments, and
 * none shortens a lease, so a copy that arrives late does no harm.
 */
export const LOCK_SCRIPTS: Readonly<Record<'acquire' | 'renew' | 'release', string>> = {
  /** Arguments: owner, lease in ms, and optionally a token to exceed. Returns the token, or 0 if another owner has the lock. */
  acquire: `local owner = redis.call('HGET', KEYS[1], 'owner')
if owner == ARGV[1] then
  redis.call('HPEXPIRE', KEYS[1], ARGV[2], 'GT', 'FIELDS', 1, 'owner')
  return tonumber(redis.call('HGET', KEYS[1], 'token'))
end
if owner then return 0 end
local time, last = redis.call('TIME'), tonumber(redis.call('HGET', KEYS[1], 'token') or 0)
local token = math.max(time[1] * 1000000 + time[2], last + 1, tonumber(ARGV[3] or 0) + 1)
redis.call('HSET', KEYS[1], 'token', string.format('%.0f', token))
redis.call('HSETEX', KEYS[1], 'PX', ARGV[2], 'FIELDS', 1, 'owner', ARGV[1])
return token`,
  /** Arguments: owner, token, lease in ms. Returns 1, or 0 if the lock is lost. */
  renew: `${UNLESS_HELD}
redis.call('HPEXPIRE', KEYS[1], ARGV[3], 'GT', 'FIELDS', 1, 'owner')
return 1`,
  /** Arguments: owner, token. Returns 1, or 0 if the lock is lost. */
  release: `${UNLESS_HELD}
return redis.call('HDEL', KEYS[1], 'owner')`,
};

export interface LockOptions {
  /** The lock ends by itself after this time, unless it is renewed. */
  readonly lease: Span;
  /** How long to keep trying while another owner has the lock, or the cluster is unavailable. The default is 0. */
  readonly wait?: Span;
  /** Ends the wait, and rejects with the signal's reason. A lock that was already taken is returned instead. */
  readonly signal?: AbortSignal;
}

type Evaluator = Pick<KeyMethods, 'eval'>;

/** Errors after which a step may succeed later. */
const TRANSIENT: ReadonlySet<string> = new Set(['UNKNOWNOUTCOME', 'CLUSTERDOWN', 'TRYAGAIN', 'LOADING']);
/** A step is sent this often while its outcome is unknown. */
const ATTEMPTS = 3;
/** The limit of the random pause between two tries doubles from the first to the second. */
const PAUSE_FIRST_MS = 4;
const PAUSE_MAX_MS = 100;

/** The greatest token of any lock in this thread. The server's time is no bound while a test freezes or resets its clock. */
let greatestToken = 0;

export class Lock implements AsyncDisposable {
  /** Greater than the token of every earlier holder. The protected resource should refuse a lower one than it has seen. */
  readonly token: number;
  readonly #client: Evaluator;
  readonly #key: Key;
  readonly #owner: string;
  readonly #leaseMs: number;
  /** On the monotonic clock. */
  #endsAt: number;
  #isReleased = false;

  private constructor(client: Evaluator, key: Key, owner: string, token: number, leaseMs: number, sentAt: number) {
    this.token = token;
    this.#client = client;
    this.#key = key;
    this.#owner = owner;
    this.#leaseMs = leaseMs;
    this.#endsAt = sentAt + leaseMs;
  }

  /** See `Client.lock`. */
  static async acquire(client: Evaluator, key: Key, options: LockOptions): Promise<Lock | null> {
    checkOptionNames(options, { lease: true, wait: true, signal: true });
    const { lease, wait = 0, signal } = options;
    const leaseMs = leaseMsOf(lease);
    const deadline = performance.now() + msOf(wait);
    const owner = randomUUID();
    for (let pauseMs = PAUSE_FIRST_MS; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MAX_MS)) {
      signal?.throwIfAborted();
      const sentAt = performance.now();
      try {
        const token = await runStep(client, LOCK_SCRIPTS.acquire, key, [owner, leaseMs, greatestToken]);
        greatestToken = Math.max(greatestToken, token);
        if (token !== 0) return new Lock(client, key, owner, token, leaseMs, sentAt);
        if (performance.now() >= deadline) return null;
      } catch (error) {
        if (!(error instanceof ReplyError && TRANSIENT.has(error.code)) || performance.now() >= deadline) throw error;
      }
      await after(Math.max(0, Math.min(Math.random() * pauseMs, deadline - performance.now())));
    }
  }

  /** What is left of the lease by this process's clock, counted from when it was requested. 0 once it is lost. */
  get remainingMs(): number {
    return this.#isReleased ? 0 : Math.max(0, this.#endsAt - performance.now());
  }

  /** Extends the lease to `lease` from now, by default the first one's length. Returns false if the lock is lost. */
  async renew(lease: Span = this.#leaseMs): Promise<boolean> {
    const leaseMs = leaseMsOf(lease);
    const endsAt = performance.now() + leaseMs;
    const isHeld =
      (await runStep(this.#client, LOCK_SCRIPTS.renew, this.#key, [this.#owner, this.token, leaseMs])) === 1;
    this.#endsAt = isHeld ? Math.max(this.#endsAt, endsAt) : 0;
    return isHeld;
  }

  /** Returns false if the lock was not held any more. Never releases another owner's lock. */
  async release(): Promise<boolean> {
    this.#isReleased = true;
    return (await runStep(this.#client, LOCK_SCRIPTS.release, this.#key, [this.#owner, this.token])) === 1;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#isReleased) await this.release();
  }
}

function leaseMsOf(lease: Span): number {
  const ms = msOf(lease);
  if (ms === 0) throw new RangeError('a lease lasts at least 1 ms');
  return ms;
}

async function runStep(client: Evaluator, script: string, key: Key, args: readonly Value[]): Promise<number> {
  for (let left = ATTEMPTS; ; left--) {
    try {
      return await client.eval<number>(script, key, args);
    } catch (error) {
      if (!(error instanceof ReplyError && error.code === 'UNKNOWNOUTCOME' && left > 1)) throw error;
    }
  }
}
