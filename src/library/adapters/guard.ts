/**
 * Keeps a server that is down, silent, read-only or full from holding up its callers: a time limit for each command, and
 * a circuit breaker.
 *
 * The breaker opens when a command gets no reply, or an invalidation fails. It closes when a probe is answered in time and
 * the backlog is empty. So a caller never reads a value that it has failed to remove.
 */

import { INVALIDATED_MAX } from '../../engine/layout/tags.js';
import { storingWords, type Write } from '../embed/cache-backend.js';
import { isMistake, isRefusal, isReply, messageOf, replyOf } from '../embed/cache-errors.js';
import { errorChannel, outageChannel } from '../embed/cache-events.js';
import type { Send } from '../embed/cache-reads.js';
import { PendingWrites } from '../embed/cache-writes.js';
import type { OptionNames } from '../embed/option-names.js';
import { positiveMs, type Span } from '../embed/span.js';
import { Backlog, type Removal } from './backlog.js';
import { type ClientSource, type Connection, connect, keyOf } from './client.js';
import { Deadlines, idle } from './deadlines.js';
import { findNewMasters } from './nodes.js';
import { overwrite } from './overwrite.js';
import { ownInvalidations } from './own-invalidations.js';
import { type Later, WriteQueue } from './write-queue.js';

export interface GuardOptions {
  /** How long a read or a write waits for the server. Later ones do not wait, until it is back. Default: 500 ms. */
  readonly timeout?: Span | undefined;
  /** How long an invalidation waits before it rejects. Default: 5 s, or `timeout` if that is longer. */
  readonly invalidationTimeout?: Span | undefined;
  /** Gets the start of each outage, each refused command and each failed invalidation. By default they are logged. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

export const GUARD_OPTIONS: OptionNames<GuardOptions> = { timeout: true, invalidationTimeout: true, onError: true };

type Words = readonly string[];

const TIMEOUT_MS = 500;
const INVALIDATION_TIMEOUT_MS = 5000;
const RETRY_MS = 100;
const LOG_PAUSE_MS = 60_000;
const TOPOLOGY_PAUSE_MS = 1000;
/** No lease gets this token, so its release is a write without an effect. */
const UNUSED_TOKEN = '9223372036854775807';

const ignore = (): void => {};
const isFinal = (error: unknown): boolean => isMistake(error) || replyOf(error).startsWith('NOPERM');

/** A full server refuses a command for each miss, which would flood the log. */
function sparseLogger(): (error: unknown) => void {
  let last: string | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  return (error) => {
    if (messageOf(error) === last) return;
    last = messageOf(error);
    console.error('ringshard/cache:', error);
    clearTimeout(timer);
    timer = setTimeout(() => {
      last = undefined;
    }, LOG_PAUSE_MS);
    timer.unref?.();
  };
}

/** A command that takes the way of `words`: to the same group, and through the log if they do. */
function probeFor(words: Words): Words {
  const key = keyOf(words) ?? 'ringshard:probe';
  const isWrite = words[0] === 'CACHE.LEASE' || words[0] === 'CACHE.SET';
  return isWrite ? ['CACHE.RELEASE', key, UNUSED_TOKEN] : ['EXISTS', key];
}

export class Guard {
  /** The calls of `onError`. */
  errors = 0;
  readonly timeoutMs: number;
  readonly #patienceMs: number;
  /** For a missing key, between the steps of a write. */
  readonly #leaseMs: number;
  readonly #source: ClientSource;
  readonly #onError: (error: unknown) => void;
  readonly #deadlines: Deadlines;
  readonly #backlog = new Backlog();
  readonly #writes: WriteQueue;
  /** The deletions under way on a client that may reorder commands. */
  readonly #deletions = new PendingWrites();
  /** The keys whose write has timed out, and may still land after a newer one. Each has the end of those writes. */
  readonly #unsettled = new Map<string, Promise<unknown>>();
  /** Stops waiting for the current probe. */
  #abandonProbe: (isAnswered: false) => void = ignore;
  #connecting: Promise<Connection> | undefined;
  #connection: Connection | undefined;
  #hasAnswered = false;
  /** Set while the breaker is open. */
  #outage: { readonly error: unknown; readonly probe: Words } | undefined;
  #isRecovering = false;
  /** An invalidation has waited in vain, so that the next ones go straight to the backlog. */
  #hasGivenUp = false;
  /** The server takes the backlog. Writes go to it again, or else steady traffic would keep the backlog from ending. */
  #isCatchingUp = false;

