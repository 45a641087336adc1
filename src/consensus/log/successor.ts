/**
 * A log that is to take the place of another one while the server runs. Until it is whole, its files lie beside those of the other
 * one, under names of their own, and so do its snapshots. A start that finds them removes them, and goes on with what was there before,
 * unless there is one of these files, which are empty:
 *
 *   whole    it is whole: what was there before is removed
 *   moving   that is gone: its files get their names
 */
import type { Disk, DiskFile } from './disk.js';

const PREFIX = 'new-';
const WHOLE = 'whole';
const MOVING = 'moving';
/** What a log and its snapshots are made of. */
const FILES = /\.(log|tmp|rdb)$|^(begun-with|ended-\d+)$/;

/** The directory as the new log sees it. */
export class SuccessorDisk implements Disk {
  /** The directory as it is. */
  readonly directory: Disk;
  #prefix = PREFIX;

  constructor(directory: Disk) {
    this.directory = directory;
  }

  get path(): string {
    return this.directory.path;
  }

  pathOf(name: string): string {
    return this.directory.pathOf(this.#prefix + name);
  }

  list(): string[] {
    const names = this.directory.list().filter((name) => name.startsWith(this.#prefix));
    return names.map((name) => name.slice(this.#prefix.length));
  }

  open(name: string): DiskFile {
    return this.directory.open(this.#prefix + name);
  }

  create(name: string): DiskFile {
    return this.directory.create(this.#prefix + name);
  }

  rename(from: string, to: string): void {
    this.directory.rename(this.#prefix + from, this.#prefix + to);
  }

  remove(name: string): void {
    this.directory.remove(this.#prefix + name);
  }

  freeBytes(): number {
    return this.directory.freeBytes();
  }

  syncDirectory(): void {
    this.directory.syncDirectory();
  }

  /** Its files have their names. */
  settle(): void {
    this.#prefix = '';
  }

  /** What has not come to its place by now is of no use to anybody. */
  close(): void {
    if (this.#prefix !== '') for (const name of this.list()) this.remove(name);
    this.directory.close();
  }
}

/** The new log takes the other one's place. All that its files have must be on the disk. */
export function succeed(log: SuccessorDisk, images: SuccessorDisk): void {
  images.syncDirectory();
  log.syncDirectory();
  log.directory.create(WHOLE).close();
  log.syncDirectory();
  finishSuccession(log.directory, images.directory);
  for (const disk of [log, images]) disk.settle();
}

/** To be called before anybody looks at the files: finishes what a crash has interrupted, or removes what is left of it. */
export function finishSuccession(log: Disk, images: Disk): void {
  const disks = [images, log];
  if (log.list().includes(WHOLE)) {
    for (const disk of disks) {
      for (const name of disk.list()) if (FILES.test(name) && !name.startsWith(PREFIX)) disk.remove(name);
      disk.syncDirectory();
    }
    log.rename(WHOLE, MOVING);
    log.syncDirectory();
  }
  const isWhole = log.list().includes(MOVING);
  for (const disk of disks) {
    for (const name of disk.list().filter((name) => name.startsWith(PREFIX))) {
      if (isWhole) disk.rename(name, name.slice(PREFIX.length));
      else disk.remove(name);
    }
    disk.syncDirectory();
  }
  if (!isWhole) return;
  log.remove(MOVING);
  log.syncDirectory();
}
