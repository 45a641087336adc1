/**
 * Preallocates the next segment while the current one fills. The file is filled with zeros, because syncing allocated
 * blocks needs no metadata update (measured for 4 KiB: 170 us instead of 320 us). Old segments are not recycled: they
 * would have to be zeroed too, for torn writes to be recognisable.
 */
import type { Disk, DiskFile, Done } from './disk.js';
import { SPARE_NAME } from './recover.js';

const ZEROS = Buffer.alloc(1024 ** 2);

export class Spare {
  readonly #disk: Disk;
  #bytes = 0;
  #file: DiskFile | undefined;
  #isReady = false;
  #isCancelled = false;
  /** Callbacks of the running preparation; undefined if there is none. */
  #waiting: Done[] | undefined;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  /** The size of the file once it is ready; 0 if there is none. */
  get bytes(): number {
    return this.#file === undefined ? 0 : this.#bytes;
  }

  /**
   * `bytes` is ignored if a file is ready or being prepared. An error removes the partial file, and the call can be
   * retried. A sparse file gets only its last byte: the rest reads as zeros too, but has no space reserved.
   */
  prepare(bytes: number, done: Done, isSparse = false): void {
    if (this.#isReady) {
      done(undefined);
      return;
    }
    if (this.#waiting !== undefined) {
      this.#waiting.push(done);
      return;
    }
    this.#waiting = [done];
    this.#bytes = bytes;
    try {
      this.#file = this.#disk.create(SPARE_NAME);
    } catch (error) {
      this.#end(error as Error);
      return;
    }
    this.#fill(this.#file, isSparse ? bytes - 1 : 0);
  }

  /** Passes ownership of the prepared file to the caller. */
  take(): DiskFile {
    const file = this.#file;
    if (file === undefined || !this.#isReady) throw new Error('no segment is prepared');
    this.#file = undefined;
    this.#isReady = false;
    return file;
  }

  get isBusy(): boolean {
    return this.#waiting !== undefined;
  }

  /** Makes a running preparation fail after its current chunk. */
  cancel(): void {
    this.#isCancelled = true;
  }

  /** Must not be called while isBusy. */
  close(): void {
    this.#file?.close();
    this.#file = undefined;
    this.#isReady = false;
  }

  /** Syncs each chunk. One sync of the whole file would stall every log on the disk for 50 to 70 ms. */
  #fill(file: DiskFile, from: number): void {
    const chunk = ZEROS.subarray(0, Math.min(ZEROS.length, this.#bytes - from));
    file.write(chunk, from, (error) => {
      if (error !== undefined) {
        this.#end(error);
        return;
      }
      file.datasync((unsynced) => {
        const next = from + chunk.length;
        if (this.#isCancelled) this.#end(new Error('not needed'));
        else if (unsynced !== undefined || next >= this.#bytes) this.#end(unsynced);
        else this.#fill(file, next);
      });
    });
  }

  #end(error: Error | undefined): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    if (error === undefined) this.#isReady = true;
    else this.#discard();
    for (const done of waiting) done(error);
  }

  #discard(): void {
    const file = this.#file;
    this.close();
    if (file === undefined) return;
    try {
      this.#disk.remove(SPARE_NAME);
    } catch {
      // The leftover only wastes space, and the next attempt overwrites it.
    }
  }
}
