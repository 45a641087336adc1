/** The acceptor: promises and accepts ballots for each key. An answer leaves only when what it says is durable. */
import { Fifo } from '../../base/fifo.js';
import { NO_BYTES } from './bytes.js';
import { Grants } from './grants.js';
import type { Answer, List, Page, Request } from './message.js';
import type { Store } from './ports.js';
import { Recent } from './recent.js';
import { hasValue, type Register, readRegister, writeRegister } from './register.js';
import type { Seat } from './seat.js';
import { YIELD_MAX_MS, YIELD_MS } from './timing.js';

/** A page ends after this many keys, or bytes of their keys and registers. All are then rewritten at once. */
const PAGE_KEYS = 500;
const PAGE_BYTES = 2 * 1024 * 1024;
/** While this many answers wait for the disk, requests are dropped. */
const HELD_MAX = 200_000;

export interface AcceptorParts {
  readonly store: Store;
  readonly seat: Seat;
  readonly monotonic: () => number;
  readonly send: (to: number, answer: Answer | Page) => void;
  /** Whether this node's proposer works on the key. */
  readonly isBusy: (key: string) => boolean;
  /** Another proposer's round on the key has reached its second phase. */
  readonly accepted: (key: string) => void;
}

/** A round of another proposer that has had its promise, and is about to send its value. */
interface OpenRound {
  until: number;
}

interface Held {
  /** The store's change that must be durable first. */
  readonly written: number;
  readonly epoch: number;
  readonly to: number;
  readonly answer: Answer | Page;
  readonly round: OpenRound | undefined;
}

export class Acceptor {
  readonly #parts: AcceptorParts;
  readonly #grants: Grants;
  readonly #held = new Fifo<Held>();
  /** The latest change of each key that may not be durable. Reads of other keys need not wait for the disk. */
  readonly #changedAt = new Recent<number>();
  #agedAt = 0;
  readonly #rounds = new Recent<OpenRound>();
  #roundsAgedAt = 0;

  constructor(parts: AcceptorParts) {
    this.#parts = parts;
    this.#grants = new Grants(parts.monotonic());
  }

  get(key: string): Register {
    const { store, seat } = this.#parts;
    const bytes = store.get(key);
    return bytes === undefined ? { promised: seat.floor, accepted: 0, content: NO_BYTES } : readRegister(bytes);
  }

  /** Until when this node's proposer should leave the key to another. */
  yieldUntil(key: string): number {
    return this.#rounds.get(key)?.until ?? 0;
  }

