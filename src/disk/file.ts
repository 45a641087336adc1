/** The disk cache's file. Positions wrap around at its end. */
import {
  closeSync,
  constants,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  read,
  readSync,
  rmSync,
  statSync,
  write,
} from 'node:fs';
import { dirname } from 'node:path';
import { assert } from '../base/assert.js';
import { BLOCK, type DiskMemory, SIZE } from './memory.js';

export type Done = (error: NodeJS.ErrnoException | null) => void;

/** `address` is in the shared memory. It, `bytes` and `position` are multiples of BLOCK. */
export interface CacheFile {
  read(address: number, bytes: number, position: number, done: Done): void;
  write(address: number, bytes: number, position: number, done: Done): void;
}

const {
  O_CREAT,
  O_EXCL,
  O_RDWR,
  O_DIRECT = 0,
  O_DSYNC = 0,
} = constants as Partial<typeof constants> & Record<'O_CREAT' | 'O_EXCL' | 'O_RDWR', number>;
const OWNER_ONLY = 0o600;

export class RealFile implements CacheFile {
  readonly #path: string;
  readonly #shared: DiskMemory;
  readonly #fd: number;
  /** Whether reads and writes bypass the page cache. */
  readonly isDirect: boolean;

  /** Replaces any file at `path`. A server that is using that one goes on with it, since it has it open. */
  constructor(path: string, shared: DiskMemory) {
    this.#path = path;
    this.#shared = shared;
    mkdirSync(dirname(path), { recursive: true });
    const direct = O_DIRECT === 0 ? undefined : this.#createDirect();
    this.isDirect = direct !== undefined;
    // Pages that are written at once are clean, so the kernel can drop them whenever memory is short.
    this.#fd = direct ?? this.#create(O_DSYNC);
  }

  #create(flags: number): number {
    rmSync(this.#path, { force: true });
    const fd = openSync(this.#path, O_CREAT | O_EXCL | O_RDWR | flags, OWNER_ONLY);
    try {
      ftruncateSync(fd, this.#shared.number(SIZE));
      // Some file systems refuse direct I/O only when it is tried.
      readSync(fd, this.#view(this.#shared.readArea(0), BLOCK), 0, BLOCK, 0);
      return fd;
    } catch (error) {
      closeSync(fd);
      rmSync(this.#path, { force: true });
      throw error;
    }
  }

  #createDirect(): number | undefined {
    try {
      return this.#create(O_DIRECT);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EINVAL') return undefined;
      throw error;
    }
  }

  /** `fs` takes offsets of 31 bits only. */
  #view(address: number, bytes: number): Uint8Array {
    return this.#shared.bytes.subarray(address, address + bytes);
  }

  read(address: number, bytes: number, position: number, done: Done): void {
    assertAligned(address, bytes, position);
    this.#transfer(read, address, bytes, position, done);
  }

  write(address: number, bytes: number, position: number, done: Done): void {
    assertAligned(address, bytes, position);
    this.#transfer(write, address, bytes, position, done);
  }

  #transfer(call: Transfer, address: number, bytes: number, position: number, done: Done): void {
    const size = this.#shared.number(SIZE);
    const offset = position % size;
    const part = Math.min(bytes, size - offset);
    call(this.#fd, this.#view(address, part), 0, part, offset, (error, moved) => {
      if (error !== null || moved === bytes) done(error);
      else if (moved === 0) done(new Error('the file has been cut short'));
      else this.#transfer(call, address + moved, bytes - moved, position + moved, done);
    });
  }

  /** Deletes the file, unless another server has replaced it. Its descriptor is closed with the thread. */
  remove(): void {
    if (statSync(this.#path, { throwIfNoEntry: false })?.ino === fstatSync(this.#fd).ino) rmSync(this.#path);
  }
}

/** Direct I/O would report this as a fault of the disk, and other I/O not at all. */
function assertAligned(address: number, bytes: number, position: number): void {
  assert(address % BLOCK === 0 && bytes % BLOCK === 0 && position % BLOCK === 0, 'the file gets whole blocks');
}

type Transfer = (
  fd: number,
  buffer: Uint8Array,
  offset: number,
  length: number,
  position: number,
  callback: (error: NodeJS.ErrnoException | null, bytes: number) => void,
) => void;
