/**
 * The state of a connection's requests. Each class is the only writer of its fields: connection.ts exposes them as
 * read-only.
 */
import { debugAssert } from '../../base/assert.js';
import { PENDING_SIZE } from '../../engine/layout/routes.js';
import type { DeferredBatch } from './exchange.js';

/** The one command that the acceptor may be running for a client (turn/acceptor-requests.ts). */
export class CommandState {
  /** The next three flags imply this one. */
  isRunning = false;
  /** It is a transaction or script that may write. */
  isUnit = false;
  /** It waits for a key, and has read nothing yet. */
  isAsleep = false;
  /** It waits for a route, or for another group. */
  isDiverted = false;
  /** How many commands have ended. It tells a command whether it is still the current one. */
  ended = 0;
  /** The frame of a request that waits for all earlier ones to be answered, or 0. It is freed if the client leaves. */
  waitingFrame = 0;

  keepFrame(frame: number): void {
    this.waitingFrame = frame;
  }

  begin(): void {
    debugAssert(!this.isRunning, 'a connection runs one command at a time');
    this.waitingFrame = 0;
    this.isRunning = true;
  }

  setUnit(isUnit: boolean): void {
    this.isUnit = isUnit;
  }

  setAsleep(isAsleep: boolean): void {
    this.isAsleep = isAsleep;
  }

  setDiverted(isDiverted: boolean): void {
    this.isDiverted = isDiverted;
  }

  /** For `Connection.endCommand`, which also tells the listeners. */
  end(): void {
    this.isRunning = false;
    this.isUnit = false;
    this.isDiverted = false;
    this.ended++;
  }
}

/** What keeps a client's requests in order on their way through the log (replication/log-lane.ts). */
export class LogState {
  /** This turn's batches go to the log. */
  takesTurn = false;
  /** The bytes of those batches, until an exchange counts them. */
  bytes = 0;
  /** Batches that wait until the client's earlier reads are answered, which could otherwise see them. Oldest first. */
  deferred: readonly DeferredBatch[] = [];
  /** Reads that have been logged since the last write, only to keep their order. */
  readsAlong = 0;
  /** Units that a request of another kind could overtake, because they are not in the log yet. */
  unproposed = 0;
  /** Units and commands that are in the log, and have let later requests pass. */
  passed = 0;

  takeTurn(isTaken: boolean): void {
    this.takesTurn = isTaken;
  }

  addBatch(bytes: number): void {
    this.bytes += bytes;
  }

  takeBytes(): number {
    const { bytes } = this;
    this.bytes = 0;
    return bytes;
  }

  defer(batch: DeferredBatch): void {
    (this.deferred as DeferredBatch[]).push(batch);
  }

  takeDeferred(): readonly DeferredBatch[] {
    const { deferred } = this;
    this.deferred = [];
    return deferred;
  }

  /** Counts a logged read. Anything else begins the count anew. */
  noteLogged(isRead: boolean): void {
    this.readsAlong = isRead ? this.readsAlong + 1 : 0;
  }

  count(unproposed: number, passed: number): void {
    this.unproposed += unproposed;
    this.passed += passed;
    debugAssert(this.unproposed >= 0 && this.passed >= 0, 'a request is proposed once, and passes once');
  }
}

/** Roughly the bytes of replies that a client's requests in flight may bring. */
const IN_FLIGHT_REPLY_BYTES = 4 * 1024 ** 2;
export const INITIAL_LIMIT = 32;

/** Flow control of requests whose replies are copies, which occupy memory until the client reads them. */
export class InFlight {
  /** The requests that have no reply yet. */
  count = 0;
  /** At this many, framing waits for their replies. */
  limit: number = INITIAL_LIMIT;

  add(count: number): void {
    this.count += count;
    debugAssert(this.count >= 0, 'a request is answered once');
  }

  /** Multiplies the limit, which then is at most `max`. */
  scaleLimit(factor: number, max: number): void {
    this.limit = Math.min(factor * this.limit, max);
  }