  constructor(source: ClientSource, { timeout = TIMEOUT_MS, invalidationTimeout, onError }: GuardOptions = {}) {
    this.timeoutMs = positiveMs(timeout, 'timeout');
    const patience = invalidationTimeout ?? Math.max(INVALIDATION_TIMEOUT_MS, this.timeoutMs);
    this.#patienceMs = positiveMs(patience, 'invalidationTimeout');
    this.#leaseMs = Math.ceil(2 * Math.max(this.timeoutMs, this.#patienceMs));
    this.#deadlines = new Deadlines(Math.min(this.timeoutMs, this.#patienceMs));
    this.#writes = new WriteQueue(this.timeoutMs);
    this.#source = source;
    this.#onError = onError ?? sparseLogger();
    // The first command reports it. Until then it would be an unhandled rejection.
    if (source instanceof Promise) source.catch(ignore);
  }

  get isAvailable(): boolean {
    return this.#outage === undefined;
  }

  isTolerable(error: unknown): boolean {
    return !isMistake(error);
  }

  /** Never throws. */
  report(error: unknown): void {
    this.errors++;
    errorChannel.publish({ error });
    (async () => this.#onError(error))().catch(console.error);
  }

  /** Has no time limit. */
  connection(): Promise<Connection> {
    this.#connecting ??= connect(this.#source).then(
      (connection) => {
        this.#connection = connection;
        return connection;
      },
      (error: unknown) => {
        this.#connecting = undefined;
        throw error;
      },
    );
    return this.#connecting;
  }

