/**
 * A link that carries clients' requests to another group, whose node serves it like any client. It connects when there
 * is something to send, and keeps the requests in order if it has to reconnect. Replies come in the order of the
 * requests, so the first of `#sent` is always the one that is being answered.
 *
 * Next: the other node's framer. `#read` passes each reply to its `Forwarded`, usually a bundle (bundle.ts).
 */

import type { Socket } from 'node:net';
import type { Connection } from '../../../acceptor/connection/connection.js';
import { Fifo } from '../../../base/fifo.js';
import { PlainSocket } from '../../../base/socket/plain-socket.js';
import { toLatin1 } from '../../../base/system/bytes.js';
import { PROTOCOL_MEMCACHED } from '../../../engine/layout/batch.js';
import { abort } from '../links/dial.js';
import type { Wait } from '../links/silence.js';
import type { Rewrite } from './call.js';
import type { Forwarded } from './forwarded.js';
import { type ReplyEnds, replyEnds } from './reply-ends.js';

/** The most times that a read-only request is sent, if connections break before its reply. */
const TRIES_MAX = 3;
/** Other requests should not queue behind a reply of this size. */
const LONG_REPLY = 4 * 1024 * 1024;

/** Fewer requests than this in one turn mean a light load, under which none waits for others. */
const BUSY_MIN = 4;
/** While many reads are on their way to a node that has answered within this time, later requests gather for one write. */
const NEAR_MS = 2;
/** Many requests leave after a turn that has brought no more, or after this time. */
const LINGER_MS = 0.5;

export interface RelayHost {
  /** The error for requests that cannot reach the group. */
  readonly downError: () => string;
  readonly elapsed: () => number;
  readonly afterTurn: (run: () => void) => void;
  readonly protocol: number;
  /** Resolves to undefined if no node of the group can be reached. */
  readonly connect: () => Promise<Socket | undefined>;
  /** Resolves when the writes on a lost socket can no longer take effect (links/outcomes.ts). */
  readonly awaitOutcomes: (socket: Socket) => Promise<void>;
  readonly sharing?: Sharing | undefined;
}

/** What only a relay of several clients needs. */
export interface Sharing {
  /** Further requests should take another relay, because a reply is long or a script does not end. */
  readonly onSlow: () => void;
  /** `scripts` has been emptied. */
  readonly onScriptsLost: () => void;
  /** See `sourceAdder` in call.ts. */
  readonly sourceAdder: () => Rewrite;
}

export class Relay {
  readonly #host: RelayHost;
  #socket: Socket | undefined;
  /** The same without its stream, unless it has TLS. */
  #plain: PlainSocket | undefined;
  #ends: ReplyEnds;
  #unsent: Forwarded[] = [];
  #sent = new Fifo<Forwarded>();
  /** The clients with writes on a lost socket, each with its later requests, which wait for those. */
  readonly #uncertain = new Map<Connection, Forwarded[]>();
  /** A flush is scheduled, or a connection is being opened. */
  #isFlushing = false;
  /** The length of `#unsent` at the last turn, and the time by which those requests must leave. */
  #counted = 0;
  #dueAt = 0;
  #isRetired = false;
  #hangsUp = false;
  /** When the relay began to wait for many replies, and how long it waited the time before. */
  #sentAt: number | undefined;
  #roundTripMs = 0;
  /**
   * New requests wait for the replies in flight (NEAR_MS): a round trip costs both nodes more than a hundred requests
   * do.
   */
  #gathers = false;
  /** The bytes that have arrived of an unfinished reply. */
  #begun = 0;
  /** The socket's traffic at the last review, and when that last changed. */
  #traffic = -1;
  #activeAt = 0;
  /** The other node keeps state for this connection, so it is never replaced. */
  isPinned = false;
  /** The SHA-1s of the scripts whose source has gone over the present socket. */
  readonly scripts = new Set<string>();
  /** Set after a socket has broken: the other node may lack the scripts that the next requests name by digest. */
  #needsSources = false;
  /** All requests fail from now on. */
  isClosed = false;

  constructor(host: RelayHost) {
    this.#host = host;
    this.#ends = replyEnds(host.protocol);
  }

  get isReusable(): boolean {
    return !this.isPinned && !this.isClosed && !this.#hangsUp;
  }

  get isIdle(): boolean {
    return this.#sent.size === 0 && this.#unsent.length === 0 && this.#uncertain.size === 0;
  }

