/**
 * The acceptor's side of one I/O thread: hands it sockets, and exchanges their bytes through the rings (records.ts).
 * The output of a turn is published together, so it costs one wake-up at most.
 *
 * Next: thread-socket.ts for input, worker.ts for output.
 */
import type { Socket } from 'node:net';
import { MessageChannel, type MessagePort, type Transferable, Worker } from 'node:worker_threads';
import { THREAD_LIMITS } from '../../../base/system/thread-limits.js';
import { TIMER_MAX_MS } from '../../../base/timer.js';
import { copyBytes, copyWords } from '../../../shards/wasm/copy.js';
import type { Handshake } from '../../tls/handshakes.js';
import type { TlsSettings } from '../../tls/settings.js';
import type { Pace } from './pace.js';
import { type AcceptorBells, DATA, type Handover, OPEN, PAYLOAD_MAX, Records, ringsMemory, STOP } from './records.js';
import { type Carrier, ThreadSocket } from './thread-socket.js';
import type { IoThreadData } from './worker.js';

/** A thread allocates little, and a small young generation keeps its footprint low. */
const LIMITS = { ...THREAD_LIMITS, maxYoungGenerationSizeMb: 4 };
/** Up to this size `set` is the fastest copy of a whole array. */
const SET_MAX = 4096;

export class IoThread implements Carrier {
  readonly #worker: Worker;
  readonly #port: MessagePort;
  readonly #pace: Pace;
  readonly #records: Records;
  readonly #sockets = new Map<number, ThreadSocket>();
  readonly #exited: Promise<void>;
  #lastId = 0;
  #settings: TlsSettings | undefined;
  /** Steps that wait for space in the ring, in order. Each returns true once it is done. */
  readonly #backlog: (() => boolean)[] = [];
  /** Callbacks of `whenCopied` that are due. */
  #copied: (() => void)[] = [];
  #isScheduled = false;
  #hasExited = false;
  /** Whether it has sent a record, and so is able to run. */
  hasWorked = false;

