/**
 * An in-memory Disk for simulations. A crash may lose or tear unsynced data and lose unsynced directory changes. The
 * simulation decides when calls complete. The disk can fill up or fail. All randomness comes from one generator.
 */
import type { Disk, DiskFile, Done } from '../../../src/consensus/log/disk.js';
import type { Random } from '../random.js';
import { SimulatedFile } from './simulated-file.js';

/** Schedules the completion of a call. The simulation chooses order and delay. */
export type Schedule = (call: 'write' | 'sync', run: () => void) => void;

const WORD_BYTES = 8;

interface NameChange {
  /** The name is removed if `file` is undefined. */
  readonly name: string;
  readonly file: SimulatedFile | undefined;
}

export class SimulatedDisk implements Disk {
  readonly path = '/simulated';
  /** Error code (ENOSPC, EIO) with which writes or syncs fail from now on. */
  writeFault: string | undefined;
  syncFault: string | undefined;
  /** Bytes of all files together, with those of the other directories on the volume. */
  capacity = Number.POSITIVE_INFINITY;
  /** The directories that share this one's space. */
  volume: readonly SimulatedDisk[] = [this];
  /** Without it no versions of sectors are kept, which would be too slow for megabytes. */
  canCrash = true;
  writtenBytes = 0;
  readonly #random: Random;
  readonly #schedule: Schedule;
  readonly #names: Map<string, SimulatedFile>;
  #durableNames: Map<string, SimulatedFile>;
  #changes: NameChange[][] = [];
  #isDead = false;
  readonly #descriptors: SimulatedFile[] = [];

  constructor(random: Random, schedule: Schedule, files: ReadonlyMap<string, Buffer> = new Map()) {
    this.#random = random;
    this.#schedule = schedule;
    this.#names = new Map([...files].map(([name, bytes]) => [name, new SimulatedFile(bytes)]));
    this.#durableNames = new Map(this.#names);
  }

  /** The files as another process would see them. A process crash leaves the same, except for a partial write. */
  get files(): Map<string, Buffer> {
    return new Map([...this.#names].map(([name, file]) => [name, Buffer.from(file.content)]));
  }

  /** Simulates a power loss. This disk stops completing calls. Returns a new one with the surviving data. */
  crash(): SimulatedDisk {
    this.#isDead = true;
    const names = new Map(this.#durableNames);
    for (const change of this.#changes.slice(0, this.#random.between(0, this.#changes.length)))
      for (const { name, file } of change) {
        if (file === undefined) names.delete(name);
        else names.set(name, file);
      }
    const files = [...names].map(([name, file]) => [name, file.afterPowerLoss(this.#random)] as const);
    return new SimulatedDisk(this.#random, this.#schedule, new Map(files));
  }

  /** Simulates a process kill. The returned disk has all written data, though not necessarily synced. */
  kill(): SimulatedDisk {
    this.#isDead = true;
    const after = new SimulatedDisk(this.#random, this.#schedule);
    for (const [name, file] of this.#names) {
      file.endWrites();
      after.#names.set(name, file);
    }
    after.#durableNames = this.#durableNames;
    after.#changes = this.#changes;
    return after;
  }

  pathOf(name: string): string {
    return `${this.path}/${name}`;
  }

  list(): string[] {
    return [...this.#names.keys()];
  }

  open(name: string): DiskFile {
    const file = this.#names.get(name);
    if (file === undefined) throw fault('ENOENT');
    return this.#handle(file);
  }

  create(name: string): DiskFile {
    if (this.writeFault !== undefined) throw fault(this.writeFault);
    const file = new SimulatedFile();
    this.#change([{ name, file }]);
    return this.#handle(file);
  }

  rename(from: string, to: string): void {
    const file = this.#names.get(from);
    if (file === undefined) throw fault('ENOENT');
    this.#change([
      { name: from, file: undefined },
      { name: to, file },
    ]);
  }

  remove(name: string): void {
    this.#change([{ name, file: undefined }]);
  }

  freeBytes(): number {
    return this.capacity - this.#used;
  }

  freeingBytes(): number {
    return 0;
  }

  get #used(): number {
    return this.volume
      .flatMap((disk) => [...disk.#names.values()])
      .reduce((sum, { content }) => sum + content.length, 0);
  }

  syncDirectory(): void {
    if (this.syncFault !== undefined) throw fault(this.syncFault);
    this.#durableNames = new Map(this.#names);
    this.#changes = [];
  }

  close(): void {
    this.#isDead = true;
  }

  #change(changes: NameChange[]): void {
    this.#changes.push(changes);
    for (const { name, file } of changes) {
      if (file === undefined) this.#names.delete(name);
      else this.#names.set(name, file);
    }
  }

  #later(call: 'write' | 'sync', run: () => void): void {
    this.#schedule(call, () => {
      if (!this.#isDead) run();
    });
  }

  #handle(file: SimulatedFile): DiskFile {
    return {
      size: () => file.content.length,
      read: (at, length) => Buffer.from(file.content.subarray(at, at + length)),
      write: (bytes, at, done) => this.#write(file, bytes, at, done),
      datasync: (done) => this.#sync(file, done),
      descriptor: () => this.#descriptors.indexOf(file) + 1 || this.#descriptors.push(file),
      close: () => {},
    };
  }

  /** Like `writeNow` of the real disk. */
  readonly writeNow = (descriptor: number, bytes: Uint8Array, length: number, at: number): void => {
    const code = this.#isDead ? 'EIO' : this.writeFault;
    const data = Buffer.from(bytes.subarray(0, length));
    if (!this.#isDead)
      this.#descriptors[descriptor - 1]?.write(code === undefined ? data : this.#prefixOf(data), at, this.canCrash)();
    if (code !== undefined) throw fault(code);
  };

  #write(file: SimulatedFile, bytes: Uint8Array, at: number, done: Done): void {
    this.writtenBytes += bytes.length;
    const isFull = this.#used + Math.max(0, at + bytes.length - file.content.length) > this.capacity;
    const code = this.writeFault ?? (isFull ? 'ENOSPC' : undefined);
    const ended = file.write(code === undefined ? bytes : this.#prefixOf(bytes), at, this.canCrash);
    this.#later('write', () => {
      ended();
      done(code === undefined ? undefined : fault(code));
    });
  }

  /** What a failed write still writes. A real one ends with a block, so never within its first aligned word. */
  #prefixOf(bytes: Uint8Array): Uint8Array {
    const length = this.#random.between(0, bytes.length);
    return bytes.subarray(0, length < WORD_BYTES ? 0 : length);
  }

  #sync(file: SimulatedFile, done: Done): void {
    const code = this.syncFault;
    const ended = code === undefined ? file.beginSync() : () => file.failSync(this.#random);
    this.#later('sync', () => {
      ended();
      done(code === undefined ? undefined : fault(code));
    });
  }
}

function fault(code: string): Error {
  return Object.assign(new Error(`${code}: simulated`), { code });
}
