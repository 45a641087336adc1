/** An I/O thread's side of one socket: sends what it reads to the acceptor, and writes what the acceptor sends. */
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { ClientSocket } from '../../../base/socket/client-socket.js';
import { PlainSocket } from '../../../base/socket/plain-socket.js';
import { takeOver } from '../../../base/socket/take-over.js';
import { ownCopy, SHORT_BYTES } from '../../connection/kept-bytes.js';
import type { ByteRange, WritePool } from '../../connection/write-pool.js';
import type { HandshakeResult } from '../../tls/handshakes.js';
import { CLOSE, CONFIRM, CONFIRM_OUTPUT_BYTES, DATA, END, FAILED, OPENED, PAYLOAD_MAX, RESUMED } from './records.js';

const NOTHING = Buffer.alloc(0);

/** What the sockets of a thread share. */
export interface Shared {
  readonly pool: WritePool;
  readonly readBuffer: Buffer;
  signal(kind: number, id: number, value?: number): void;
  /** Sends a record whose payload is the first `length` bytes. */
  send(kind: number, id: number, bytes: Uint8Array, length: number): void;
  forget(id: number): void;
}

export class ServedSocket {
  readonly #shared: Shared;
  readonly #id: number;
  /** The raw socket until the handshake has ended. */
  #socket: Socket;
  #writer: ClientSocket | undefined;
  readonly #readBytes: number;
  /** Input that the acceptor has not confirmed, and output that has not been confirmed to it. */
  #input = 0;
  #output = 0;

  constructor(shared: Shared, id: number, raw: Socket, readBytes: number) {
    this.#shared = shared;
    this.#id = id;
    this.#socket = raw;
    this.#readBytes = readBytes;
  }

  openPlain(): void {
    const buffer = this.#shared.readBuffer;
    const callback = (length: number): boolean => {
      this.#received(buffer, length);
      return true;
    };
    const socket = takeOver(this.#socket, { buffer: buffer.subarray(0, this.#readBytes), callback }) ?? this.#socket;
    const writer = new PlainSocket(socket);
    this.#open(socket, writer, writer.fd);
  }

  openSecure(result: HandshakeResult<TLSSocket>): void {
    if ('reason' in result) {
      const text = Buffer.from(JSON.stringify(result));
      this.#shared.send(FAILED, this.#id, text, text.length);
      this.#shared.forget(this.#id);
      return;
    }
    if (result.isResumed) this.#shared.signal(RESUMED, this.#id);
    this.#open(result.socket, result.socket, new PlainSocket(this.#socket).fd);
  }

  #open(socket: Socket, writer: ClientSocket, fd = -1): void {
    const shared = this.#shared;
    this.#socket = socket;
    this.#writer = writer;
    shared.signal(OPENED, this.#id, fd);
    socket.allowHalfOpen = true;
    socket.on('error', () => socket.destroy());
    socket.on('data', (bytes: Buffer) => {
      for (let at = 0; at < bytes.length; at += PAYLOAD_MAX) {
        const piece = bytes.length <= PAYLOAD_MAX ? bytes : bytes.subarray(at, at + PAYLOAD_MAX);
        this.#received(piece, piece.length);
      }
    });
    socket.on('end', () => shared.signal(END, this.#id));
    socket.on('close', () => {
      shared.signal(CLOSE, this.#id);
      shared.forget(this.#id);
    });
    socket.resume();
  }

  #received(bytes: Uint8Array, length: number): void {
    this.#shared.send(DATA, this.#id, bytes, length);
    this.#input += length;
    if (this.#isSendWindowFull) this.#socket.pause();
  }

  get #isSendWindowFull(): boolean {
    return this.#input >= 2 * this.#readBytes;
  }

  confirm(bytes: number): void {
    const wasFull = this.#isSendWindowFull;
    this.#input -= bytes;
    if (wasFull && !this.#isSendWindowFull) this.#socket.resume();
  }

  write(from: Uint8Array, start: number, length: number): void {
    const writer = this.#writer as ClientSocket;
    // Each short write to a stalled socket could keep another slab of the pool.
    if (length <= SHORT_BYTES && writer.writableLength !== 0) writer.write(ownCopy(from, start, length));
    else this.#shared.pool.write(writer, from, start, length);
    this.#noteWritten(length);
  }

  /** Writes several ranges with one system call. They have `length` bytes together, at most WRITE_MAX. */
  writeTogether(ranges: readonly ByteRange[], length: number): void {
    const writer = this.#writer as ClientSocket;
    if (length <= SHORT_BYTES && writer.writableLength !== 0) {
      for (const range of ranges) this.write(range.from, range.start, range.length);
      return;
    }
    this.#shared.pool.writeTogether(writer, ranges);
    this.#noteWritten(length);
  }

  #noteWritten(length: number): void {
    this.#output += length;
    if (this.#output < CONFIRM_OUTPUT_BYTES) return;
    const writer = this.#writer as ClientSocket;
    const bytes = this.#output;
    this.#output = 0;
    if (writer.writableLength === 0) this.#shared.signal(CONFIRM, this.#id, bytes);
    else writer.write(NOTHING, () => this.#shared.signal(CONFIRM, this.#id, bytes));
  }

  end(): void {
    this.#writer?.end();
  }

  close(): void {
    this.#socket.destroy();
  }

  /** `limitMs` is 0 for no limit. */
  closeSoon(limitMs: number): void {
    const socket = this.#socket;
    if (this.#writer === undefined || this.#writer.writableLength === 0) {
      socket.destroy();
      return;
    }
    socket.destroySoon();
    if (limitMs === 0) return;
    const limit = setTimeout(() => socket.destroy(), limitMs);
    socket.once('close', () => clearTimeout(limit));
  }
}
