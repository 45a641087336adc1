/**
 * A link that carries clients' requests to another group, whose node serves it like any client. It connects when there
 * is something to send, and keeps the order of its errands across a break.
 */
import type { Socket } from 'node:net';
import { Fifo } from '../../base/fifo.js';
import type { Connection } from '../../acceptor/connection/connection.js';
import type { Errand } from './forwarded.js';
import { type ReplyEnds, replyEnds } from './reply-ends.js';
import { writeRequests } from './write-requests.js';

/** A read is sent at most this often. */
const TRIES_MAX = 3;
/** Others should not queue behind a reply of this size. */
const LONG_REPLY = 4 * 1024 * 1024;

/** While reads are on their way to a node that has answered within this time, later errands gather for one write. */
const NEAR_MS = 2;
/** Several errands leave after a turn that has brought no more, or after this time. A single one leaves at once. */
const LINGER_MS = 0.5;

export interface RelayHost {
  readonly elapsed: () => number;
  readonly protocol: number;
  /** Resolves to undefined if no node of the group can be reached. */
  readonly connect: () => Promise<Socket | undefined>;
  readonly onLongReply?: () => void;
}

export class Relay {
  readonly #host: RelayHost;
  #socket: Socket | undefined;
  #ends: ReplyEnds;
  #unsent: Errand[] = [];
  #sent = new Fifo<Errand>();
  /** A flush is scheduled, or a connection is being opened. */
  #isFlushing = false;
  /** The errands that waited at the last turn, and when they must leave. */
  #counted = 0;
  #dueAt = 0;
  #isRetired = false;
  #hangsUp = false;
  /** When it last began to wait for replies, and how long it waited the time before. */
  #sentAt = 0;
  #roundTripMs = 0;
  /** See NEAR_MS. A round trip costs both nodes more than a hundred requests do. */
  #gathers = false;
  /** The bytes so far of an unfinished reply. */
  #begun = 0;
  /** The socket's traffic at the last review, and when that last changed. */
  #traffic = -1;
  #activeAt = 0;
  /** The other node keeps state for this connection, so it is never replaced. */
  isPinned = false;
  /** All its errands fail from now on. */
  isClosed = false;

  constructor(host: RelayHost) {
    this.#host = host;
    this.#ends = replyEnds(host.protocol);
  }

  get isReusable(): boolean {
    return !this.isPinned && !this.isClosed && !this.#hangsUp;
  }

  get isIdle(): boolean {
    return this.#sent.size === 0 && this.#unsent.length === 0;
  }

