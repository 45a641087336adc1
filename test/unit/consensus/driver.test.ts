/** Random lives of groups of drivers: what is proposed takes effect once, in order, on all; what is acknowledged is kept. */
import { describe, expect, it } from 'vitest';
import { DriverGroup, type GroupOptions } from './driver-group.js';

const SEEDS = 8;
const STEPS = 1500;
/** Of clusters that are just beginning. */
const YOUNG_SEEDS = 40;
/** The machine may be busy with other tests. */
const LIMIT_MS = 120_000;

interface LifeOptions extends GroupOptions {
  /** Nodes come back without their logs. */
  readonly losesDisks?: boolean;
}

function live({ losesDisks = false, ...options }: LifeOptions): DriverGroup {
  const group = new DriverGroup(options);
  try {
    for (let step = 0; step < STEPS; step++) {
      if (step % 3 === 0) group.propose();
      // Who is cut off for long can't be taken back.
      if (step % 150 === 149 && !losesDisks) group.cut();
      if (step % 400 === 399) group.crash();
      if (step % 20 === 19) group.doze();
      if (step % 130 === 129 && !losesDisks) group.spoil();
      if (step % 30 === 29 && losesDisks) group.lose();
      if (step % 170 === 169 && losesDisks) group.hold(`n${step % 3}`, 500);
      group.step();
    }
    group.settle(1500);
  } catch (error) {
    throw new Error(`seed ${options.seed}: ${(error as Error).message}`, { cause: error });
  }
  return group;
}

function lives(options: Omit<LifeOptions, 'seed'>): { done: number } & Omit<DriverGroup['seen'], 'warnings'> {
  const sum = { done: 0, starts: 0, outages: 0, images: 0, restores: 0, losses: 0, installs: 0, agreed: 0, damaged: 0 };
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { proposals, seen } = live({ ...options, seed });
    sum.done += proposals.filter(({ outcome }) => outcome === 'done').length;
    for (const name of ['starts', 'outages', 'images', 'restores', 'losses', 'installs', 'agreed', 'damaged'] as const)
      sum[name] += seen[name];
  }
  return sum;
}

describe('a driver', () => {
  it('keeps what it has acknowledged, alone', { timeout: LIMIT_MS }, () => {
    const { done, starts, outages } = lives({ nodes: 1 });
    expect(done).toBeGreaterThan(SEEDS * 100);
    expect(starts).toBeGreaterThan(SEEDS);
    expect(outages).toBeGreaterThan(SEEDS);
  });

  it('lets each proposal take effect once and in order, among three', { timeout: LIMIT_MS }, () => {
    const { done, starts, outages } = lives({ nodes: 3 });
    expect(done).toBeGreaterThan(SEEDS * 20);
    expect(starts).toBeGreaterThan(SEEDS * 3);
    expect(outages).toBeGreaterThan(SEEDS);
  });

  it('begins one log, however soon its leaders die', { timeout: LIMIT_MS }, () => {
    for (let seed = 1; seed <= YOUNG_SEEDS; seed++) {
      const group = new DriverGroup({ seed, nodes: 3 });
      try {
        for (let step = 0; step < 400; step++) {
          if (step % 13 === 12) group.crash();
          group.step();
        }
        group.settle(300);
      } catch (error) {
        throw new Error(`seed ${seed}: ${(error as Error).message}`, { cause: error });
      }
    }
  });

  it.each(['sleep', 'hold'] as const)('does not take for news what has waited: %s', { timeout: LIMIT_MS }, (fault) => {
    for (let seed = 1; seed <= YOUNG_SEEDS; seed++) {
      const group = new DriverGroup({ seed, nodes: 3 });
      try {
        for (let step = 0; step < 1500; step++) {
          // The others have new data in the first half second, and none later.
          if (step % 500 < 350 && step % 3 === 0) group.propose();
          if (step % 500 === 300) group[fault](`n${seed % 3}`, 4000);
          group.step();
        }
      } catch (error) {
        throw new Error(`seed ${seed}: ${(error as Error).message}`, { cause: error });
      }
    }
  });

  it('goes on from images of the state, which make the log short', { timeout: LIMIT_MS }, () => {
    const { done, images, restores } = lives({ nodes: 1, snapshotBytes: 2000 });
    expect(done).toBeGreaterThan(SEEDS * 100);
    expect(images).toBeGreaterThan(SEEDS * 3);
    expect(restores).toBeGreaterThan(SEEDS);
  });

  it('gives nodes that were away for long an image, among three', { timeout: LIMIT_MS }, () => {
    const { done, agreed } = lives({ nodes: 3, snapshotBytes: 700 });
    expect(done).toBeGreaterThan(SEEDS * 20);
    expect(agreed).toBeGreaterThan(0);
    for (let seed = 1; seed <= SEEDS; seed++) {
      const group = new DriverGroup({ seed, nodes: 3, snapshotBytes: 700 });
      for (let step = 0; step < 1000; step++) {
        if (step % 3 === 0) group.propose();
        if (step === 300 || step === 800) group.cut('n0');
        group.step();
      }
      group.settle(500);
      expect(group.seen.installs, `seed ${seed}`).toBeGreaterThan(0);
    }
  });

  it('does without an image that is damaged, alone and among three', { timeout: LIMIT_MS }, () => {
    const alone = lives({ nodes: 1, snapshotBytes: 2000, damages: 'newest' });
    expect(alone.damaged).toBeGreaterThan(SEEDS / 4);
    const { damaged, done } = lives({ nodes: 3, snapshotBytes: 1000, damages: 'all' });
    expect(damaged).toBeGreaterThan(SEEDS / 4);
    expect(done).toBeGreaterThan(SEEDS * 20);
  });

  it('takes nodes back that have lost their logs, and loses nothing', { timeout: LIMIT_MS }, () => {
    const whole = lives({ nodes: 3, losesDisks: true });
    expect(whole.losses).toBeGreaterThan(SEEDS);
    expect(whole.done).toBeGreaterThan(SEEDS * 20);
    // Its snapshots may be there still; and it needs one of another node.
    const { losses, restores } = lives({ nodes: 3, losesDisks: true, snapshotBytes: 1000 });
    expect(losses).toBeGreaterThan(SEEDS);
    expect(restores).toBeGreaterThan(SEEDS / 2);
  });

  it('a canary: an image without what had taken effect before is caught', { timeout: LIMIT_MS }, () => {
    const change: GroupOptions['change'] = ({ origins }) => void Object.assign(origins, { restore: () => {} });
    expect(() => lives({ nodes: 3, snapshotBytes: 1000, change })).toThrow(/seed/);
  });

  it('a canary: one that accepts what comes again is caught', { timeout: LIMIT_MS }, () => {
    const change: GroupOptions['change'] = ({ origins }) => void Object.assign(origins, { accept: () => true });
    expect(() => lives({ nodes: 3, change })).toThrow(/twice|was made after/);
  });
});
