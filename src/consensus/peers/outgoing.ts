/**
 * The outgoing connections to one peer: one for data, and one for urgent messages, which on the first would wait behind
 * all that the kernel has taken. They end together, and reconnect with backoff. Messages sent meanwhile are dropped; the
 * core resends what matters.
 */
import type { ClientAddress } from '../../rings/messages/client-address.js';
import type { NodeId } from '../raft/entry.js';
import type { Ending, PeerConnection } from './connection.js';
import { Cursor } from './cursor.js';
import { PROGRESS } from './frame.js';
import type { FrameBatch } from './frame-batch.js';
import { dialPeer } from './handshake.js';
import { type Hello, helloTo, NO_GUEST, problemWith } from './hello.js';
import { type Counters, type PeersOptions, QUEUE_BYTES, RESERVE_BYTES } from './options.js';

const FIRST_MS = 50;
/** A node that has come back is found within this time. */
const MAX_MS = 1000;

/** Exponential backoff with jitter, for reconnecting to peers. */
export class Backoff {
  readonly #random: () => number;
  #attempts = 0;

  /** `random` is 0 <= n < 1. */
  constructor(random: () => number) {
    this.#random = random;
  }

  /** Milliseconds to wait: a random 50 to 100% of the current delay. */
  next(): number {
    const whole = Math.min(FIRST_MS * 2 ** this.#attempts, MAX_MS);
    if (whole < MAX_MS) this.#attempts++;
    return whole / 2 + this.#random() * (whole / 2);
  }

  reset(): void {
    this.#attempts = 0;
  }
}

export interface Destination {
  readonly id: NodeId;
  /** host:port */
  readonly address: string;
  /** As in Hello. */
  readonly isOwnWish: boolean;
}

export interface OutgoingEvents {
  /** The connection has opened or closed. `advertised` is the client address sent in the handshake. */
  readonly connected: (isConnected: boolean, advertised: ClientAddress) => void;
  readonly hello: (hello: Hello) => void;
  /** The peer is receiving a slow frame of this size. */
  readonly carrying: (bytes: number) => void;
}

/** `small` keeps its order with `data`, but still fits when that has filled the queue. */
export type Traffic = 'data' | 'small' | 'urgent';

/** Bounds the remembered reasons, since a peer can choose their text. */
const REASONS_MAX = 16;
/** A new member opens its port only after it has been added. These attempts take a few seconds. */
const STARTING_ATTEMPTS = 8;

export class Outgoing {
  readonly destination: Destination;
  readonly #options: PeersOptions;
  readonly #counters: Counters;
  readonly #events: OutgoingEvents;
  readonly #backoff: Backoff;
  #connection: PeerConnection | undefined;
  #urgent: PeerConnection | undefined;
  /** The size of the largest batch that may still be in the queue for data. */
  #largest = 0;
  #timer: NodeJS.Timeout | undefined;
  #isOpen = false;
  #isEnded = false;
  #advertised: ClientAddress;
  /** The reasons for failure that have been logged since the connection was last open. */
  readonly #logged = new Set<string>();
  #startingAttempts = STARTING_ATTEMPTS;

  constructor(destination: Destination, options: PeersOptions, counters: Counters, events: OutgoingEvents) {
    this.destination = destination;
    this.#options = options;
    this.#counters = counters;
    this.#events = events;
    this.#backoff = new Backoff(options.random);
    this.#advertised = options.own.client;
    this.#dial();
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Urgent messages go with the data until their own connection is open. */
  #connectionFor(isUrgent: boolean): PeerConnection | undefined {
    return isUrgent && this.#urgent?.isTrusted === true ? this.#urgent : this.#connection;
  }

