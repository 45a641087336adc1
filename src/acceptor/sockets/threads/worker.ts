/**
 * An I/O thread. It owns sockets and knows no protocol but TLS: it moves bytes between them and its rings (records.ts).
 * The input of one iteration of the event loop is published together.
 */
import { type MessagePort, parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { sleepThread } from '../../../base/system/sleep.js';
import { copyBytes, copyWords, WORDS_MOST } from '../../../shards/wasm/copy.js';
import { type ByteRange, WRITE_MAX, WritePool } from '../../connection/write-pool.js';
import { Handshakes } from '../../tls/handshakes.js';
import type { TlsSettings } from '../../tls/settings.js';
import { listen } from './listen.js';
import {
  AcceptorBells,
  CLOSE,
  CLOSE_SOON,
  CONFIRM,
  DATA,
  END,
  type Handover,
  OPEN,
  PAYLOAD_MAX,
  Records,
  STOP,
} from './records.js';
import { ServedSocket, type Shared } from './served-socket.js';

export interface IoThreadData {
  readonly memory: SharedArrayBuffer;
  /** The memory of the `AcceptorBells`. */
  readonly bells: SharedArrayBuffer;
  /** Has a `Handover` for each OPEN record. */
  readonly port: MessagePort;
}

/** The pause between two attempts to add to a full ring. */
const FULL_MS = 0.2;
/** Buffers that slow clients have needed are freed after one to two such intervals. */
const TRIM_MS = 10_000;
/** This many bytes, sent or confirmed, count as one more request, so that a long value does not wait for a batch. */
const BYTES_PER_REQUEST = 1024;

class Sockets implements Shared {
  readonly pool = new WritePool();
  readonly readBuffer = Buffer.allocUnsafeSlow(PAYLOAD_MAX);
  readonly #readWords = new BigInt64Array(this.readBuffer.buffer);
  readonly #records: Records;
  readonly #bells: AcceptorBells;
  readonly #port: MessagePort;
  readonly #sockets = new Map<number, ServedSocket>();
  readonly #handshakes = new Handshakes();
  #settings: TlsSettings | undefined;
  /** The number of requests that the unpublished records count as (see BYTES_PER_REQUEST). */
  #requests = 0;
  #isScheduled = false;
  #isStopping = false;

  constructor({ memory, bells, port }: IoThreadData) {
    this.#bells = new AcceptorBells(bells);
    this.#records = new Records(memory, 'thread');
    this.#port = port;
  }

  run(): void {
    // The wait for the doorbell does not keep the thread alive.
    parentPort?.on('message', () => {});
    setInterval(() => this.pool.trim(), TRIM_MS).unref();
    const records = this.#records;
    listen(records.threadBell, { hasMore: () => records.hasMore(), read: () => records.poll(this.#read) });
  }

  readonly #read = (): void => {
    const records = this.#records;
    for (let hasRecord = records.next(); hasRecord;) {
      if (records.kind === DATA) hasRecord = this.#write();
      else {
        this.#obey(records);
        hasRecord = records.next();
      }
    }
  };

  /** Writes this record's bytes with those of the next ones for the same socket. Returns whether a record follows. */
  #write(): boolean {
    const records = this.#records;
    const { id, bytes: from, payload: start, value: length } = records;
    let ranges: ByteRange[] | undefined;
    let total = length;
    let hasRecord = records.next();
    while (hasRecord && records.kind === DATA && records.id === id && total + records.value <= WRITE_MAX) {
      ranges ??= [{ from, start, length }];
      ranges.push({ from, start: records.payload, length: records.value });
      total += records.value;
      hasRecord = records.next();
    }
    if (ranges === undefined) this.#sockets.get(id)?.write(from, start, length);
    else this.#sockets.get(id)?.writeTogether(ranges, total);
    return hasRecord;
  }

  #obey({ kind, id, value }: Records): void {
    const socket = this.#sockets.get(id);
    if (kind === OPEN) this.#open(id);
    else if (kind === STOP) this.#stop(value);
    else if (kind === CONFIRM) socket?.confirm(value);
    else if (kind === END) socket?.end();
    else if (kind === CLOSE_SOON) socket?.closeSoon(value);
    else socket?.close();
  }

  #open(id: number): void {
    const handover: Handover | undefined = receiveMessageOnPort(this.#port)?.message;
    // Without a free file descriptor, Node.js drops the message. That must cost only its own client.
    if (handover === undefined) {
      this.signal(CLOSE, id);
      return;
    }
    const { socket: raw, readBytes, tls } = handover;
    const socket = new ServedSocket(this, id, raw, readBytes);
    this.#sockets.set(id, socket);
    if (tls === undefined) {
      socket.openPlain();
      return;
    }
    this.#settings = tls.settings ?? this.#settings;
    const settings = this.#settings as TlsSettings;
    this.#handshakes.run({ raw, settings, limitMs: tls.limitMs, done: (result) => socket.openSecure(result) });
  }

  #stop(limitMs: number): void {
    this.#isStopping = true;
    // In a worker this ends only the thread.
    setTimeout(() => process.exit(), this.#sockets.size === 0 ? 0 : limitMs);
  }

  forget(id: number): void {
    this.#sockets.delete(id);
    if (this.#isStopping && this.#sockets.size === 0) process.exit();
  }

  signal(kind: number, id: number, value = 0): void {
    this.#add(kind, id, value, 0);
  }

  send(kind: number, id: number, bytes: Uint8Array, length: number): void {
    const records = this.#records;
    const at = this.#add(kind, id, length, length);
    if (bytes === this.readBuffer && length <= WORDS_MOST) {
      copyWords(records.words, at >> 3, this.#readWords, 0, (length + 7) >> 3);
    } else copyBytes(records.bytes, at, bytes, 0, length);
  }

  /** Blocks while the ring is full. The acceptor is behind then, and empties it without waiting for any client. */
  #add(kind: number, id: number, value: number, payloadBytes: number): number {
    if (!this.#isScheduled) setImmediate(this.#endIteration);
    this.#isScheduled = true;
    this.#requests += 1 + Math.trunc(value / BYTES_PER_REQUEST);
    for (;;) {
      const at = this.#records.add(kind, id, value, payloadBytes);
      if (at >= 0) return at;
      this.#publish();
      sleepThread(FULL_MS);
    }
  }

  #publish(): void {
    if (this.#records.publish()) this.#bells.ring(this.#requests);
    this.#requests = 0;
  }

  readonly #endIteration = (): void => {
    this.#isScheduled = false;
    this.#publish();
  };
}

new Sockets(workerData as IoThreadData).run();
