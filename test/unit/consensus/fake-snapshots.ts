/**
 * Stands in for the main thread and the shards in snapshot jobs: saves and loads a list of numbers on a simulated disk.
 * The simulation decides when, and whether, each disk call completes.
 */

import { Crc64 } from '../../../src/base/files/crc64.js';
import type { Disk } from '../../../src/consensus/log/disk.js';
import type { FromConsensus, ToConsensus } from '../../../src/rings/messages/consensus.js';

/** The file's name until it is complete. */
const UNFINISHED = 'taken.tmp';

export interface FakeSnapshotsOptions {
  readonly disk: Disk;
  readonly read: () => readonly number[];
  readonly write: (data: number[]) => void;
  /** Posts to the consensus thread, asynchronously. */
  readonly answer: (message: ToConsensus) => void;
}

export class FakeSnapshots {
  readonly #options: FakeSnapshotsOptions;
  readonly #paths = new Map<number, string>();

  constructor(options: FakeSnapshotsOptions) {
    this.#options = options;
  }

  /** Returns whether the message was handled. */
  take(message: FromConsensus): boolean {
    const { answer, read } = this.#options;
    if (message.type === 'snapshot-wanted') {
      this.#paths.set(message.number, message.path);
      answer({ type: 'cut', number: message.number, batches: [] });
    } else if (message.type === 'cut-made') {
      const { number, state } = message;
      if (state === '') answer({ type: 'snapshot-done', number, digest: '', error: 'refused' });
      else this.#save(number, `${state}\n${JSON.stringify(read())}`);
    } else if (message.type === 'load') {
      this.#load(message.number, nameOf(message.path));
    } else {
      return false;
    }
    return true;
  }

  #save(number: number, text: string): void {
    const { disk, answer } = this.#options;
    const name = nameOf(this.#paths.get(number) as string);
    const digest = String(text.length);
    const done = (error = '') => answer({ type: 'snapshot-done', number, digest, error });
    if (name === '') {
      done();
      return;
    }
    const bytes = withChecksum(Buffer.from(text));
    const attempt = (step: () => void) => {
      try {
        step();
      } catch (error) {
        done((error as Error).message);
      }
    };
    attempt(() => {
      const file = disk.create(UNFINISHED);
      file.write(bytes, 0, (failure) => {
        if (failure !== undefined) return done(failure.message);
        file.datasync((unsynced) => {
          if (unsynced !== undefined) return done(unsynced.message);
          attempt(() => {
            disk.rename(UNFINISHED, name);
            disk.syncDirectory();
            done();
          });
        });
      });
    });
  }

  #load(number: number, name: string): void {
    const { disk, answer, write } = this.#options;
    if (name === '') {
      write([]);
      answer({ type: 'snapshot-loaded', number, state: '', error: '', isDoubtful: false });
      return;
    }
    const file = disk.open(name);
    const bytes = file.read(0, file.size());
    const checksum = new Crc64();
    checksum.add(bytes);
    if (!checksum.isValid()) {
      answer({ type: 'snapshot-loaded', number, state: '', error: 'its checksum is wrong', isDoubtful: false });
      return;
    }
    const [state = '', data = ''] = bytes.subarray(0, -8).toString().split('\n');
    write(JSON.parse(data));
    answer({ type: 'snapshot-loaded', number, state, error: '', isDoubtful: false });
  }
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

function withChecksum(bytes: Buffer): Buffer {
  const checksum = new Crc64();
  const all = Buffer.concat([bytes, Buffer.alloc(8)]);
  checksum.add(all);
  all.writeBigUInt64LE(checksum.value, bytes.length);
  return all;
}
