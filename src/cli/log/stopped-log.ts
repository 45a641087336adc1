/** The log of a node that is not running. Opening it takes the directory's lock, and writes nothing else. */
import {
  chownSync,
  closeSync,
  constants,
  copyFileSync,
  existsSync,
  fsyncSync,
  openSync,
  statSync,
  writeSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { makeDirectory, syncDirectory } from '../../base/files/sync-directory.js';
import { NodeDisk } from '../../consensus/log/node-disk.js';
import { HEAD_BYTES, readHead, recordBytes, writeRecord } from '../../consensus/log/record.js';
import { type Segment, SPARE_NAME } from '../../consensus/log/recover.js';
import {
  readSegmentHeader,
  SEGMENT_HEADER_BYTES,
  segmentName,
  sequenceOf,
} from '../../consensus/log/segment-header.js';
import { Store } from '../../consensus/log/store.js';
import type { Entry } from '../../consensus/raft/entry.js';
import { hasLogIn } from '../../lifecycle/durability/stored-data.js';

/** Bytes of entries that are read at a time. */
const READ_BYTES = 1024 ** 2;
/** Every segment has the real one in its first records. */
const NO_SNAPSHOT = {
  index: 0,
  term: 0,
  membership: { voters: [], outgoing: [], learners: [], learnersNext: [], autoLeave: true },
};

export class StoppedLog {
  readonly #disk: NodeDisk;
  readonly #store: Store;

  /** `directory` is the log's, or the server's `dir`. `onWait` gets a line if a server is using it. */
  static async open(directory: string, onWait: (line: string) => void): Promise<StoppedLog> {
    const path = [resolve(directory), resolve(directory, 'appendonlydir')].find(hasLogIn);
    if (path === undefined) throw new Error(`${directory}: there is no log in this directory`);
    const disk = await NodeDisk.open(path, { onWait });
    try {
      return new StoppedLog(disk);
    } catch (error) {
      disk.close();
      throw error;
    }
  }

  private constructor(disk: NodeDisk) {
    this.#disk = disk;
    const name = disk.list().find((one) => sequenceOf(one) !== undefined) as string;
    const file = disk.open(name);
    const header = file.read(0, SEGMENT_HEADER_BYTES);
    file.close();
    const { clusterId } = readSegmentHeader(header, disk.pathOf(name));
    this.#store = new Store(disk, { clusterId, initial: NO_SNAPSHOT }, 0);
  }

  /** The last entry that the newest snapshot covers. A start replays the later ones. */
  get snapshotIndex(): number {
    return this.#store.contents.snapshot.index;
  }

  get firstIndex(): number {
    return this.#store.contents.index.firstIndex;
  }

  get lastIndex(): number {
    return this.#store.contents.index.lastIndex;
  }

  /** Whether the group had other members at its last snapshot, or at its start. */
  get hasPeers(): boolean {
    const { voters, learners } = this.#store.contents.snapshot.membership;
    return voters.length + learners.length !== 1;
  }

  *entries(from: number, to = this.lastIndex): Generator<Entry> {
    for (let next = from; next <= to;) {
      const entries = this.#store.entries(next, to, READ_BYTES);
      yield* entries;
      next += entries.length;
    }
  }

  /**
   * Gives an entry other data of the same length. Its segment is replaced in one step, once a copy of the old one is
   * durable. Returns the copy's path.
   */
  replace(index: number, data: Uint8Array): string {
    const disk = this.#disk;
    const { segment: sequence, offset } = this.#store.contents.index.place(index);
    const { file, salt } = this.#store.segments.find((one) => one.sequence === sequence) as Segment;
    const head = readHead(file.read(offset, HEAD_BYTES), 0, salt);
    if (head?.length !== data.length) throw new Error(`entry ${index} would change its length`);
    const record = Buffer.alloc(recordBytes(data.length));
    writeRecord(record, 0, head, data, salt);
    const name = segmentName(sequence);
    const backup = this.#backUp(name, index);
    copyDurably(disk.pathOf(name), disk.pathOf(SPARE_NAME), (fd) => {
      for (let at = 0; at < record.length;) at += writeSync(fd, record, at, record.length - at, offset + at);
    });
    disk.rename(SPARE_NAME, name);
    disk.syncDirectory();
    return backup;
  }

  /** The copy goes beside the log's directory, which may have no other files. It never replaces an earlier copy. */
  #backUp(name: string, index: number): string {
    const base = `${this.#disk.path}.before-skip-${index}`;
    let directory = base;
    for (let n = 2; existsSync(directory); n++) directory = `${base}-${n}`;
    makeDirectory(directory);
    copyDurably(this.#disk.pathOf(name), join(directory, name));
    syncDirectory(directory);
    return join(directory, name);
  }

  close(): void {
    this.#store.close();
    this.#disk.close();
  }
}

/** The copy has the original's owner, so that the server can open it after a repair by root. */
function copyDurably(from: string, to: string, edit?: (fd: number) => void): void {
  copyFileSync(from, to, constants.COPYFILE_FICLONE);
  const { uid, gid } = statSync(from);
  if (statSync(to).uid !== uid) chownSync(to, uid, gid);
  const fd = openSync(to, 'r+');
  try {
    edit?.(fd);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}
