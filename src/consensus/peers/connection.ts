/**
 * One peer connection, incoming or outgoing. Reads and writes frames, and sends keep-alive frames so that each side
 * detects a silently dead peer within seconds.
 */
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { takeOver } from '../../base/socket/take-over.js';
import { addLitter } from '../../shards/wasm/litter.js';
import { ALIVE, Malformed, OtherVersion, preamble } from './frame.js';
import { FrameBatch } from './frame-batch.js';
import { FrameReader } from './frame-reader.js';
import { FrameWriter } from './frame-writer.js';

/**
 * The connection is closed after this many ticks without data or without a handshake. A stall of this thread counts as
 * one tick.
 */
const SILENT_TICKS = 6;
/** A keep-alive frame is sent after this many ticks without a write. */
const ALIVE_TICKS = 2;
const KEEP_ALIVE_MS = 10_000;
/** How long a graceful close may take to flush. */
const FLUSH_MS = 1000;
/** More than a preamble, a hello and the keep-alive frames of a handshake. */
const HANDSHAKE_BYTES_MAX = 8192;

/** All accepted TCP sockets of a thread read into this, except the rest of a long frame. */
const READ_BUFFER = new Uint8Array(32 * 1024);

function isPlain(socket: Duplex): socket is Socket {
  return socket instanceof Socket && !('encrypted' in socket);
}

/** Why a connection closed: invalid input, another protocol version, or any other reason. */
export type Ending = 'malformed' | 'version' | 'ended';

export interface ConnectionEvents {
  readonly frame: (type: number, body: Uint8Array) => void;
  /** Follows the frames of each read. `hasMore`: another read is likely to follow at once. */
  readonly read?: (hasMore: boolean) => void;
  /** Called once. */
  readonly closed: (reason: string, ending: Ending) => void;
}

export class PeerConnection {
  readonly #socket: Duplex;
  readonly #events: ConnectionEvents;
  readonly #reader: FrameReader;
  readonly #writer: FrameWriter;
  /** What has been received, until the handshake is complete. */
  #handshake = Buffer.alloc(0);
  #silentTicks = 0;
  #ticksSinceWrite = 0;
  #hasSentPreamble = false;
  #isKnown = false;
  #isClosed = false;
  #isReleased = false;
  /** Where the next read goes. */
  #target: Uint8Array = READ_BUFFER;

  /** `isAccepted`: the other side has dialled, and so sends the traffic. */
  constructor(given: Duplex, events: ConnectionEvents, isAccepted = false) {
    const onread = { buffer: () => this.#target, callback: this.#onRead };
    const socket = (isAccepted && isPlain(given) ? takeOver(given, onread) : undefined) ?? given;
    this.#socket = socket;
    this.#events = events;
    this.#writer = new FrameWriter(socket);
    this.#reader = new FrameReader((type, body) => {
      if (!this.#isClosed && type !== ALIVE) events.frame(type, body);
    });
    if (socket instanceof Socket) {
      const tune = (): Socket => socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS);
      // A system that refuses one of these options, as Wine does, would fail the whole attempt to connect.
      if (socket.connecting) socket.once('connect', tune);
      else tune();
    }
    socket.on('data', this.#onData);
    socket.on('error', (error) => this.close(error.message));
    socket.on('end', () => this.close('the other side has closed it'));
    socket.on('close', () => this.close('it has broken'));
  }

  /** Bytes not yet accepted by the kernel. */
  get queuedBytes(): number {
    return this.#writer.queuedBytes;
  }

  get isTrusted(): boolean {
    return this.#isKnown;
  }

  /** See FrameReader. */
  slowFrameBytes(): number {
    return this.#reader.slowFrameBytes();
  }

  /** Marks the handshake as complete: all frame types are accepted, and any data resets the timeout. */
  trust(): void {
    this.#isKnown = true;
    this.#handshake = Buffer.alloc(0);
    this.#silentTicks = 0;
    this.#reader.isGreeted = true;
    if (isPlain(this.#socket)) this.#writer.writeDirectly();
  }

  /** Gives the socket up during the handshake, without an event. Its next reader gets all that has been received. */
  release(): Duplex {
    this.#isClosed = true;
    this.#isReleased = true;
    this.#socket.off('data', this.#onData).pause().unshift(this.#handshake);
    return this.#socket;
  }

  write(batch: FrameBatch): void {
    if (this.#isClosed) return;
    if (!this.#hasSentPreamble) this.#socket.write(preamble());
    this.#hasSentPreamble = true;
    this.#ticksSinceWrite = 0;
    this.#writer.write(batch);
  }

  writeFrame(type: number, body?: Uint8Array): void {
    const batch = new FrameBatch();
    batch.begin(type);
    if (body !== undefined) batch.bytesOf(body);
    batch.end();
    this.write(batch);
  }

  /** Call at regular intervals. */
  tick(): void {
    if (this.#isClosed) return;
    if (++this.#silentTicks > SILENT_TICKS) {
      this.close('nothing has been heard of it');
      return;
    }
    if (++this.#ticksSinceWrite < ALIVE_TICKS || !this.#hasSentPreamble || this.queuedBytes !== 0) return;
    this.writeFrame(ALIVE);
  }

  /** Closes gracefully, flushing queued data. */
  end(reason: string): void {
    if (!this.#isClosed) this.#finish(reason, 'ended', false);
  }

  close(reason: string): void {
    if (!this.#isClosed) this.#finish(reason, 'ended', true);
  }

  readonly #onData = (chunk: Buffer): void => {
    addLitter(chunk.length);
    this.#take(chunk, chunk.length);
    this.#events.read?.(true);
  };

  /** Returns false to pause the socket. */
  readonly #onRead = (length: number): boolean => {
    const target = this.#target;
    if (this.#isReleased) return this.#socket.push(target.slice(0, length));
    this.#take(target, length);
    this.#target = (this.#isClosed ? undefined : this.#reader.gap(READ_BUFFER.length)) ?? READ_BUFFER;
    this.#events.read?.(length === target.length);
    return true;
  };

  #take(chunk: Uint8Array, length: number): void {
    if (this.#isClosed) return;
    if (this.#isKnown) this.#silentTicks = 0;
    else this.#handshake = Buffer.concat([this.#handshake, chunk.subarray(0, length)]);
    try {
      this.#reader.take(chunk, length);
      if (!this.#isKnown && this.#handshake.length > HANDSHAKE_BYTES_MAX)
        throw new Malformed('its handshake does not end');
    } catch (error) {
      if (!(error instanceof Malformed || error instanceof OtherVersion)) throw error;
      if (this.#isClosed) return;
      if (error instanceof Malformed) {
        this.#finish(error.message, 'malformed', true);
        return;
      }
      // Send our preamble so that the peer sees the mismatch too.
      this.write(new FrameBatch());
      this.#finish(error.message, 'version', false);
    }
  }

  #finish(reason: string, ending: Ending, atOnce: boolean): void {
    const socket = this.#socket;
    this.#isClosed = true;
    if (atOnce) {
      socket.destroy();
    } else {
      socket.end();
      // Do not wait forever for a peer that has stopped reading.
      setTimeout(() => socket.destroy(), FLUSH_MS).unref();
    }
    this.#events.closed(reason, ending);
  }
}
