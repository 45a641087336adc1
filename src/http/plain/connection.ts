/**
 * A connection that has sent only plain requests (head.ts). They reach the usual handlers one at a time, without the
 * streams and events of `node:http`. At anything else, that gets the socket and its unread bytes, for good.
 *
 * Next: `servePlain` in http/router.ts or upstash/router.ts.
 */
import type { Socket } from 'node:net';
import { takenBy } from '../../acceptor/connection/output-limit.js';
import { PlainSocket } from '../../base/socket/plain-socket.js';
import { takeOver } from '../../base/socket/take-over.js';
import type { Backed } from '../stalled-pipelines.js';
import { type Head, headOf } from './head.js';
import { type Outlet, PlainResponse } from './response.js';

/**
 * How long to wait for the first request, or for a body: some clients write it apart from the head. A slower client is
 * handed over, so that only `node:http` times requests out.
 */
const PATIENCE_MS = 500;
/** Node keeps an idle connection this much longer than it advertises. */
export const KEEP_ALIVE_EXTRA_MS = 1000;
const READ_BYTES = 64 * 1024;
const NOTHING: Buffer = Buffer.alloc(0);

/** What the connections of a listener share. */
export interface PlainPort {
  readonly headerLimit: number;
  readonly keepAliveMs: number;
  /** Each connection is in this set until it is closed or handed over. */
  readonly connections: Set<PlainConnection>;
  takes(method: string, url: string): boolean;
  serve(res: PlainResponse): void;
  /** Call for each response after which the client wants to keep its connection. Returns whether it may. */
  keepsAlive(): boolean;
  /** Makes `node:http` serve the socket. */
  handOver(socket: Socket): void;
}

/** For all connections. It is free again when the read callback returns. */
let readBuffer: Buffer | undefined;

/** Starts to serve a new connection. Returns the socket that stands for it from now on. */
export function openConnection(accepted: Socket, port: PlainPort): Socket {
  readBuffer ??= Buffer.allocUnsafeSlow(READ_BYTES);
  const buffer = readBuffer;
  const callback = (length: number): boolean => connection.read(buffer, length);
  const socket = 'encrypted' in accepted ? undefined : takeOver(accepted, { buffer, callback });
  if (socket === undefined) {
    port.handOver(accepted);
    return accepted;
  }
  const connection = new PlainConnection(socket, port);
  return socket;
}

export class PlainConnection implements Outlet {
  readonly #socket: Socket;
  readonly #output: PlainSocket;
  readonly #port: PlainPort;
  readonly #keepAlive: string;
  /** At most one request and one read: the socket is paused while this waits for an earlier response. */
  #unread = NOTHING;
  #head: Head | undefined;
  /** Kept until the kernel has taken it, so a client that does not read makes the server hold only one. */
  #response: PlainResponse | undefined;
  #isPaused = false;
  /** Responses can be sent. Cheaper to ask than the socket. */
  #isOpen = true;
  /** The client has closed its sending side. */
  #isInputEnded = false;
  #isHandedOver = false;
  /** The response says `Connection: close`. */
  #isLast = false;
  #patience: NodeJS.Timeout | undefined;
  #idle: NodeJS.Timeout | undefined;

