/**
 * Writes an incoming snapshot to disk, chunk by chunk. Each chunk goes to the core after it is written. The last one
 * goes only after the checksum is verified and the file synced, because the snapshot then replaces the log. After a
 * lost chunk the transfer resumes where it stopped.
 */
import type { SnapshotChunk } from '../../raft/message.js';
import type { DiskFile } from '../log/disk.js';
import type { SnapshotStore } from './snapshot-store.js';

/** Sync after this many bytes. One large sync at the end would stall every log on the same disk. */
const SYNC_BYTES = 4 * 1024 ** 2;

/** The checksum with which a snapshot ends. */
export interface Checksum {
  add(bytes: Uint8Array): void;
  /** Whether the last bytes added are the checksum of all earlier ones. */
  isValid(): boolean;
}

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
  readonly from: string;
  readonly index: number;
  readonly term: number;
  readonly file: DiskFile;
  readonly checksum: Checksum;
  bytes: number;
  unsynced: number;
}

export class Receiver {
  readonly #options: ReceiverOptions;
  #incoming: Incoming | undefined;
  #isBusy = false;

  constructor(options: ReceiverOptions) {
    this.#options = options;
  }

  /** Bytes received; 0 if no transfer is in progress. */
  get progress(): number {
    return this.#incoming?.bytes ?? 0;
  }

  take(chunk: SnapshotChunk): void {
    // A write is in progress. The chunk will be requested again.
    if (this.#isBusy) return;
    const { from, meta, offset, data, isLast } = chunk;
    if (offset !== this.#options.known(chunk)) {
      this.ask(chunk);
      return;
    }
    try {
      const incoming = this.#incomingOf(chunk);
      if (incoming?.bytes !== offset) throw new Error('a part of it is missing');
      this.#isBusy = true;
      incoming.checksum.add(data);
      incoming.file.write(data, offset, (error) => {
        if (error !== undefined) this.#fail(chunk, error.message);
        else if (isLast) this.#finish(chunk, incoming);
        else this.#written(chunk, incoming);
      });
    } catch (error) {
      this.#fail(chunk, `${(error as Error).message} (image of entry ${meta.index} from ${from})`);
    }
  }

  /** Rejects a chunk. The core replies with the offset from which the sender should continue. */
  ask(chunk: SnapshotChunk): void {
    this.#options.step({ ...chunk, offset: -1, data: NO_DATA, isLast: false });
  }

  #incomingOf({ from, meta: { index, term }, offset }: SnapshotChunk): Incoming | undefined {
    const incoming = this.#incoming;
    if (offset !== 0) {
      const isSame = incoming?.from === from && incoming.index === index && incoming.term === term;
      return isSame ? incoming : undefined;
    }
    this.#drop();
    const { store, name, checksum } = this.#options;
    this.#incoming = { from, index, term, file: store.create(name), checksum: checksum(), bytes: 0, unsynced: 0 };
    return this.#incoming;
  }

  #written(chunk: SnapshotChunk, incoming: Incoming): void {
    incoming.unsynced += chunk.data.byteLength;
    if (incoming.unsynced < SYNC_BYTES) {
      this.#pass(chunk, incoming);
      return;
    }
    incoming.unsynced = 0;
    incoming.file.datasync((error) => {
      if (error === undefined) this.#pass(chunk, incoming);
      else this.#fail(chunk, error.message);
    });
  }

  #pass(chunk: SnapshotChunk, incoming: Incoming): void {
    this.#isBusy = false;
    incoming.bytes += chunk.data.byteLength;
    this.#options.step(chunk);
  }

  #finish(chunk: SnapshotChunk, incoming: Incoming): void {
    if (!incoming.checksum.isValid()) {
      this.#fail(chunk, 'its checksum is wrong');
      return;
    }
    incoming.file.datasync((error) => {
      try {
        if (error !== undefined) throw error;
        this.#options.store.keep(this.#options.name, incoming.index, incoming.term);
      } catch (failure) {
        this.#fail(chunk, (failure as Error).message);
        return;
      }
      this.#drop();
      this.#pass(chunk, incoming);
    });
  }

  #fail(chunk: SnapshotChunk, error: string): void {
    this.#isBusy = false;
    this.#drop();
    this.#options.failed(chunk, error);
  }

  #drop(): void {
    this.#incoming?.file.close();
    this.#incoming = undefined;
  }
}