  /** `onExit` is called before the remaining sockets are closed. */
  constructor(bells: AcceptorBells, pace: Pace, onExit: (error: Error | undefined) => void) {
    const { port1, port2 } = new MessageChannel();
    const workerData: IoThreadData = { memory: ringsMemory(), bells: bells.memory, port: port2 };
    this.#port = port1;
    this.#pace = pace;
    this.#records = new Records(workerData.memory, 'acceptor');
    this.#worker = new Worker(new URL('./worker.js', import.meta.url), {
      workerData,
      transferList: [port2],
      resourceLimits: LIMITS,
    });
    let failure: Error | undefined;
    this.#worker.on('error', (error: Error) => {
      failure = error;
    });
    this.#exited = new Promise((resolve) => {
      this.#worker.once('exit', () => {
        this.#hasExited = true;
        port1.close();
        onExit(failure);
        for (const socket of this.#sockets.values()) socket.closed();
        resolve();
      });
    });
  }

  /** The number of its sockets. */
  get size(): number {
    return this.#sockets.size;
  }

  /** Takes a socket that nothing has been read from or written to. Its stand-in begins paused. */
  adopt(raw: Socket, readBytes: number, handshake?: Handshake<ThreadSocket>): ThreadSocket {
    do this.#lastId = (this.#lastId + 1) | 0;
    while (this.#sockets.has(this.#lastId));
    const socket = new ThreadSocket(this, this.#lastId, raw, readBytes, handshake?.done);
    const handover: Handover = { socket: raw, readBytes, ...(handshake && { tls: this.#tlsOf(handshake) }) };
    // Like an open socket, a thread that has one keeps the process alive.
    if (this.#sockets.size === 0) this.#worker.ref();
    this.#sockets.set(socket.id, socket);
    try {
      this.#port.postMessage(handover, [raw as unknown as Transferable]);
      this.#settings = handshake?.settings ?? this.#settings;
      this.signal(OPEN, socket.id);
    } catch {
      // The transfer needs a further file descriptor. Without one the client is dropped, as when accepting fails.
      raw.destroy();
      socket.closed();
    }
    return socket;
  }

  #tlsOf({ settings, limitMs }: Handshake<ThreadSocket>): NonNullable<Handover['tls']> {
    return { settings: settings === this.#settings ? undefined : settings, limitMs };
  }

  forget({ id }: ThreadSocket): void {
    this.#sockets.delete(id);
    if (this.#sockets.size === 0) this.#worker.unref();
  }

  get hasInput(): boolean {
    return this.#records.hasMore();
  }

  /** Passes the published records to their sockets. */
  read(): void {
    this.#records.poll(this.#read);
  }

  readonly #read = (): void => {
    const records = this.#records;
    while (records.next()) {
      this.hasWorked = true;
      const socket = this.#sockets.get(records.id);
      if (socket === undefined) continue;
      if (records.kind === DATA) this.#pace.count(socket);
      socket.receive(records);
    }
  };

  signal(kind: number, id: number, value = 0): void {
    const add = (): boolean => this.#records.add(kind, id, value, 0) >= 0;
    this.#schedule();
    if (this.#backlog.length !== 0 || !add()) this.#backlog.push(add);
  }

  send(socket: ThreadSocket, bytes: Uint8Array): boolean {
    this.#schedule();
    const copied = this.#backlog.length === 0 ? this.#copy(socket.id, bytes, 0) : 0;
    if (copied !== bytes.length) this.#sendLater(socket, bytes, copied);
    return copied === bytes.length;
  }

  sendWords(id: number, words: BigInt64Array, index: number, length: number): boolean {
    const to = this.#backlog.length === 0 ? this.#records.add(DATA, id, length, length) : -1;
    if (to < 0) return false;
    copyWords(this.#records.words, to >> 3, words, index, (length + 7) >> 3);
    this.#schedule();
    return true;
  }

  #sendLater(socket: ThreadSocket, bytes: Uint8Array, start: number): void {
    let at = start;
    this.#backlog.push(() => {
      if (socket.isClosed) return true;
      at = this.#copy(socket.id, bytes, at);
      if (at === bytes.length) socket.copied();
      return at === bytes.length;
    });
  }

  /** Copies from `start` on as much as fits, and returns the offset that it has reached. */
  #copy(id: number, bytes: Uint8Array, start: number): number {
    const records = this.#records;
    let at = start;
    while (at < bytes.length) {
      const length = Math.min(bytes.length - at, PAYLOAD_MAX);
      const to = records.add(DATA, id, length, length);
      if (to < 0) break;
      if (length === bytes.length && length <= SET_MAX && (bytes.byteOffset & 7) === 0) records.bytes.set(bytes, to);
      else copyBytes(records.bytes, to, bytes, at, length);
      at += length;
    }
    return at;
  }

  whenCopied(callback: () => void): void {
    this.#schedule();
    if (this.#backlog.length === 0) this.#copied.push(callback);
    else this.#backlog.push(() => this.#copied.push(callback) !== 0);
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    process.nextTick(this.#flush);
  }

  /** Polls while the ring is full, because the thread empties it without waiting for any client. */
  readonly #flush = (): void => {
    const backlog = this.#backlog;
    let done = 0;
    while (done < backlog.length && ((backlog[done] as () => boolean)() || this.#hasExited)) done++;
    if (done !== 0) backlog.splice(0, done);
    if (this.#records.publish()) this.#records.threadBell.ring();
    this.#isScheduled = backlog.length !== 0;
    if (this.#isScheduled) setImmediate(this.#flush);
    if (this.#copied.length === 0) return;
    const copied = this.#copied;
    this.#copied = [];
    for (const callback of copied) callback();
  };

  /** Lets the thread write its remaining output for up to `limitMs`. */
  stop(limitMs: number): Promise<void> {
    for (const socket of this.#sockets.values()) socket.destroy();
    this.#worker.ref();
    this.signal(STOP, 0, Math.min(limitMs, TIMER_MAX_MS));
    return this.#exited;
  }
}