  /**
   * For commands that do no harm if they are lost or late: reads, leases, and writes under a lease. Rejects at once
   * during an outage. Its errors have been reported, if they are tolerable. `via` sends it in place of the client.
   */
  send(words: Words, via?: Send): Promise<unknown> {
    if (this.#outage !== undefined) {
      void this.#recover();
      return Promise.reject(this.#outage.error);
    }
    if (this.#unsettled.size !== 0 && this.#unsettled.has(String(keyOf(words))))
      return Promise.reject(new Error(`a write of ${keyOf(words)} is still unanswered`));
    return this.#timed(words, this.timeoutMs, this.#onFailure, undefined, via);
  }

  /** Gives up a lease, even during an outage, so that nobody waits for its end. Never rejects. */
  async release(key: string, token: string): Promise<void> {
    const sent = this.#timed(['CACHE.RELEASE', key, token], this.timeoutMs, this.#onFailure).catch(ignore);
    if (this.isAvailable) await sent;
  }

  /** Each step is sent like `send`, so the caller must remove the old value after an outage. See overwrite.ts. */
  overwrite(write: Write): Promise<boolean> {
    return this.#inTurn(write, (later) => overwrite(write, this.#leaseMs, later, (words) => this.send(words)));
  }

  #inTurn<T>(write: Write, act: (later: Later) => Promise<T>): Promise<T> {
    return ownInvalidations.during([write.key], this.#writes.run(write, this.#deletions.endOf(write.key), act));
  }

  /**
   * Like `overwrite`, but after an outage the key is removed: it has an old value, or may get this one late. `wider` is a
   * tag of the key, for a full backlog. A plain write is one CACHE.SET, which is not void if it runs late.
   */
  replace(write: Write, wider: string, isPlain: boolean): Promise<unknown> {
    if (isPlain) return ownInvalidations.during([write.key], this.#replace(write, wider, undefined));
    return this.#inTurn(write, (later) => this.#replace(write, wider, later));
  }

  /** `later` is undefined for a plain write. */
  async #replace(write: Write, wider: string, later: Later | undefined): Promise<unknown> {
    const isPlain = later === undefined;
    const words = storingWords(write);
    const removal: Removal = ['UNLINK', write.key];
    const removeLater = (error: unknown): void => {
      if (!this.#backlog.add(removal, wider)) this.report(failureOf(error, false));
      this.#open(error, removal);
    };
    if (this.#outage !== undefined && !this.#isCatchingUp) {
      removeLater(this.#outage.error);
      throw this.#outage.error;
    }
    let hasFailed = false;
    const send: Send = (step) => (hasFailed ? Promise.reject(silenceOf(this.timeoutMs)) : this.#transmit(step));
    const sent = isPlain ? send(words) : overwrite(write, this.#leaseMs, later, send);
    try {
      const limitMs = this.#hasAnswered ? this.timeoutMs * (isPlain ? 1 : 2) : this.#patienceMs;
      return await this.#timed(words, limitMs, this.#onFailure, removeLater, () => sent);
    } catch (error) {
      if (isRefusal(error)) throw error;
      hasFailed = true;
      this.#avoidUntil(sent, String(removal[1]));
      // In the client's queue it is right behind the write. Only some clients change their order.
      const removed = this.#timed(removal, this.timeoutMs).catch((cause) => isFinal(cause) || removeLater(cause));
      if (this.isAvailable || this.#isCatchingUp) await removed;
      else removeLater(error);
      throw error;
    }
  }

  /** After a fail-over, the outage can end while the write still waits on the old master's connection. */
  #avoidUntil(sent: Promise<unknown>, key: string): void {
    const settled = Promise.allSettled([sent, this.#unsettled.get(key)]).then(() => {
      if (this.#unsettled.get(key) === settled) this.#unsettled.delete(key);
    });
    this.#unsettled.set(key, settled);
  }

  /** Resolves when the server has confirmed it. Otherwise it is reported, rejects, and is repeated later. */
  async invalidate(tags: Words, isStale = false, wider?: string): Promise<void> {
    const parts: Promise<unknown>[] = [];
    for (const tag of tags) this.#writes.noteInvalidation(tag);
    for (let i = 0; i < tags.length; i += INVALIDATED_MAX)
      parts.push(this.#remove(isStale ? 'CACHE.STALE' : 'CACHE.INVALIDATE', tags.slice(i, i + INVALIDATED_MAX), wider));
    const outcomes = await ownInvalidations.during(tags, Promise.allSettled(parts));
    for (const part of outcomes) if (part.status === 'rejected') throw part.reason;
  }

  /** Invalidates one key. Returns whether it existed. */
  async delete(key: string, wider?: string): Promise<boolean> {
    this.#writes.noteRemoval(key);
    const removed = this.#remove('UNLINK', [key], wider);
    if (this.#connection?.mayReorder !== false && this.isAvailable) void this.#deletions.add(key, removed);
    return Number(await ownInvalidations.during([key], removed)) === 1;
  }

  async #remove(command: Removal[0], names: Words, wider: string | undefined): Promise<unknown> {
    const words = [command, ...names];
    try {
      if (this.#hasGivenUp) throw this.#outage?.error;
      return await this.#insist(words);
    } catch (cause) {
      let error = cause;
      if (!isFinal(cause)) {
        error = failureOf(cause, !names.map((name) => this.#backlog.add([command, name], wider)).includes(false));
        this.#hasGivenUp = true;
        this.#open(cause, words);
      }
      this.report(error);
      throw error;
    }
  }

  /** Repeats a command that fails early, as it does while a client without an offline queue connects. */
  async #insist(words: Words): Promise<unknown> {
    const deadline = this.#deadlines.start(this.#patienceMs, ignore);
    try {
      for (;;) {
        try {
          return await this.#timed(words, Math.min(deadline.leftMs, this.#patienceMs));
        } catch (error) {
          if (isFinal(error) || deadline.leftMs <= 2 * RETRY_MS || this.#connection?.isClosed()) throw error;
        }
        await idle(RETRY_MS);
      }
    } finally {
      this.#deadlines.stop(deadline);
    }
  }

  #transmit(words: Words): Promise<unknown> {
    try {
      return this.#connection?.send(words) ?? this.connection().then(({ send }) => send(words));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** A client cannot take a command back, so it may still run after its time. `onLate` is called when such a one ends. */
  #timed(
    words: Words,
    ms: number,
    onFailure?: (error: unknown, words: Words) => void,
    onLate?: (error: unknown) => void,
    via?: Send,
  ): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const deadline = this.#deadlines.start(ms, () => {
        const error = silenceOf(ms);
        onFailure?.(error, words);
        reject(error);
      });
      (via?.(words) ?? this.#transmit(words)).then(
        (reply) => {
          this.#hasAnswered = true;
          if (this.#deadlines.stop(deadline)) return resolve(reply);
          const token = words[0] === 'CACHE.LEASE' ? (reply as unknown[])[2] : null;
          if (token !== null) void this.release(words[1] as string, token as string);
          onLate?.(silenceOf(ms));
        },
        (error: unknown) => {
          if (!this.#deadlines.stop(deadline)) return onLate?.(error);
          onFailure?.(error, words);
          reject(error);
        },
      );
    });
  }

  /** A refusal costs no time, and may concern only writes or some keys. So it leaves the breaker closed. */
  readonly #onFailure = (error: unknown, words: Words): void => {
    if (isMistake(error) || !this.isAvailable) return;
    if (!isReply(error)) this.#open(error, words);
    this.report(error);
  };

  #open(error: unknown, words: Words): void {
    this.#isCatchingUp = false;
    if (this.#outage === undefined) {
      this.#outage = { error, probe: probeFor(words) };
      outageChannel.publish({ isAvailable: false, error });
    }
    void this.#recover();
  }

  /** Ends with the outage, or when the client is closed. In that case the next command starts it again. */
  async #recover(): Promise<void> {
    if (this.#isRecovering) return;
    this.#isRecovering = true;
    const ended = new AbortController();
    void this.#followFailovers(ended.signal);
    let waitMs = this.#patienceMs;
    while (this.#outage !== undefined && !this.#connection?.isClosed()) {
      const outcome = await this.#probe(this.#outage.probe, waitMs);
      // A probe may be lost, or wait in the client's queue. With doubled waits, a day adds about fourteen to it.
      if (outcome === 'unanswered') waitMs *= 2;
      else if (outcome !== 'failed') await this.#backlog.drain((removal) => this.#repeat(removal)).catch(ignore);
      this.#isCatchingUp = false;
      if (this.#backlog.isEmpty) this.#hasGivenUp = false;
      if (this.#backlog.isEmpty && outcome === 'prompt') this.#outage = undefined;
      else if (outcome !== 'late') await idle(RETRY_MS);
    }
    ended.abort();
    this.#isRecovering = false;
    if (this.isAvailable) outageChannel.publish({ isAvailable: true });
  }

  /** A cluster client learns of a new master from the old one's redirection, so it would wait for a dead one for ever. */
  async #followFailovers(ended: AbortSignal): Promise<void> {
    for (await idle(TOPOLOGY_PAUSE_MS); !ended.aborted; await idle(TOPOLOGY_PAUSE_MS)) {
      const connection = this.#connection;
      if (connection?.isClosed() === false && (await findNewMasters(connection.client))) this.#abandonProbe(false);
    }
  }

  async #probe(words: Words, waitMs: number): Promise<'prompt' | 'late' | 'failed' | 'unanswered'> {
    const deadline = this.#deadlines.start(this.timeoutMs, ignore);
    const { promise: answered, resolve } = Promise.withResolvers<boolean>();
    this.#abandonProbe = resolve;
    void this.#transmit(words)
      .then(() => true, isReply)
      .then(resolve);
    const isAnswered = await Promise.race([answered, idle(waitMs)]);
    const isPrompt = this.#deadlines.stop(deadline);
    if (isAnswered === undefined) return 'unanswered';
    if (!isAnswered) return 'failed';
    return isPrompt ? 'prompt' : 'late';
  }

  async #repeat(removal: Removal): Promise<void> {
    try {
      await this.#timed(removal, this.#patienceMs);
      this.#hasGivenUp = false;
      this.#isCatchingUp = true;
    } catch (error) {
      if (!isFinal(error)) throw error;
      this.report(failureOf(error, false));
    }
  }
}

function silenceOf(ms: number): Error {
  return new Error(`the cache server has not answered within ${Math.round(ms)} ms`);
}

function failureOf(cause: unknown, isKept: boolean): Error {
  const fate = isKept ? 'will be repeated while this process runs' : 'will not be repeated';
  return new Error(`${messageOf(cause)} (the invalidation has failed, and ${fate})`, { cause });
}
