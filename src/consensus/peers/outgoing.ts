/**
 * The outgoing connection to one peer, which reconnects with backoff. Messages sent while it is down are dropped; the
 * core resends what matters.
 */
import type { ClientAddress } from '../../message/client-address.js';
import { type Address, parseAddress } from '../../message/peer-address.js';
import type { NodeId } from '../../raft/entry.js';
import { type Ending, PeerConnection } from './connection.js';
import { HELLO, REFUSAL } from './frame.js';
import { FrameBatch } from './frame-batch.js';
import { type Hello, helloTo, NO_GUEST, problemWith, readHello, readRefusal, writeHello } from './hello.js';
import { type Counters, type PeersOptions, QUEUE_BYTES, RESERVE_BYTES } from './options.js';
import { dial } from './sockets.js';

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
}

/** Bounds the remembered reasons, since a peer can choose their text. */
const REASONS_MAX = 16;

export class Outgoing {
  readonly destination: Destination;
  readonly #options: PeersOptions;
  readonly #counters: Counters;
  readonly #events: OutgoingEvents;
  readonly #backoff: Backoff;
  #connection: PeerConnection | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isOpen = false;
  #isEnded = false;
  #advertised: ClientAddress;
  /** The reasons for failure that have been logged since the connection was last open. */
  readonly #logged = new Set<string>();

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

  /** Whether `bytes` fit into the send queue after `before` more bytes. An empty queue accepts any size. */
  hasSpace(bytes: number, isData: boolean, before = 0): boolean {
    if (!this.#isOpen) return false;
    const queued = before + (this.#connection?.queuedBytes ?? 0);
    const { queueBytes = QUEUE_BYTES } = this.#options;
    return queued === 0 || queued + bytes <= (isData ? queueBytes : queueBytes + RESERVE_BYTES);
  }

  write(batch: FrameBatch): void {
    this.#connection?.write(batch);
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
  }

  close(): void {
    this.#isEnded = true;
    clearTimeout(this.#timer);
    this.#connection?.close('this node has closed it');
  }

  #dial(): void {
    this.#timer = undefined;
    const { tls } = this.#options;
    const { address, isOwnWish } = this.destination;
    const socket = dial(parseAddress(address) as Address, tls, () => {
      const batch = new FrameBatch();
      const { own } = this.#options;
      this.#advertised = own.client;
      writeHello(batch, { ...helloTo(this.destination, own), isOwnWish });
      connection.write(batch);
    });
    const connection = new PeerConnection(socket, {
      frame: (type, body) => this.#take(connection, type, body),
      closed: (reason, ending) => this.#closed(reason, ending),
    });
    this.#connection = connection;
  }

  #take(connection: PeerConnection, type: number, body: Uint8Array): void {
    if (this.#isOpen) return;
    if (type === REFUSAL) {
      connection.close(`refused: ${readRefusal(body)}`);
      return;
    }
    if (type !== HELLO) return;
    const hello = readHello(body);
    const problem = problemWith(hello, this.#options, this.destination.id);
    if (problem !== undefined) {
      this.#counters.refused++;
      connection.close(problem);
      return;
    }
    connection.trust();
    this.#isOpen = true;
    this.#logged.clear();
    this.#backoff.reset();
    this.#options.log('notice', 'connected to a node', this.#fields);
    this.#events.hello(hello);
    this.#events.connected(true, this.#advertised);
  }

  #closed(reason: string, ending: Ending): void {
    if (ending === 'malformed') this.#counters.malformed++;
    if (ending === 'version') this.#counters.refused++;
    this.#connection = undefined;
    const wasOpen = this.#isOpen;
    this.#isOpen = false;
    if (this.#isEnded) {
      if (wasOpen) this.#events.connected(false, this.#advertised);
      return;
    }
    // Log each reason once: the connection is retried every second.
    if (!this.#logged.has(reason)) {
      const message = wasOpen ? 'the connection to a node has ended' : 'a node can not be reached';
      const isExpected = !this.destination.isOwnWish || reason.endsWith(NO_GUEST);
      this.#options.log(isExpected ? 'verbose' : 'warning', message, {
        ...this.#fields,
        reason,
        action: 'unless that node was stopped on purpose, check that it runs and that its peer port is open',
      });
    }
    if (this.#logged.size === REASONS_MAX) this.#logged.clear();
    this.#logged.add(reason);
    this.#timer = setTimeout(() => this.#dial(), this.#backoff.next());
    if (wasOpen) this.#events.connected(false, this.#advertised);
  }
}