  /** Queues requests. All requests of one turn leave in one write. */
  send(forwarded: Forwarded): void {
    const later = this.#uncertain.size === 0 ? undefined : this.#uncertain.get(forwarded.sender);
    (later ?? this.#unsent).push(forwarded);
    if (later === undefined && !this.#gathers) this.#flushSoon();
  }

  #flushSoon(): void {
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    this.#counted = 0;
    this.#host.afterTurn(this.#flush);
  }

  readonly #flush = (): void => {
    const isGrowing = this.#unsent.length >= BUSY_MIN && this.#unsent.length > this.#counted;
    if (isGrowing && this.#counted === 0) this.#dueAt = this.#host.elapsed() + LINGER_MS;
    if (isGrowing && this.#host.elapsed() < this.#dueAt) {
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
      this.#plain = 'encrypted' in socket ? undefined : new PlainSocket(socket);
      this.#ends = replyEnds(this.#host.protocol);
      this.#begun = 0;
      this.#traffic = -1;
      socket.on('data', (bytes: Buffer) => this.#read(socket, bytes)).on('close', () => this.#broken(socket));
      socket.unref();
    }
    this.#write();
  }

  #write(): void {
    const socket = this.#socket;
    // The socket's `close` event is about to come, and must put the sent requests back first.
    const isClosing = socket !== undefined && !socket.writable;
    const queue = isClosing ? [] : this.#unsent;
    if (!isClosing) this.#unsent = [];
    this.#isFlushing = false;
    if (socket === undefined) {
      this.forgetScripts();
      for (const forwarded of queue) forwarded.fail('all', this.#host.downError());
      this.#closeIfDone();
      return;
    }
    if (queue.length === 0) return;
    const isBusy = this.#sent.size === 0 && queue.length >= BUSY_MIN;
    if (isBusy) this.#sentAt = this.#host.elapsed();
    this.#gathers = isBusy && this.#roundTripMs < NEAR_MS && !queue.some(({ writes }) => writes);
    for (const forwarded of queue) {
      forwarded.tries++;
      if (!forwarded.isDone) this.#sent.push(forwarded);
    }
    writeRequests(socket, this.#plain, queue, this.#needsSources ? this.#host.sharing?.sourceAdder() : undefined);
    this.#needsSources &&= this.#uncertain.size !== 0;
    if (this.#hangsUp) this.hangUp();
  }

  #read(socket: Socket, bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) {
      const forwarded = this.#sent.first;
      if (forwarded === undefined) {
        socket.destroy();
        return;
      }
      const end = this.#ends.next(bytes, at);
      if (end < 0) {
        forwarded.flush();
        forwarded.take(bytes.subarray(at));
        if (this.#begun < LONG_REPLY && this.#begun + bytes.length - at >= LONG_REPLY) this.#host.sharing?.onSlow();
        this.#begun += bytes.length - at;
        return;
      }
      forwarded.answer(bytes, at, end);
      this.#begun = 0;
      at = end;
      if (forwarded.isDone) this.#sent.shift();
      if (forwarded.isDone || at === bytes.length) forwarded.flush();
    }
    if (this.#sent.size !== 0) return;
    if (this.#sentAt !== undefined) this.#roundTripMs = this.#host.elapsed() - this.#sentAt;
    this.#sentAt = undefined;
    this.#gathers = false;
    if (this.#unsent.length !== 0) this.#flushSoon();
    this.#closeIfDone();
  }

  /** Handles a lost connection. The clients that have only read go on at once. */
  #broken(socket: Socket): void {
    this.#socket = undefined;
    this.#gathers = false;
    // Memcached has no scripts, and its requests cannot be read as RESP.
    this.#needsSources = this.#host.protocol < PROTOCOL_MEMCACHED;
    this.forgetScripts();
    this.isClosed ||= this.isPinned;
    const sent = Array.from({ length: this.#sent.size }, () => this.#sent.shift() as Forwarded);
    const writers = new Set(sent.flatMap(({ writes, sender }) => (writes ? sender : [])));
    for (const writer of writers) this.#uncertain.set(writer, []);
    for (const forwarded of this.#unsent.splice(0)) this.send(forwarded);
    this.#repeat(sent.filter(({ sender }) => !writers.has(sender)));
    if (writers.size === 0) return;
    void this.#host.awaitOutcomes(socket).then(() => {
      this.#unsent = this.#unsent.concat([...writers].flatMap((writer) => this.#uncertain.get(writer) ?? []));
      for (const writer of writers) this.#uncertain.delete(writer);
      this.#repeat(sent.filter(({ sender }) => writers.has(sender)));
    });
  }

  /**
   * A sent write fails, because its outcome is unknown. A read is sent again, unless it could then see a write that its
   * client sent after it, or is a blocking command whose timeout would start anew.
   */
  #repeat(sent: readonly Forwarded[]): void {
    const writers = new Set<Connection>();
    for (const forwarded of sent.toReversed()) {
      const isHopeless =
        this.isClosed || forwarded.isPatient || forwarded.tries >= TRIES_MAX || writers.has(forwarded.sender);
      const { writes } = forwarded;
      if (writes) writers.add(forwarded.sender);
      if (writes || isHopeless) forwarded.fail(isHopeless ? 'all' : 'writes', this.#host.downError());
    }
    this.#unsent = [...sent.filter(({ isDone }) => !isDone), ...this.#unsent];
    if (this.#unsent.length !== 0) this.#flushSoon();
    this.#closeIfDone();
  }

  /** Called periodically. Returns the socket if the other node has owed a reply in silence for `limitMs`. */
  silentSocket(now: number, limitMs: number, slowMs = Number.POSITIVE_INFINITY): Socket | undefined {
    const socket = this.#socket;
    if (socket === undefined) return undefined;
    const isOwed = this.#sent.first?.isPatient === false;
    // The kernel goes on taking short requests for a node that hangs, so only a long one counts as progress.
    const traffic = socket.bytesRead + Math.floor((socket.bytesWritten - socket.writableLength) / LONG_REPLY);
    if (!isOwed || traffic !== this.#traffic) this.#activeAt = now;
    this.#traffic = traffic;
    if (now - this.#activeAt > slowMs) this.#host.sharing?.onSlow();
    return now - this.#activeAt > limitMs ? socket : undefined;
  }

  get wait(): Wait {
    const { first } = this.#sent;
    return first === undefined ? 'none' : first.isPatient ? 'patient' : 'owed';
  }

  forgetScripts(): void {
    this.scripts.clear();
    this.#host.sharing?.onScriptsLost();
  }

  /** Closes the relay once all its requests are answered. */
  retire(): void {
    this.#isRetired = true;
    this.forgetScripts();
    this.#closeIfDone();
  }

  #closeIfDone(): void {
    if (this.#isRetired && this.isIdle) this.close();
  }

  /**
   * Closes the sending side of a relay with one blocking request. The other node answers that, but no longer waits for
   * a key.
   */
  hangUp(): void {
    this.#hangsUp = true;
    if (this.#sent.size === 0) return;
    this.isClosed = true;
    this.#socket?.end();
  }

  close(): void {
    this.isClosed = true;
    if (this.#socket !== undefined && this.#sent.size !== 0) abort(this.#socket);
    else this.#socket?.destroy();
  }
}

/** A longer chunk is not copied to save a write. */
const JOINED_MAX = 16 * 1024;
/** Up to this size, a Buffer from Node's pool costs less than a write through the stream. */
const DIRECT_MAX = 1024;
/** Far below the longest string. */
const TEXT_MAX = 1024 ** 2;

/** Writes the unanswered part of the queue to a link, in as few writes as their sizes allow. */
function writeRequests(
  socket: Socket,
  plain: PlainSocket | undefined,
  queue: readonly Forwarded[],
  rewrite: Rewrite | undefined,
): void {
  let text = '';
  const flush = (): void => {
    if (text !== '') socket.write(text, 'latin1');
    text = '';
  };
  const add = (part: Uint8Array | string): void => {
    if (typeof part === 'string') text += part;
    else if (part.length < JOINED_MAX) text += toLatin1(part);
    else {
      flush();
      socket.write(part);
    }
    if (text.length > TEXT_MAX) flush();
  };
  for (const forwarded of queue) {
    const requests = forwarded.rewind();
    if (rewrite !== undefined)
      add(rewrite(typeof requests === 'string' ? requests : toLatin1(Buffer.concat(requests))));
    else if (typeof requests === 'string') add(requests);
    else for (const chunk of requests) add(chunk);
  }
  const isShort = text !== '' && text.length <= DIRECT_MAX && socket.writableLength === 0;
  if (isShort && plain !== undefined) plain.write(Buffer.from(text, 'latin1'));
  else flush();
}