  /** Long replies lower the limit. */
  noteReplies(count: number, bytes: number): void {
    if (bytes * this.limit > IN_FLIGHT_REPLY_BYTES * count)
      this.limit = Math.ceil((IN_FLIGHT_REPLY_BYTES * count) / bytes);
  }
}

export class Forwarded extends InFlight {
  /**
   * The tags of the invalidations among these requests, with their counts. A group that has lost a bin repeats an
   * invalidation at the new owner, where it covers all keys. So the client must not give a key one of these tags
   * meanwhile (handlers/pipelined.ts).
   */
  tags: Map<string, number> | undefined;

  /** Where its unanswered writes have gone, as in ROUTES_WRITING. Out of date once all its requests are answered. */
  writing = 0;
  /** The group that all these requests have gone to. '' if they have gone to several, and undefined if there are none. */
  soleGroup: string | undefined;
  /** The first of these requests was a plain command, and not a script or a transaction. */
  beganPlain = false;
  /**
   * A bit for each slot that its later requests must not use yet: those of MGETs that may be repeated, and of batches that
   * wait for their locks (transactions/split). Undefined without such requests.
   */
  pendingSlots: Uint8Array | undefined;
  #pending = 0;
  #spareSlots: Uint8Array | undefined;
  #awaited: { readonly count: number; readonly resolve: () => void } | undefined;

  override add(count: number, isUnit = false): void {
    if (this.count === 0) this.beganPlain = !isUnit;
    super.add(count);
    if (this.count === 0) this.soleGroup = undefined;
    if (this.#awaited?.count !== this.count) return;
    this.#awaited.resolve();
    this.#awaited = undefined;
  }

  /** Resolves when only so many requests are left. There must be more, and no further one may be added. */
  fallsTo(count: number): Promise<void> {
    debugAssert(this.#awaited === undefined && this.count > count, 'one listener waits for the count to fall');
    return new Promise((resolve) => {
      this.#awaited = { count, resolve };
    });
  }

  noteGroup(group: string): void {
    this.soleGroup = (this.soleGroup ?? group) === group ? group : '';
  }

  noteWriting(route: number): void {
    this.writing = route;
  }

  /** Counts a request that has pending slots, until `endPending`. */
  beginPending(): void {
    this.add(1);
    this.#spareSlots ??= new Uint8Array(PENDING_SIZE);
    if (this.#pending++ === 0) this.pendingSlots = this.#spareSlots.fill(0);
  }

  markPending(slot: number): void {
    const slots = this.pendingSlots as Uint8Array;
    slots[slot >> 3] = (slots[slot >> 3] as number) | (1 << (slot & 7));
  }

  endPending(): void {
    this.add(-1);
    if (--this.#pending === 0) this.pendingSlots = undefined;
  }

  countTags(tags: readonly string[], step: 1 | -1): void {
    const counts = this.tags ?? new Map<string, number>();
    for (const tag of tags) {
      const count = (counts.get(tag) ?? 0) + step;
      if (count === 0) counts.delete(tag);
      else counts.set(tag, count);
    }
    this.tags = counts.size === 0 ? undefined : counts;
  }
}

/** CLIENT REPLY */
export class ReplyMode {
  /** Replies are not sent: after OFF, or while a SKIP applies. */
  muted = false;
  /** How many of the next requests get no reply. */
  skips = 0;

  set(isOff: boolean): void {
    this.muted = isOff;
    this.skips = 0;
  }

  /** RESET does not cancel a skip, which it uses up itself. */
  unmute(): void {
    this.muted = false;
  }

  /** Increments instead of setting 1, because this request may consume a pending skip. */
  skip(): void {
    this.skips++;
  }

  /** Call before a request is framed while there are `skips`. */
  beginSkip(): void {
    this.muted = true;
  }

  /** Call after each request. Returns true if it has used up the last skip. */
  endSkip(): boolean {
    if (this.skips === 0 || --this.skips !== 0) return false;
    this.muted = false;
    return true;
  }
}