  constructor(socket: Socket, port: PlainPort) {
    this.#socket = socket;
    this.#port = port;
    this.#keepAlive = `timeout=${Math.floor(port.keepAliveMs / 1000)}`;
    this.#output = new PlainSocket(socket);
    this.#output.on('drain', () => this.ended());
    socket.on('error', () => this.destroy());
    socket.on('end', () => this.#inputEnded());
    socket.on('close', () => this.#leave());
    port.connections.add(this);
    this.#awaitInput();
    socket.resume();
  }

  /** Whether a request is waiting for its response. */
  get isAnswering(): boolean {
    return this.#response?.headersSent === false;
  }

  /** Set while further requests wait behind a response that the client has yet to take. */
  get backedUp(): Backed | undefined {
    const socket = this.#output;
    return this.#unread === NOTHING || socket.writableLength === 0 ? undefined : { socket, taken: takenBy({ socket }) };
  }

  /** Returns false to stop reading. */
  read(bytes: Buffer, length: number): boolean {
    // The parser of `node:http` reads for itself, but after an upgrade the bytes arrive here again.
    if (this.#isHandedOver) return this.#socket.push(Buffer.from(bytes.subarray(0, length)));
    if (this.#response === undefined && this.#unread === NOTHING) this.#take(bytes, length);
    else {
      this.#unread = Buffer.concat([this.#unread, bytes.subarray(0, length)]);
      if (this.#response === undefined) this.#take(this.#unread, this.#unread.length);
      else this.#setPaused(true);
    }
    return true;
  }

  /** Starts the first request in `bytes`, and keeps the rest. */
  #take(bytes: Buffer, length: number): void {
    const port = this.#port;
    const head = headOf(bytes, Math.min(length, port.headerLimit), this.#head);
    const end = head === undefined ? 0 : head.length + head.fields.bodyLength;
    const isPlain =
      head !== undefined && port.takes(head.method, head.url) && (head.fields.keepsAlive || end >= length);
    this.#head = head;
    if (!isPlain || end > length) {
      this.#unread = kept(bytes, 0, length);
      if (isPlain && !this.#isInputEnded) this.#awaitInput();
      else this.#handOver();
      return;
    }
    this.#unread = kept(bytes, end, length);
    if (end < length) this.#setPaused(true);
    this.#start(head, kept(bytes, head.length, end));
  }

  #start({ method, url, fields }: Head, wholeBody: Buffer): void {
    clearTimeout(this.#patience);
    this.#patience = undefined;
    const { httpVersion, headers, rawHeaders } = fields;
    const req = { method, url, httpVersion, headers, rawHeaders, socket: this.#socket, complete: true, wholeBody };
    this.#response = new PlainResponse(req, this);
    this.#port.serve(this.#response);
  }

  #awaitInput(): void {
    this.#patience ??= setTimeout(() => this.#handOver(), PATIENCE_MS).unref();
    this.#setPaused(false);
  }

  #setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused) return;
    this.#isPaused = isPaused;
    if (isPaused) this.#socket.pause();
    else this.#socket.resume();
  }

  keepAlive(): string | undefined {
    // The requests that have arrived are still answered.
    this.#isLast = !this.#head?.fields.keepsAlive || (!this.#port.keepsAlive() && this.#unread === NOTHING);
    return this.#isLast ? undefined : this.#keepAlive;
  }

  send(bytes: Uint8Array): boolean {
    if (this.#isOpen) this.#output.write(bytes);
    return this.#output.writableLength === 0;
  }

  ended(): void {
    if (!this.#response?.writableEnded || this.#output.writableNeedDrain || !this.#isOpen) return;
    if (this.#isLast || (this.#isInputEnded && this.#unread === NOTHING)) {
      this.#socket.destroySoon();
      return;
    }
    this.#response = undefined;
    if (this.#unread !== NOTHING) {
      this.#take(this.#unread, this.#unread.length);
      return;
    }
    this.#setPaused(false);
    this.#idle ??= setTimeout(() => this.#idled(), this.#port.keepAliveMs + KEEP_ALIVE_EXTRA_MS).unref();
    this.#idle.refresh();
  }

  #idled(): void {
    if (this.#response === undefined && this.#unread === NOTHING) this.destroy();
  }

  /** The requests that have arrived are still answered. */
  #inputEnded(): void {
    if (this.#isHandedOver) return;
    this.#isInputEnded = true;
    if (this.#response !== undefined) return;
    if (this.#unread === NOTHING) this.#output.end();
    else this.#handOver();
  }

  #handOver(): void {
    const unread = this.#unread;
    this.#leave();
    if (this.#socket.destroyed) return;
    this.#isHandedOver = true;
    this.#setPaused(false);
    this.#port.handOver(this.#socket);
    // Not `unshift`, whose bytes the parser's own next read could overtake.
    if (unread !== NOTHING) this.#socket.emit('data', unread);
    if (this.#isInputEnded) this.#socket.emit('end');
  }

  #leave(): void {
    this.#isOpen = false;
    clearTimeout(this.#patience);
    clearTimeout(this.#idle);
    this.#unread = NOTHING;
    this.#port.connections.delete(this);
  }

  /** For shutdown. Leaves an incomplete request to `node:http`, and closes a connection that is owed nothing. */
  windDown(): void {
    if (this.#output.writableLength !== 0) return;
    if (this.#patience !== undefined) this.#handOver();
    else if (this.#response?.writableEnded ?? this.#unread === NOTHING) this.destroy();
  }

  destroy(): void {
    this.#leave();
    this.#socket.destroy();
  }
}

/** A part of `bytes` that outlasts the read callback. */
function kept(bytes: Buffer, start: number, end: number): Buffer {
  if (start === end) return NOTHING;
  return bytes === readBuffer ? Buffer.from(bytes.subarray(start, end)) : bytes.subarray(start, end);
}
