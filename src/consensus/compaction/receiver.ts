/**
 * Writes a snapshot that comes from the leader in pieces. The core is told of a piece when it is in the file, and of the last one
 * when the checksum has been found right and all is on the disk: then the snapshot takes the place of the log. A lost piece comes
 * again, and nothing that was received before has to.
 */
import type { SnapshotChunk } from '../../raft/message.js';
import type { DiskFile } from '../log/disk.js';
import type { SnapshotStore } from './snapshot-store.js';

/**
 * Forced to the disk whenever so much has come: one sync of everything at the end would keep the log waiting, here and with others
 * on the same disk.
 */
const SYNC_BYTES = 4 * 1024 ** 2;

/** The checksum with which a snapshot ends. */
export interface Checksum {
  add(bytes: Uint8Array): void;
  /** Whether the last bytes that were added are that of all before. */
  isRight(): boolean;
}

export interface ReceiverOptions {
  readonly store: SnapshotStore;
  /** The file's, until it is complete. */
  readonly name: string;
  readonly checksum: () => Checksum;
  /** How much of its snapshot the core has been told of. */
  readonly known: (chunk: SnapshotChunk) => number;
  /** To the core. */
  readonly step: (chunk: SnapshotChunk) => void;
  /** What was received is of no use: the core must begin anew. */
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

  /** How much of a snapshot is there; 0 when none is being received. */
  get progress(): number {
    return this.#incoming?.bytes ?? 0;
  }

  take(chunk: SnapshotChunk): void {
    // It is asked for again when this one has been written.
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
        else this.#goOn(chunk, incoming);
      });
    } catch (error) {
      this.#fail(chunk, `${(error as Error).message} (image of entry ${meta.index} from ${from})`);
    }
  }

  /** Lets the core answer a piece that is not taken: it says from where its sender should go on. */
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

  #goOn(chunk: SnapshotChunk, incoming: Incoming): void {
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
    if (!incoming.checksum.isRight()) {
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