  /** The errands of one turn leave in one write. */
  send(errand: Errand): void {
    this.#unsent.push(errand);
    if (!this.#gathers) this.#flushSoon();
  }

  #flushSoon(): void {
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    this.#counted = 1;
    this.#dueAt = this.#host.elapsed() + LINGER_MS;
    setImmediate(this.#flush);
  }

  readonly #flush = (): void => {
    if (this.#unsent.length > this.#counted && this.#host.elapsed() < this.#dueAt) {
      this.#counted = this.#unsent.length;
      setImmediate(this.#flush);
      return;
    }
    if (this.#socket === undefined && !this.isClosed) {
      void this.#host.connect().then((socket) => this.#open(socket));
      return;
    }
    this.#write();
  };

  #open(socket: Socket | undefined): void {
    if (this.isClosed) socket?.destroy();
    else if (socket !== undefined && !socket.destroyed) {
      this.#socket = socket;
      this.#ends = replyEnds(this.#host.protocol);
      this.#begun = 0;
      this.#traffic = -1;
      socket.on('data', (bytes: Buffer) => this.#read(socket, bytes)).on('close', () => this.#broken());
      socket.unref();
    }
    this.#write();
  }

  #write(): void {
    const socket = this.#socket;
    // Its `close` event is about to come, and must deal with the earlier errands first.
    const isClosing = socket !== undefined && !socket.writable;
    const errands = isClosing ? [] : this.#unsent;
    if (!isClosing) this.#unsent = [];
    this.#isFlushing = false;
    if (socket === undefined) {
      for (const errand of errands) errand.fail('all');
      this.#closeIfDone();
      return;
    }
    if (errands.length === 0) return;
    if (this.#sent.size === 0) this.#sentAt = this.#host.elapsed();
    this.#gathers = this.#sent.size === 0 && this.#roundTripMs < NEAR_MS && !errands.some(({ writes }) => writes);
    for (const errand of errands) {
      errand.tries++;
      this.#sent.push(errand);
    }
    writeRequests(socket, errands);
    if (this.#hangsUp) this.hangUp();
  }

  #read(socket: Socket, bytes: Buffer): void {
    for (let at = 0; at < bytes.length; ) {
      const errand = this.#sent.first;
      if (errand === undefined) {
        socket.destroy();
        return;
      }
      const end = this.#ends.next(bytes, at);
      if (end < 0) {
        errand.flush();
        errand.take(bytes.subarray(at));
        if (this.#begun < LONG_REPLY && this.#begun + bytes.length - at >= LONG_REPLY) this.#host.onLongReply?.();
        this.#begun += bytes.length - at;
        return;
      }
      errand.answer(bytes, at, end);
      this.#begun = 0;
      at = end;
      if (errand.isDone) this.#sent.shift();
      if (errand.isDone || at === bytes.length) errand.flush();
    }
    if (this.#sent.size !== 0) return;
    this.#roundTripMs = this.#host.elapsed() - this.#sentAt;
    this.#gathers = false;
    if (this.#unsent.length !== 0) this.#flushSoon();
    this.#closeIfDone();
  }

  /** A read is asked again, unless it could then see a write that its client sent after it, or would wait anew. */
  #broken(): void {
    this.#socket = undefined;
    this.#gathers = false;
    this.isClosed ||= this.isPinned;
    const sent = Array.from({ length: this.#sent.size }, () => this.#sent.shift() as Errand);
    const writers = new Set<Connection>();
    for (const errand of sent.toReversed()) {
      const isHopeless = this.isClosed || errand.isPatient || errand.tries >= TRIES_MAX || writers.has(errand.sender);
      const { writes } = errand;
      if (writes) writers.add(errand.sender);
      if (writes || isHopeless) errand.fail(isHopeless ? 'all' : 'writes');
    }
    this.#unsent = [...sent.filter(({ isDone }) => !isDone), ...this.#unsent];
    if (this.#unsent.length !== 0) this.#flushSoon();
    this.#closeIfDone();
  }

  /** Called periodically. Returns the socket if the other node has owed a reply in silence for `limitMs`. */
  silentSocket(now: number, limitMs: number): Socket | undefined {
    const socket = this.#socket;
    if (socket === undefined) return undefined;
    const isOwed = this.#sent.first?.isPatient === false;
    // The kernel goes on taking short requests for a node that hangs, so only a long one counts as progress.
    const traffic = socket.bytesRead + Math.floor((socket.bytesWritten - socket.writableLength) / LONG_REPLY);
    if (!isOwed || traffic !== this.#traffic) this.#activeAt = now;
    this.#traffic = traffic;
    return now - this.#activeAt > limitMs ? socket : undefined;
  }

  /** The socket on which an errand waits for a key, if any. */
  get waitingSocket(): Socket | undefined {
    return this.#sent.first?.isPatient === true ? this.#socket : undefined;
  }

  /** Closes it once its errands are done. */
  retire(): void {
    this.#isRetired = true;
    this.#closeIfDone();
  }

  #closeIfDone(): void {
    if (this.#isRetired && this.isIdle) this.close();
  }

  /** Closes the sending side after its one errand. The other node answers it, but no longer waits for a key. */
  hangUp(): void {
    this.#hangsUp = true;
    if (this.#sent.size === 0) return;
    this.isClosed = true;
    this.#socket?.end();
  }

  close(): void {
    this.isClosed = true;
    this.#socket?.destroy();
  }
}