  /**
   * Whether `bytes` fit into the send queue after `before` more bytes. Its largest item does not count, so one of any
   * size neither waits for an empty queue nor crowds out the others.
   */
  hasSpace(bytes: number, kind: Traffic, before = 0): boolean {
    if (!this.#isOpen) return false;
    const connection = this.#connectionFor(kind === 'urgent') as PeerConnection;
    const queued = connection.queuedBytes;
    const largest = Math.max(Math.min(this.#largest, queued), before, bytes);
    const { queueBytes = QUEUE_BYTES } = this.#options;
    return queued + before + bytes - largest <= (kind === 'data' ? queueBytes : queueBytes + RESERVE_BYTES);
  }

  write(batch: FrameBatch, isUrgent = false): void {
    const connection = this.#connectionFor(isUrgent);
    if (connection === undefined) return;
    if (!isUrgent) this.#largest = Math.max(Math.min(this.#largest, connection.queuedBytes), batch.bytes);
    connection.write(batch);
  }

  reconnect(reason: string): void {
    this.#connection?.close(reason);
    this.retryNow();
  }

  /** Skips the backoff because the peer is known to be up. */
  retryNow(): void {
    if (this.#timer === undefined) return;
    clearTimeout(this.#timer);
    this.#backoff.reset();
    this.#dial();
  }

  get #fields(): { readonly node: string; readonly address: string } {
    const { id, address } = this.destination;
    return { node: id, address };
  }

  tick(): void {
    this.#connection?.tick();
    this.#urgent?.tick();
  }

  close(): void {
    this.#isEnded = true;
    clearTimeout(this.#timer);
    this.#connection?.close('this node has closed it');
  }

  #dial(): void {
    this.#timer = undefined;
    const connection = dialPeer(this.destination.address, this.#options, {
      hello: () => {
        this.#advertised = this.#options.own.client;
        return this.#hello;
      },
      answered: (hello) => {
        if (this.#trust(connection, hello)) this.#opened(connection, hello);
      },
      frame: (type, body) => {
        if (type === PROGRESS) this.#events.carrying(new Cursor(body).u32());
      },
      closed: (reason, ending) => this.#closed(reason, ending),
    });
    this.#connection = connection;
  }

  #dialUrgent(first: PeerConnection): void {
    const connection = dialPeer(this.destination.address, this.#options, {
      hello: () => ({ ...this.#hello, isUrgent: true }),
      answered: (hello) => this.#trust(connection, hello),
      frame: () => {},
      closed: (reason) => first.close(reason),
    });
    this.#urgent = connection;
  }

  get #hello(): Hello {
    return { ...helloTo(this.destination, this.#options.own), isOwnWish: this.destination.isOwnWish };
  }

  /** Returns false if it has closed the connection instead. */
  #trust(connection: PeerConnection, hello: Hello): boolean {
    const problem = problemWith(hello, this.#options, this.destination.id);
    if (problem === undefined) connection.trust();
    else {
      this.#counters.refused++;
      connection.close(problem);
    }
    return problem === undefined;
  }

  #opened(connection: PeerConnection, hello: Hello): void {
    this.#dialUrgent(connection);
    this.#isOpen = true;
    this.#logged.clear();
    this.#startingAttempts = 0;
    this.#backoff.reset();
    this.#options.log('notice', 'connected to a node', this.#fields);
    this.#events.hello(hello);
    this.#events.connected(true, this.#advertised);
  }

  #closed(reason: string, ending: Ending): void {
    if (ending === 'malformed') this.#counters.malformed++;
    if (ending === 'version') this.#counters.refused++;
    this.#connection = undefined;
    this.#urgent?.close(reason);
    this.#urgent = undefined;
    const wasOpen = this.#isOpen;
    this.#isOpen = false;
    if (this.#isEnded) {
      if (wasOpen) this.#events.connected(false, this.#advertised);
      return;
    }
    if (!reason.includes('ECONNREFUSED') || this.#startingAttempts-- <= 0) this.#logEnd(reason, wasOpen);
    this.#timer = setTimeout(() => this.#dial(), this.#backoff.next());
    if (wasOpen) this.#events.connected(false, this.#advertised);
  }

  /** Logs each reason once: the connection is retried every second. */
  #logEnd(reason: string, wasOpen: boolean): void {
    if (this.#logged.has(reason)) return;
    const message = wasOpen ? 'the connection to a node has ended' : 'a node can not be reached';
    // Without disks, a node renews its connections when it gets a log. A failure to connect again is logged.
    const isRenewed = wasOpen && this.#options.own.isDiskless === true;
    const isExpected = !this.destination.isOwnWish || reason.endsWith(NO_GUEST) || isRenewed;
    this.#options.log(isExpected ? 'verbose' : 'warning', message, {
      ...this.#fields,
      reason,
      action: 'unless that node was stopped on purpose, check that it runs and that its peer port is open',
    });
    if (this.#logged.size === REASONS_MAX) this.#logged.clear();
    this.#logged.add(reason);
  }
}
