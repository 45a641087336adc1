/** Replacing one log with another is atomic across power failures. */
import { expect, it } from 'vitest';
import { finishSuccession, SuccessorDisk, succeed } from '../../../../src/consensus/log/successor.js';
import { Random } from '../../../support/random.js';
import { SimulatedDisk } from '../../../support/simulated-disk/simulated-disk.js';

const NAMES = ['000000000001.log', '000000000002.log', 'next.tmp'];
const SNAPSHOTS = ['0000000000000007-1.rdb', 'begun-with'];

class PowerFailure extends Error {}

/** Simulates a power failure at the n-th directory operation on either disk. */
function failAt(disks: readonly SimulatedDisk[], n: number): void {
  let left = n;
  for (const disk of disks) {
    for (const call of ['create', 'rename', 'remove', 'syncDirectory'] as const) {
      const real = disk[call].bind(disk) as (...args: string[]) => unknown;
      Object.assign(disk, {
        [call]: (...args: string[]) => {
          if (left-- === 0) throw new PowerFailure();
          return real(...args);
        },
      });
    }
  }
}

function diskWith(random: Random, names: readonly string[]): SimulatedDisk {
  const files = names.map((name) => [name, Buffer.from('old')] as const);
  return new SimulatedDisk(random, (_, run) => run(), new Map(files));
}

async function write(disk: SuccessorDisk, names: readonly string[]): Promise<void> {
  for (const name of names) {
    const file = disk.create(name);
    await new Promise((done) => file.write(Buffer.from('new'), 0, done));
    await new Promise((done) => file.datasync(done));
  }
  disk.syncDirectory();
}

const contentsOf = (disk: SimulatedDisk) => [...disk.files].map(([name, bytes]) => `${name} ${bytes}`).sort();
const all = (names: readonly string[], content: string) => names.map((name) => `${name} ${content}`).sort();

it('leaves either the old or the new log after a power failure at any moment', async () => {
  const outcomes = new Set<string>();
  let isOver = false;
  for (let moment = 0; !isOver; moment++) {
    for (let seed = 0; seed < 20; seed++) {
      const random = new Random(seed);
      const disks = [
        diskWith(random, [...NAMES, '000000000003.log']),
        diskWith(random, [...SNAPSHOTS, 'lost+found']),
      ] as const;
      const successors = [new SuccessorDisk(disks[0]), new SuccessorDisk(disks[1])] as const;
      await write(successors[0], NAMES);
      await write(successors[1], SNAPSHOTS);
      failAt(disks, moment);
      try {
        succeed(...successors);
        isOver = true;
      } catch (error) {
        expect(error).toBeInstanceOf(PowerFailure);
      }
      const [log, snapshotDisk] = disks.map((disk) => disk.crash()) as [SimulatedDisk, SimulatedDisk];
      finishSuccession(log, snapshotDisk);
      const isNew = log.files.get(NAMES[0] as string)?.toString() === 'new';
      outcomes.add(isNew ? 'new' : 'old');
      expect(contentsOf(log)).toEqual(isNew ? all(NAMES, 'new') : all([...NAMES, '000000000003.log'], 'old'));
      expect(contentsOf(snapshotDisk)).toEqual([...all(SNAPSHOTS, isNew ? 'new' : 'old'), 'lost+found old'].sort());
      if (isOver) expect(isNew).toBe(true);
    }
  }
  expect(outcomes).toEqual(new Set(['old', 'new']));
});

it('sees only its own files, and removes them if it is abandoned', async () => {
  const disk = diskWith(new Random(1), NAMES);
  const successor = new SuccessorDisk(disk);
  expect(successor.list()).toEqual([]);
  await write(successor, ['a.log']);
  successor.rename('a.log', 'b.log');
  expect(successor.list()).toEqual(['b.log']);
  expect(successor.pathOf('b.log')).toBe('/simulated/new-b.log');
  successor.close();
  expect(contentsOf(disk)).toEqual(all(NAMES, 'old'));
});
