/** Runs random appends, overwrites, snapshots, faults and crashes on a log, and compares it with the model. */

import type { LogAppend } from '../../../../src/consensus/log/batch.js';
import { type DiskLog, type LogSettings, openLog } from '../../../../src/consensus/log/disk-log.js';
import { ENTRY_COMMANDS, type Entry, type SnapshotMeta } from '../../../../src/consensus/raft/entry.js';
import { Random } from '../../../support/random.js';
import { SimulatedDisk } from '../../../support/simulated-disk/simulated-disk.js';
import { LogModel } from './log-model.js';

const MEMBERSHIP = { voters: ['a', 'b'], outgoing: [], learners: [], learnersNext: [], autoLeave: false };
const INITIAL: SnapshotMeta = { index: 0, term: 0, membership: MEMBERSHIP };

export interface Change {
  /** Overrides for the log that the model does not know about. */
  readonly settings?: Partial<LogSettings>;
  readonly faults?: boolean;
}

export interface Lived {
  readonly crashes: number;
  readonly failures: number;
  readonly resumed: number;
  readonly segments: number;
}

export function live(seed: number, steps: number, change: Change = {}): Lived {
  const life = new Life(seed, change);
  for (let step = 0; step < steps; step++) life.step();
  return life.end();
}

class Life {
  readonly #random: Random;
  readonly #change: Change;
  readonly #model = new LogModel(INITIAL);
  /** Disk calls in flight. */
  #calls: (() => void)[] = [];
  #disk: SimulatedDisk;
  #log: DiskLog;
  #term = 1;
  #committed = 0;
  #unanswered = 0;
  readonly #lived = { crashes: 0, failures: 0, resumed: 0, segments: 0 };

  constructor(seed: number, change: Change) {
    this.#random = new Random(seed);
    this.#change = change;
    this.#disk = new SimulatedDisk(this.#random, (_call, run) => this.#calls.push(run));
    this.#log = this.#open();
  }

  step(): void {
    const random = this.#random;
    const roll = random.below(100);
    if (roll < 40) this.#append();
    else if (roll < 90) this.#runOne();
    else if (roll < 94) this.#snapshot();
    else if (roll < 96) this.#crash();
    else if (roll < 98 && this.#change.faults === true) this.#fault();
    else if (this.#log.failure !== undefined) this.#resume();
    if (this.#log.segmentCount > this.#lived.segments) this.#lived.segments = this.#log.segmentCount;
  }

  end(): Lived {
    this.#crash();
    this.#append();
    this.#runAll();
    this.#model.equals(this.#log);
    return this.#lived;
  }

  #append(): void {
    if (this.#log.failure !== undefined) return;
    const random = this.#random;
    const last = this.#model.lastIndex;
    const from = random.chance(0.2) ? random.between(this.#committed + 1, last + 1) : last + 1;
    const isNewTerm = from <= last || random.chance(0.1);
    if (isNewTerm) this.#term++;
    const entries: Entry[] = Array.from({ length: random.below(6) }, (_, i) => ({
      index: from + i,
      term: this.#term,
      kind: ENTRY_COMMANDS,
      data: this.#bytes(),
    }));
    const hardState = { term: this.#term, votedFor: random.pick(['', 'a', 'node-b']), commit: this.#committed };
    this.#send({
      snapshot: undefined,
      entries,
      hardState: isNewTerm || random.chance(0.2) ? hardState : undefined,
      mustSync: true,
    });
  }

  /** Mostly short, and sometimes all zeros to resemble a torn write. */
  #bytes(): Buffer {
    const random = this.#random;
    const bytes = random.bytes(random.chance(0.1) ? random.below(3000) : random.below(60));
    return random.chance(0.1) ? bytes.fill(0) : bytes;
  }

  /** Records a local snapshot, or one that replaces the log. */
  #snapshot(): void {
    if (this.#log.failure !== undefined) return;
    const random = this.#random;
    const { base, entries } = this.#model.last;
    const nothing = { entries: [], hardState: undefined, mustSync: true };
    if (random.chance(0.2)) {
      const index = this.#model.lastIndex + random.between(1, 20);
      const snapshot = { index, term: this.#term, membership: { ...MEMBERSHIP, learners: [`n${index}`] } };
      this.#committed = index;
      this.#send({ ...nothing, snapshot });
      return;
    }
    const index = random.between(this.#model.last.snapshot.index, this.#model.lastIndex);
    const entry = entries[index - base - 1];
    if (entry === undefined || this.#unanswered > 0) return;
    this.#committed = Math.max(this.#committed, index);
    const mark = { index, term: entry.term, membership: MEMBERSHIP };
    const answered = this.#model.append({ ...nothing, snapshot: undefined, mark });
    this.#unanswered++;
    this.#log.mark(mark, (failure) => {
      this.#unanswered--;
      if (failure !== undefined) return;
      answered();
      this.#log.compact(random.between(0, index));
    });
  }

  #send(append: LogAppend): void {
    const answered = this.#model.append(append);
    const last = this.#model.lastIndex;
    this.#unanswered++;
    this.#log.append(append, (failure) => {
      this.#unanswered--;
      if (failure !== undefined) return;
      answered();
      // Completed appends may become committed, and are then never overwritten.
      if (this.#random.chance(0.3) && this.#unanswered === 0) this.#committed = Math.max(this.#committed, last);
    });
  }

  #runOne(): void {
    this.#calls.splice(this.#random.below(this.#calls.length), 1)[0]?.();
  }

  #runAll(): void {
    while (this.#calls.length > 0) this.#runOne();
  }

  #crash(): void {
    this.#lived.crashes++;
    this.#calls = [];
    this.#unanswered = 0;
    this.#disk = this.#random.chance(0.7) ? this.#disk.crash() : this.#disk.kill();
    this.#log = this.#open();
    this.#model.recovered(this.#log);
    this.#committed = Math.min(this.#committed, this.#log.lastIndex);
  }

  #fault(): void {
    const disk = this.#disk;
    const code = this.#random.pick(['ENOSPC', 'EIO']);
    if (this.#random.chance(0.5)) disk.writeFault = code;
    else disk.syncFault = code;
  }

  #resume(): void {
    this.#runAll();
    this.#disk.writeFault = undefined;
    this.#disk.syncFault = undefined;
    let isDone = false;
    this.#log.tryResume((failure) => {
      if (failure !== undefined) throw failure;
      isDone = true;
    });
    this.#runAll();
    if (!isDone) throw new Error('tryResume() was not answered');
    this.#lived.resumed++;
    this.#model.recovered(this.#log);
    this.#committed = Math.min(this.#committed, this.#log.lastIndex);
  }

  #open(): DiskLog {
    const settings: LogSettings = {
      clusterId: 'test',
      initial: INITIAL,
      segmentBytes: 8192,
      cacheBytes: 1000,
      sync: 'always',
      onFailure: () => {
        this.#lived.failures++;
      },
      ...this.#change.settings,
    };
    let opened: DiskLog | undefined;
    openLog(this.#disk, settings, (failure, log) => {
      if (failure !== undefined) throw failure;
      opened = log;
    });
    this.#runAll();
    if (opened === undefined) throw new Error('the log was not opened');
    return opened;
  }
}
