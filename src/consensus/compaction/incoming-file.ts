/** The file of a snapshot that is being received. It is written behind the transfer, so that disk and network overlap. */
import type { DiskFile } from '../log/disk.js';

/** Sync after this many bytes. One large sync at the end would stall every log on the same disk. */
const SYNC_BYTES = 4 * 1024 ** 2;
/** The transfer waits while more chunks are unwritten. More would outlive minor garbage collections (wasm/litter.ts). */
const BEHIND_MAX = 1;

/** The checksum with which a snapshot ends. */
export interface Checksum {
  add(bytes: Uint8Array): void;
  /** Whether the last bytes added are the checksum of all earlier ones. */
  isValid(): boolean;
}

export class IncomingFile {
  readonly #file: DiskFile;
  readonly #checksum: Checksum;
  readonly #onError: (error: string) => void;
  /** The first one is being written or synced. */
  readonly #unwritten: Uint8Array[] = [];
  #writtenBytes = 0;
  #syncedBytes = 0;
  #hasLast = false;
  #onAccepted: (() => void) | undefined;
  /** Including the unwritten ones. */
  bytes = 0;

  /** After `onError` the file can only be closed. */
  constructor(file: DiskFile, checksum: Checksum, onError: (error: string) => void) {
    this.#file = file;
    this.#checksum = checksum;
    this.#onError = onError;
  }

  /** Chunks are still being written, so the file must not be closed. */
  get isWriting(): boolean {
    return this.#unwritten.length !== 0;
  }

  /** No chunk may be added meanwhile. */
  get isFull(): boolean {
    return this.#onAccepted !== undefined;
  }

  /** Calls back when there is room for another chunk. For the last one: when the file is verified and synced. */
  add(data: Uint8Array, isLast: boolean, onAccepted: () => void): void {
    this.bytes += data.byteLength;
    this.#hasLast = isLast;
    this.#onAccepted = onAccepted;
    if (this.#unwritten.push(data) === 1) this.#write(data);
    this.#maybeAccept();
  }

  close(): void {
    this.#file.close();
  }

  #write(data: Uint8Array): void {
    this.#file.write(data, this.#writtenBytes, (error) => {
      if (error !== undefined) return this.#fail(error.message);
      this.#checksum.add(data);
      this.#writtenBytes += data.byteLength;
      const isComplete = this.#hasLast && this.#unwritten.length === 1;
      if (isComplete && !this.#checksum.isValid()) return this.#fail('its checksum is wrong');
      if (!isComplete && this.#writtenBytes - this.#syncedBytes < SYNC_BYTES) return this.#next();
      this.#syncedBytes = this.#writtenBytes;
      this.#file.datasync((unsynced) => (unsynced === undefined ? this.#next() : this.#fail(unsynced.message)));
    });
  }

  #next(): void {
    this.#unwritten.shift();
    const [data] = this.#unwritten;
    if (data !== undefined) this.#write(data);
    this.#maybeAccept();
  }

  #maybeAccept(): void {
    if (this.#unwritten.length > (this.#hasLast ? 0 : BEHIND_MAX)) return;
    const onAccepted = this.#onAccepted;
    this.#onAccepted = undefined;
    onAccepted?.();
  }

  #fail(error: string): void {
    this.#onAccepted = undefined;
    this.#onError(error);
  }
}
