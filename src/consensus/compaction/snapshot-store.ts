/**
 * Snapshots of the state, one file each, in a directory of their own. A file's name says which entry it stands behind; it has that
 * name only once it is complete and on the disk. Two are kept: if the newest turns out to be damaged, the one before and the log
 * still have everything.
 */
import type { Disk, DiskFile } from '../log/disk.js';

export interface StoredSnapshot {
  /** Of the last entry that it has in it. */
  readonly index: number;
  readonly term: number;
  readonly name: string;
  readonly bytes: number;
}

/** Files under these names are being written; what is left of them after a crash is of no use. */
export const TAKEN = 'taken.rdb';
export const INCOMING = 'incoming.rdb';
const UNFINISHED = /^(taken|incoming)\./;
/** What could not be used is kept under this name, for whoever wants to know why; the next one takes its place. */
const DAMAGED = 'damaged.rdb';

const NAME = /^(\d{16})-(\d+)\.rdb$/;

/** The name of the newest snapshot among those of a directory's files. */
export function newestSnapshot(files: readonly string[]): string | undefined {
  return files
    .filter((name) => NAME.test(name))
    .sort()
    .at(-1);
}

export class SnapshotStore {
  readonly #disk: Disk;
  /** Newest first. */
  #images: StoredSnapshot[] = [];

  constructor(disk: Disk) {
    this.#disk = disk;
    for (const name of disk.list()) {
      const [, index, term] = NAME.exec(name) ?? [];
      if (UNFINISHED.test(name)) disk.remove(name);
      else if (index !== undefined)
        this.#add({ index: Number(index), term: Number(term), name, bytes: this.#size(name) });
    }
  }

  /** Newest first. */
  get images(): readonly StoredSnapshot[] {
    return this.#images;
  }

  get bytes(): number {
    return this.#images.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  at(index: number): StoredSnapshot | undefined {
    return this.#images.find((image) => image.index === index);
  }

  pathOf(name: string): string {
    return this.#disk.pathOf(name);
  }

  open(name: string): DiskFile {
    return this.#disk.open(name);
  }

  /** For a piece-wise copy of another node's snapshot. */
  create(name: string): DiskFile {
    return this.#disk.create(name);
  }

  /** A file that is complete and synced becomes a snapshot. */
  keep(name: string, index: number, term: number): StoredSnapshot {
    const image = { index, term, name: `${String(index).padStart(16, '0')}-${term}.rdb`, bytes: this.#size(name) };
    this.#disk.rename(name, image.name);
    this.#disk.syncDirectory();
    this.#images = this.#images.filter((one) => one.name !== image.name);
    this.#add(image);
    return image;
  }

  /** It can't be used: it counts for nothing any more, unless another one has its name by now. */
  putAside(image: StoredSnapshot): void {
    if (!this.#images.includes(image)) return;
    this.#images = this.#images.filter((one) => one !== image);
    this.#disk.rename(image.name, DAMAGED);
  }

  /** Removes all but these. */
  retain(isKept: (image: StoredSnapshot) => boolean): void {
    const gone = this.#images.filter((image) => !isKept(image));
    this.#images = this.#images.filter(isKept);
    for (const { name } of gone) this.#disk.remove(name);
  }

  close(): void {
    this.#disk.close();
  }

  #add(image: StoredSnapshot): void {
    this.#images.push(image);
    this.#images.sort((a, b) => b.index - a.index || b.term - a.term);
  }

  #size(name: string): number {
    const file = this.#disk.open(name);
    const bytes = file.size();
    file.close();
    return bytes;
  }
}
