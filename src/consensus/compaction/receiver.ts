/**
 * Stores an incoming snapshot, and passes its chunks on to the core. The last one goes only after the checksum is
 * verified and the file synced, because the snapshot then replaces the log. After a lost chunk the transfer resumes
 * where it stopped.
 */
import { SEND_WINDOW_CHUNKS_MAX } from '../../base/send-window.js';
import type { SnapshotChunk } from '../raft/message.js';
import { type Checksum, IncomingFile } from './incoming-file.js';
import type { SnapshotStore } from './snapshot-store.js';

export interface ReceiverOptions {
  readonly store: SnapshotStore;
  /** The file's name until it is complete. */
  readonly name: string;
  readonly checksum: () => Checksum;
  /** How many bytes of this chunk's snapshot the core has accepted. */
  readonly known: (chunk: SnapshotChunk) => number;
  /** Passes a chunk to the core. */
  readonly step: (chunk: SnapshotChunk) => void;
  /** The received data is unusable, so the transfer must start over. */
  readonly failed: (chunk: SnapshotChunk, error: string) => void;
}

const NO_DATA = new Uint8Array(0);

interface Incoming {
  readonly file: IncomingFile;
  /** The latest one that was added. */
  chunk: SnapshotChunk;
}

export class Receiver {
  readonly #options: ReceiverOptions;
  #incoming: Incoming | undefined;
  /** Chunks that have come while the file was busy. */
  readonly #waiting: SnapshotChunk[] = [];

  constructor(options: ReceiverOptions) {
    this.#options = options;
  }

  /** Bytes received; 0 if no transfer is in progress. */
  get progress(): number {
    return this.#incoming?.file.bytes ?? 0;
  }

  /** A chunk beyond the send window is ignored. It will be requested again. */
  take(chunk: SnapshotChunk): void {
    if (this.#waiting.length < SEND_WINDOW_CHUNKS_MAX) this.#waiting.push(chunk);
    this.#storeWaiting();
  }

  #storeWaiting(): void {
    while (this.#waiting.length !== 0 && this.#incoming?.file.isFull !== true)
      this.#store(this.#waiting.shift() as SnapshotChunk);
  }

  #store(chunk: SnapshotChunk): void {
    const { from, meta, offset, data, isLast } = chunk;
    if (offset !== this.#options.known(chunk)) {
      this.ask(chunk);
      return;
    }
    let incoming = this.#continuedBy(chunk);
    if (incoming === undefined && this.#incoming?.file.isWriting === true) return;
    try {
      incoming ??= this.#begin(chunk);
    } catch (error) {
      this.#fail(chunk, `${(error as Error).message} (snapshot of entry ${meta.index} from ${from})`);
      return;
    }
    incoming.chunk = chunk;
    incoming.file.add(data, isLast, () => {
      if (isLast) this.#finish(chunk);
      else this.#options.step(chunk);
      this.#storeWaiting();
    });
  }

  /** Rejects a chunk. The core replies with the offset from which the sender should continue. */
  ask(chunk: SnapshotChunk): void {
    this.#options.step({ ...chunk, offset: -1, data: NO_DATA, isLast: false });
  }

  #continuedBy({ from, meta: { index, term }, offset }: SnapshotChunk): Incoming | undefined {
    if (this.#incoming === undefined || offset === 0) return undefined;
    const { chunk, file } = this.#incoming;
    const isSame = chunk.from === from && chunk.meta.index === index && chunk.meta.term === term;
    return isSame && file.bytes === offset ? this.#incoming : undefined;
  }

  #begin(chunk: SnapshotChunk): Incoming {
    if (chunk.offset !== 0) throw new Error('a part of it is missing');
    this.#drop();
    const { store, name, checksum } = this.#options;
    const file = new IncomingFile(store.create(name), checksum(), (error) => this.#fail(incoming.chunk, error));
    const incoming: Incoming = { file, chunk };
    this.#incoming = incoming;
    return incoming;
  }

  #finish(chunk: SnapshotChunk): void {
    const { store, name, step } = this.#options;
    try {
      store.keep(name, chunk.meta.index, chunk.meta.term);
    } catch (error) {
      this.#fail(chunk, (error as Error).message);
      return;
    }
    this.#drop();
    this.#waiting.length = 0;
    step(chunk);
  }

  #fail(chunk: SnapshotChunk, error: string): void {
    this.#drop();
    this.#waiting.length = 0;
    this.#options.failed(chunk, error);
  }

  #drop(): void {
    this.#incoming?.file.close();
    this.#incoming = undefined;
  }
}
