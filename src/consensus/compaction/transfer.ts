/**
 * Decides which chunk of a snapshot one node gets next. Its requests say how much it has, and are repeated while that
 * does not change. Chunks go out ahead of them, and after a loss again from the first that is missing.
 */

import { assert } from '../../base/assert.js';
import { type Flight, SendWindow } from '../../base/send-window.js';
import type { ChunkRequest } from '../raft/ready.js';

const PATIENCE_MAX_MS = 15_000;

interface Sent {
  readonly end: number;
  readonly flight: Flight;
  /** Set if it may be reused once the chunk is confirmed. */
  readonly buffer: Buffer | undefined;
}

export class Transfer {
  request: ChunkRequest;
  askedAt: number;
  /** The offset of the next chunk. */
  next: number;
  #sendWindow = new SendWindow();
  #sent: Sent[] = [];
  #hasSentLast = false;
  /** A chunk before this offset may be a second copy, which can still be in the socket when the first is confirmed. */
  #firstCopyFrom = 0;
  /** A new buffer per chunk would cause several garbage collections a second, which delay clients. */
  readonly #free: Buffer[] = [];
  /** A chunk counts as lost once it has been on its way for this long, and is asked for again. */
  #patienceMs = 0;

  constructor(request: ChunkRequest, now: number) {
    this.askedAt = now;
    this.request = request;
    this.next = request.offset;
  }

  get isDue(): boolean {
    return !this.#hasSentLast && this.#sendWindow.hasRoom;
  }

  ask(request: ChunkRequest, now: number): void {
    const { term, meta, offset } = this.request;
    this.request = request;
    this.askedAt = now;
    if (request.term !== term || request.meta.index !== meta.index || request.offset < offset) this.#rewind(0);
    else if (request.offset > offset) this.#confirm(request.offset, now);
    else {
      const waitedMs = now - (this.#sent[0]?.flight.sentAt ?? now);
      if (waitedMs >= this.#patienceMs) this.#rewind(2 * waitedMs);
    }
  }

  /** Gives up the chunks that are on their way. */
  #rewind(patienceMs: number): void {
    this.next = this.request.offset;
    this.#sendWindow = new SendWindow();
    this.#sent = [];
    this.#hasSentLast = false;
    this.#patienceMs = Math.min(patienceMs, PATIENCE_MAX_MS);
  }

  #confirm(offset: number, now: number): void {
    for (let sent = this.#sent[0]; sent !== undefined && sent.end <= offset; sent = this.#sent[0]) {
      this.#sent.shift();
      this.#sendWindow.confirm(sent.flight, now);
      // The timeout falls by at most half, because a resent chunk seems fast when its first copy is confirmed.
      this.#patienceMs = Math.min(Math.max(this.#patienceMs / 2, 4 * (now - sent.flight.sentAt)), PATIENCE_MAX_MS);
      if (sent.buffer !== undefined) this.#free.push(sent.buffer);
    }
    this.next = Math.max(this.next, offset);
  }

  takeBuffer(bytes: number): Buffer {
    return this.#free.pop() ?? Buffer.allocUnsafeSlow(bytes);
  }

  /** The chunk at `next` is being sent from `buffer`. */
  noteSent(buffer: Buffer, bytes: number, isLast: boolean, now: number): void {
    assert(this.isDue, 'a chunk is sent only within the send window');
    const isFirstCopy = this.next >= this.#firstCopyFrom;
    this.next += bytes;
    this.#firstCopyFrom = Math.max(this.#firstCopyFrom, this.next);
    this.#hasSentLast = isLast;
    this.#sent.push({
      end: this.next,
      flight: this.#sendWindow.send(bytes, now),
      buffer: isFirstCopy ? buffer : undefined,
    });
  }
}
