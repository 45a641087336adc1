import { describe, expect, it } from 'vitest';
import { binsOf, slotRanges } from '../../../src/coordinator/partition/protocol/map.js';
import { SLOT_BINS } from '../../../src/engine/layout/bins.js';
import { BYTES_PER_SECOND, type Load, MIB, World } from './world.js';

/** One seed in CI; `BALANCE_SEEDS=100` for more. */
const SEEDS = Array.from({ length: Number(process.env.BALANCE_SEEDS ?? 1) }, (_, i) => i + 1);
const GIB = 1024 * MIB;

/** A settled cluster whose bins differ by a few percent, times `skew`. */
function settled(seed: number, groups: number, bytes: number, skew: (world: World) => number = () => 1): World {
  const world = new World(seed);
  for (const load of world.loads.slice(0, SLOT_BINS)) {
    const part = (skew(world) * world.random.between(97, 103)) / 100 / SLOT_BINS;
    Object.assign(load, {
      bytes: bytes * part,
      keys: (bytes * part) / 200,
      requests: bytes === 0 ? 0 : 100_000 * part,
    });
  }
  for (let i = 0; i < groups; i++) world.add();
  world.run(30 + bytes / BYTES_PER_SECOND);
  return world;
}

describe.each(SEEDS)('the balancer, seed %i', (seed) => {
  it('spreads the slots of an empty cluster evenly, in few ranges', () => {
    const world = settled(seed, 2 + (seed % 6), 0);
    const slots = world.ids.map((id) => binsOf(world.map, id).filter((bin) => bin < SLOT_BINS));
    const counts = slots.map(({ length }) => length);
    expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(2);
    expect(slots.flatMap(slotRanges).length).toBeLessThanOrEqual(2 * slots.length);
  });

  it('gives a fourth group its share in three moves, with little more data and time than that takes', () => {
    const world = settled(seed, 3, 3 * GIB);
    world.noise = 0.2;
    const began = world.now;
    const fourth = world.add();
    const moves = world.run(60, () => world.spread('bytes') < 0.1);
    expect(world.now - began).toBeLessThan((1000 * 0.75 * GIB) / BYTES_PER_SECOND + 4000);
    expect(moves.filter(({ to }) => to === fourth).length).toBe(3);
    // A source may have given one bin too many.
    expect(moves.flatMap(({ to, bins }) => (to === fourth ? [] : bins)).length).toBeLessThanOrEqual(1);
    moves.push(...world.run(200));
    expect(
      world.sumOf(
        moves.flatMap(({ bins }) => bins),
        'bytes',
      ),
    ).toBeLessThan(0.85 * GIB);
  });

  it('gives full caches equal slots after a loss, a drain and a new group, and then rests', () => {
    const world = Object.assign(new World(seed), { evicts: true });
    const [a = '', b = '', c = ''] = Array.from({ length: 5 }, () => world.add(256 * MIB));
    world.run(120);
    for (const step of [() => world.lose(a, b), () => world.drain(c), () => world.add(256 * MIB)]) {
      step();
      world.run(30);
      const counts = world.ids
        .map((id) => binsOf(world.map, id).filter((bin) => bin < SLOT_BINS).length)
        .filter(Boolean);
      expect(Math.max(...counts) / Math.min(...counts)).toBeLessThan(1.2);
      world.run(120);
      expect(world.run(120)).toEqual([]);
    }
    expect(binsOf(world.map, c)).toEqual([]);
  });

  it('leaves bins alone whose values differ only in being in memory or in a disk cache', () => {
    const world = settled(seed, 4, 4 * GIB);
    const hot = binsOf(world.map, world.ids[0] as string).slice(0, 16);
    world.hotPart = (bin) => (hot.includes(bin) ? 1 : 0.05);
    expect(world.run(120)).toEqual([]);
  });

  it('counts the values in a disk cache towards the size of a move', () => {
    const world = settled(seed, 2, 16 * GIB);
    world.hotPart = () => 0.05;
    world.run(10);
    world.add();
    const sizes = world.run(200).map(({ bins }) => world.sumOf(bins, 'bytes'));
    expect(sizes.length).toBeGreaterThan(3);
    expect(Math.max(...sizes)).toBeLessThan(1.2 * GIB);
  });

  it('evens out skewed bins, and then rests in spite of noise', () => {
    const world = settled(seed, 5, 4 * GIB, ({ random }) => (random.chance(0.1) ? 5 : random.between(20, 100) / 100));
    world.noise = 0.3;
    expect(world.spread('bytes')).toBeLessThan(0.1);
    expect(world.run(400)).toEqual([]);
  });

  it('spreads hot bins, and keeps the memory even', () => {
    const world = settled(seed, 4, GIB);
    world.noise = 0.2;
    const hot = binsOf(world.map, world.random.pick(world.ids)).slice(3, 7);
    for (const bin of hot) (world.loads[bin] as Load).requests = 50_000;
    world.run(150);
    expect(new Set(hot.map((bin) => world.map.claims[bin]?.owner)).size).toBe(4);
    expect(world.spread('bytes')).toBeLessThan(0.1);
    expect(world.run(300)).toEqual([]);
  });

  it('does not pass around one bin that has most requests', () => {
    const world = settled(seed, 4, GIB);
    world.noise = 0.2;
    const bin = world.random.below(SLOT_BINS);
    (world.loads[bin] as Load).requests = 500_000;
    expect(world.run(150).flatMap(({ bins }) => bins)).not.toContain(bin);
    expect(world.spread('bytes')).toBeLessThan(0.15);
    expect(world.run(300)).toEqual([]);
  });

  it('ignores a burst', () => {
    const world = settled(seed, 3, GIB);
    const loads = binsOf(world.map, world.random.pick(world.ids)).map((bin) => world.loads[bin] as Load);
    for (const load of loads) load.requests *= 3;
    const moves = world.run(3);
    for (const load of loads) load.requests /= 3;
    expect([...moves, ...world.run(100)]).toEqual([]);
  });

  it('fills groups in proportion to their memory, and none beyond 90 %', () => {
    const world = settled(seed, 1, 3 * GIB);
    const [first = ''] = world.ids;
    const small = world.add(GIB);
    const large = world.add(63 * GIB);
    world.run(120);
    expect(world.sum(small, 'bytes')).toBeLessThan(0.06 * GIB);
    expect(world.spread('bytes', [first, large])).toBeLessThan(0.1);
    for (const id of [first, large]) world.drain(id);
    world.run(120);
    expect(world.sum(small, 'bytes') / GIB).toBeGreaterThan(0.85);
    expect(world.sum(small, 'bytes') / GIB).toBeLessThanOrEqual(0.9);
  });

  it('empties a drained group first, evenly', () => {
    const world = settled(seed, 4, GIB);
    const drained = world.random.pick(world.ids);
    world.drain(drained);
    world.add();
    const moves = world.run(60, () => binsOf(world.map, drained).length === 0);
    expect(binsOf(world.map, drained)).toEqual([]);
    expect(moves[0]?.from).toBe(drained);
    expect(world.run(60).filter(({ to }) => to === drained)).toEqual([]);
    expect(
      world.spread(
        'bytes',
        world.ids.filter((id) => id !== drained),
      ),
    ).toBeLessThan(0.1);
  });

  it('waits a while for a group that is down, so that no bin moves twice', () => {
    const world = settled(seed, 1, GIB);
    world.add();
    world.silent.add(world.add());
    const moves = world.run(5);
    world.silent.clear();
    const bins = [...moves, ...world.run(100)].flatMap((move) => move.bins);
    expect(new Set(bins).size).toBe(bins.length);
    expect(world.spread('bytes')).toBeLessThan(0.1);

    const others = [...world.ids, world.add()];
    world.silent.add(world.add());
    world.run(100);
    expect(world.spread('bytes', others)).toBeLessThan(0.1);
  });

  it('backs off from a target that fails, and comes back to it', () => {
    const world = settled(seed, 2, GIB);
    world.failing.add(world.add());
    expect(world.run(300).length).toBeLessThan(12);
    world.failing.clear();
    world.run(200);
    expect(world.spread('bytes')).toBeLessThan(0.1);
  });
});
