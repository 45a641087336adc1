import { describe, expect, it } from 'vitest';
import { openRegisters, type Registers } from '../../../../src/consensus/leaderless/files/registers.js';
import type { LogError } from '../../../../src/consensus/log/log-error.js';
import { compileEngine } from '../../../support/engine.js';
import { Random } from '../../../support/random.js';
import { SEED } from '../../../support/seed.js';
import { SimulatedDisk } from '../../../support/simulated-disk/simulated-disk.js';

const SEGMENT = 4096;

/** A store on a simulated disk. Disk calls, timers and rounds wait in one list. */
class Bench {
  readonly random: Random;
  disk: SimulatedDisk;
  store!: Registers;
  #events: (() => void)[] = [];

  constructor(seed: number, files?: ReadonlyMap<string, Buffer>) {
    this.random = new Random(seed);
    this.disk = new SimulatedDisk(this.random, (_call, run) => this.#events.push(run), files);
  }

  /** Throws the LogError. */
  open(disk = this.disk): Registers {
    this.disk = disk;
    this.#events = [];
    let result: Registers | LogError | undefined;
    const later = (step: () => void) => void this.#events.push(step);
    const options = {
      module: compileEngine(),
      segmentBytes: SEGMENT,
      later,
      wake: () => later(() => this.store.work()),
    };
    openRegisters(disk, options, (failure, store) => {
      result = failure ?? store;
    });
    this.run();
    if (result instanceof Error) throw result;
    this.store = result as Registers;
    return this.store;
  }

  run(count = 100_000): void {
    for (let i = 0; i < count && this.#events.length > 0; i++)
      this.#events.splice(this.random.below(this.#events.length), 1)[0]?.();
  }

  settle(): void {
    this.store.work();
    this.run();
  }

  /** Goes on a little, on a disk that fails now and then. */
  stumble(): void {
    const { random, disk } = this;
    if (random.chance(0.02)) disk[random.pick(['writeFault', 'syncFault'] as const)] = 'EIO';
    if (random.chance(0.2)) disk.writeFault = disk.syncFault = undefined;
    if (random.chance(0.4)) this.store.work();
    this.run(random.below(8));
  }

  /** Makes a random change, and applies it to `model` too. */
  change(model: Map<string, string>): void {
    const { random, store } = this;
    const key = `key${random.below(random.chance(0.8) ? 5 : 150)}`;
    const value = random.chance(0.01) ? Buffer.alloc(random.below(6000)) : random.bytes(random.below(60));
    if (random.chance(0.002)) {
      store.clear();
      for (const name of model.keys()) if (name !== '') model.delete(name);
    } else if (random.chance(0.05)) {
      model.set('', `é€${random.word()}`);
      store.setState(model.get('') as string);
    } else if (random.chance(0.2)) {
      store.delete(key);
      model.delete(key);
    } else {
      store.set(key, value);
      model.set(key, value.toString('latin1'));
    }
  }
}

/** The state is under the empty key. */
function contentsOf(store: Registers): Map<string, string> {
  const contents = new Map(store.state === '' ? [] : [['', store.state]]);
  let cursor = 0;
  do {
    const page = store.scan(cursor);
    for (const [key, bytes] of page.entries) contents.set(key, Buffer.from(bytes).toString('latin1'));
    cursor = page.cursor;
  } while (cursor !== 0);
  return contents;
}

const areEqual = (a: Map<string, string>, b: Map<string, string>) =>
  a.size === b.size && [...a].every(([key, value]) => b.get(key) === value);

describe('the files of registers', () => {
  it('keep a prefix of the changes, with all synced ones, through crashes and faults', () => {
    const bench = new Bench(SEED);
    const { random } = bench;
    let model = contentsOf(bench.open());
    for (let life = 0; life < Number(process.env.ROUNDS ?? 40); life++) {
      const { store, disk } = bench;
      const history = [new Map(model)];
      for (let left = random.below(random.pick([5, 600])); left > 0; left--) {
        bench.change(model);
        history.push(new Map(model));
        bench.stumble();
      }
      const possible = history.slice(store.synced);
      model = contentsOf(bench.open(random.chance(0.5) ? disk.crash() : disk.kill()));
      expect(
        possible.some((state) => areEqual(state, model)),
        `life ${life}`,
      ).toBe(true);
      // What a start has shown is durable.
      if (random.chance(0.3)) expect(contentsOf(bench.open(bench.disk.crash()))).toEqual(model);
    }
    expect(bench.disk.list()).not.toContain('000000000001.reg');
  });

  it('take one sync for a round, and stay small', () => {
    const bench = new Bench(2);
    const store = bench.open();
    for (const key of 'abc') store.set(key, Buffer.from(key));
    bench.settle();
    expect([store.written, store.synced, store.syncs, store.count]).toEqual([3, 3, 1, 3]);
    for (let i = 0; i < 1000; i++) {
      store.set('a', Buffer.alloc(500, i));
      bench.settle();
    }
    expect(store.diskBytes).toBeLessThan(2 * store.memoryBytes + 5 * SEGMENT);
    expect(store.diskBytes).toBe(bench.disk.list().length * SEGMENT);
    expect(contentsOf(bench.open(bench.disk.crash())).get('c')).toBe('c');
  });

  it('wait while the disk is full', () => {
    const bench = new Bench(3);
    const store = bench.open();
    bench.disk.capacity = 1.5 * SEGMENT;
    for (let i = 0; i < 20; i++) store.set(`key${i}`, Buffer.alloc(500, 1));
    store.work();
    bench.run(200);
    expect(store.failure?.message).toMatch(/can't be written: ENOSPC/);
    expect([store.isBehind, store.synced < 20]).toEqual([true, true]);
    bench.disk.capacity = Number.POSITIVE_INFINITY;
    bench.run();
    expect([store.failure, store.synced]).toEqual([undefined, 20]);
    let isClosed = false;
    store.close(() => {
      isClosed = true;
    });
    bench.run();
    expect(isClosed).toBe(true);
  });

  it('report damage instead of forgetting', () => {
    const bench = new Bench(4);
    const store = bench.open();
    for (let i = 0; i < 66; i++) {
      store.set(`key${i}`, Buffer.alloc(100, 1));
      bench.settle();
    }
    const contents = contentsOf(store);
    const names = bench.disk.list().sort();
    const outcomeOf = (spoil: (files: Map<string, Buffer>) => unknown): string => {
      const { files } = bench.disk;
      spoil(files);
      try {
        return areEqual(contentsOf(new Bench(5, files).open()), contents) ? 'intact' : 'forgotten';
      } catch (error) {
        return (error as LogError).code;
      }
    };
    expect(names).toHaveLength(3);
    for (const name of names) {
      expect(outcomeOf((files) => files.delete(name))).toBe('damaged');
      expect(outcomeOf((files) => files.set(name, (files.get(name) as Buffer).subarray(0, 512)))).toBe('damaged');
      expect(outcomeOf((files) => files.get(name)?.fill(0, 32, 512))).toBe('damaged');
      for (const at of [9, 33, 41, 60, 500, 560, 590, 4000]) {
        const flip = (bytes: Buffer) => bytes.writeUInt8(bytes.readUInt8(at) ^ 4, at);
        expect(outcomeOf((files) => flip(files.get(name) as Buffer))).toMatch(/damaged|intact/);
      }
    }
    expect(outcomeOf((files) => files.get(names[0] as string)?.fill(0, 32))).toBe('damaged');
    expect(outcomeOf((files) => files.set('notes.txt', Buffer.alloc(1)))).toBe('foreign');
  });
});