  take(from: number, request: Request | List): void {
    if (this.#held.size >= HELD_MAX || this.#parts.store.isBehind) return;
    if (request.type === 'list') this.#hold(from, this.#page(request));
    else if (request.type === 'release') this.#grants.release(request.key, from, request.number);
    else if (request.type === 'prepare') this.#prepare(from, request, this.get(request.key));
    else if (request.type === 'accept') this.#accept(from, request, this.get(request.key));
    else if (request.type === 'forget') this.#forget(request, this.get(request.key));
    else this.#read(from, request, this.get(request.key));
  }

  /** Sends the answers that have become durable. */
  work(): void {
    const { store, seat, send, monotonic } = this.#parts;
    const now = monotonic();
    while (this.#held.first !== undefined && this.#held.first.written <= store.synced) {
      const { epoch, to, answer, round } = this.#held.shift() as Held;
      if (round !== undefined) round.until = Math.min(round.until, now + YIELD_MS);
      if (epoch === seat.configuration.epoch) send(to, answer);
    }
    if (store.synced >= this.#agedAt) {
      this.#agedAt = store.written;
      this.#changedAt.age();
    }
    if (now - this.#roundsAgedAt >= YIELD_MAX_MS) {
      this.#roundsAgedAt = now;
      this.#rounds.age();
    }
  }

  /** An equal ballot is refused, so each ballot has one proposer and one value, even across restarts. */
  #prepare(from: number, request: Request, register: Register): void {
    const { key, ballot, number } = request;
    if (this.#refuses(from, request, register, ballot <= register.promised)) return;
    const promised = { promised: ballot, accepted: register.accepted, content: register.content };
    this.#set(key, promised);
    const round = from === this.#parts.seat.number ? undefined : { until: this.#parts.monotonic() + YIELD_MAX_MS };
    if (round === undefined) this.#rounds.delete(key);
    else this.#rounds.set(key, round);
    this.#hold(from, answerOf('done', number, promised), round);
  }

  #accept(from: number, request: Request, register: Register): void {
    const { key, ballot, number, content } = request;
    if (ballot !== register.accepted) {
      if (this.#refuses(from, request, register, ballot < register.promised)) return;
      this.#set(key, { promised: ballot + 1, accepted: ballot, content });
      this.#rounds.delete(key);
      if (from !== this.#parts.seat.number) this.#parts.accepted(key);
    }
    this.#hold(from, answerOf('done', number, { promised: ballot + 1, accepted: ballot, content: NO_BYTES }));
  }

  #refuses(from: number, { key, number }: Request, { promised, accepted }: Register, isOutdated: boolean): boolean {
    const waitMs = this.#grants.delayWriter(key, this.#parts.monotonic());
    if (waitMs === 0 && !isOutdated) return false;
    this.#parts.send(from, { type: 'refused', number, promised, accepted, waitMs, content: NO_BYTES });
    return true;
  }

  #read(from: number, { type, key, number }: Request, register: Register): void {
    const { store, seat, send, isBusy, monotonic } = this.#parts;
    let verdict: Answer['type'] = type === 'inspect' && isBusy(key) ? 'refused' : 'done';
    // A change of voters rewrites only the keys that exist, so only their leases hold it up.
    const mayLease = type === 'lease' && hasValue(register);
    if (mayLease && this.#grants.grant(key, from, number, monotonic())) verdict = 'leased';
    const answer = answerOf(verdict, number, register);
    // An inspection also reports the floor.
    const needed = type === 'inspect' ? store.written : Math.max(seat.writtenAt, this.#changedAt.get(key) ?? 0);
    if (needed <= store.synced) send(from, answer);
    else this.#hold(from, answer);
  }

  #forget({ key, ballot }: Request, register: Register): void {
    if (hasValue(register) || register.accepted > ballot) return;
    const { store, seat } = this.#parts;
    seat.raiseFloor(register.promised);
    store.delete(key);
    this.#changedAt.set(key, store.written);
  }

  #page({ number, cursor: first }: List): Page {
    const { store, seat } = this.#parts;
    const entries: [string, number][] = [];
    let highest = seat.floor;
    let cursor = first;
    let keys = 0;
    let size = 0;
    do {
      const page = store.scan(cursor);
      for (const [key, bytes] of page.entries) {
        const { promised, accepted } = readRegister(bytes);
        highest = Math.max(highest, promised);
        size += key.length + bytes.length;
        if (accepted !== 0) entries.push([key, accepted]);
      }
      keys += Math.max(1, page.entries.length);
      cursor = page.cursor;
    } while (cursor !== 0 && keys < PAGE_KEYS && size < PAGE_BYTES);
    return { type: 'page', number, cursor, highest, entries };
  }

  #set(key: string, register: Register): void {
    const { store } = this.#parts;
    store.set(key, writeRegister(register));
    this.#changedAt.set(key, store.written);
  }

  #hold(to: number, answer: Answer | Page, round?: OpenRound): void {
    const { store, seat } = this.#parts;
    this.#held.push({ written: store.written, epoch: seat.configuration.epoch, to, answer, round });
  }
}

function answerOf(type: Answer['type'], number: number, { promised, accepted, content }: Register): Answer {
  return { type, number, promised, accepted, waitMs: 0, content };
}
