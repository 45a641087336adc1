import { expect, it } from 'vitest';
import { drainRefusal } from '../../../src/coordinator/partition/plan/drain.js';
import { binsOf, liveGroups, residentsOf } from '../../../src/coordinator/partition/protocol/map.js';
import { Random } from '../../support/random.js';
import { peakBytes, SEEDS, settle, textOf } from './settle.js';
import { MAXMEMORY, World } from './world.js';

function expectSeated(world: World): void {
  const { map, names, replicas } = world;
  const groups = liveGroups(map);
  const all = groups.flatMap(({ nodes }) => nodes);
  const text = textOf(world);
  expect(new Set(all.map(({ name }) => name)), text).toEqual(names);
  const hasBins = ({ id }: { id: string }) => binsOf(map, id).length !== 0;
  for (const { nodes } of groups.filter(hasBins))
    expect(
      nodes.map(({ isVoter }) => isVoter),
      text,
    ).toEqual(Array(replicas).fill(true));
  if (names.size === replicas) return;
  expect(
    groups
      .filter(hasBins)
      .map((group) => residentsOf(group).map(({ name }) => name))
      .sort(),
    text,
  ).toEqual([...names].sort().map((name) => [name]));
  for (const name of names) expect(all.filter((node) => node.name === name).length, text).toBe(replicas);
}

function grown(seed: number, replicas: number, nodes: number, bytes: number): World {
  const world = new World(new Random(seed), replicas, bytes);
  while (world.names.size < nodes) {
    world.join();
    settle(world);
  }
  return world;
}

it.each(SEEDS)('every node ends with a group of its own and equally many seats (SEATS_SEED=%i)', (seed) => {
  const random = new Random(seed);
  const replicas = random.pick([2, 3, 3, 3, 5]);
  const world = grown(seed, replicas, replicas, MAXMEMORY / 2);
  for (let round = 0; round < 8; round++) {
    let mayKill = replicas > 2;
    for (let changes = random.between(1, 3); changes > 0; changes--) {
      const name = random.pick([...world.names]);
      const mayLeave = world.names.size > replicas && drainRefusal(world.view(), name) === undefined;
      if (!mayLeave || (world.names.size < 9 && random.chance(0.5))) world.join();
      else if (mayKill && random.chance(0.4)) {
        world.kill(name);
        mayKill = false;
      } else world.drain(name);
      for (let ticks = random.below(30); ticks > 0; ticks--) world.tick();
    }
    settle(world);
    expectSeated(world);
  }
});

it.each(SEEDS)('a full cache grows within its memory, with few copies (SEATS_SEED=%i)', (seed) => {
  const world = grown(seed, 3, 3, MAXMEMORY);
  for (let nodes = 4; nodes <= 7; nodes++) {
    const before = world.copies;
    world.join();
    expect(peakBytes(world)).toBeLessThanOrEqual(1.1 * MAXMEMORY);
    expectSeated(world);
    expect(world.copies - before).toBeLessThanOrEqual(2);
  }
});

it.each(SEEDS)('the fourth node makes four groups, and no guest is exchanged (SEATS_SEED=%i)', (seed) => {
  expect(grown(seed, 3, 4, MAXMEMORY / 2).invitations).toBe(4 * 2);
});
