/** No zone has a group's majority. */
import { expect, it } from 'vitest';
import { drainRefusal } from '../../../src/coordinator/partition/plan/drain.js';
import { binsOf, liveGroups } from '../../../src/coordinator/partition/protocol/map.js';
import { Random } from '../../support/random.js';
import { IS_THOROUGH } from '../../support/seed.js';
import { peakBytes, SEEDS, settle, textOf } from './settle.js';
import { MAXMEMORY, World } from './world.js';

const FEWER_SEEDS = SEEDS.slice(0, Math.ceil(SEEDS.length / 3));

/** The groups that the loss of one zone would stop. */
function atRisk({ map, zones }: World): string[] {
  return liveGroups(map).flatMap(({ id, nodes }) => {
    const voters = nodes.filter(({ isVoter }) => isVoter).map(({ name }) => zones.get(name));
    const isStopped = (zone: string | undefined) => 2 * voters.filter((one) => one !== zone).length <= voters.length;
    return binsOf(map, id).length !== 0 && voters.some(isStopped) ? id : [];
  });
}

function seatsOf({ map }: World, name: string): number {
  return liveGroups(map).filter(({ nodes }) => nodes.some((node) => node.name === name)).length;
}

function expectSpread(world: World): void {
  const text = textOf(world);
  expect(atRisk(world), text).toEqual([]);
  for (const { id, nodes } of liveGroups(world.map))
    if (binsOf(world.map, id).length !== 0) expect(nodes.length, text).toBe(world.replicas);
  // With more zones than copies, evening out the last seat can take a chain of exchanges.
  const most = world.view().seats + Number(new Set([...world.names].map((name) => world.zones.get(name))).size > 3);
  for (const name of world.names) expect(seatsOf(world, name), text).toBeLessThanOrEqual(most);
}

/** A node for each letter, which is its zone. */
function started(random: Random, zones: string, replicas = 3, bytes = MAXMEMORY / 4): World {
  const world = new World(random, replicas, bytes, zones[0]?.trim());
  for (const zone of zones.slice(1)) {
    world.join(zone.trim());
    if (random.chance(0.5)) settle(world);
  }
  settle(world);
  return world;
}

it.each(FEWER_SEEDS)('nodes come and go in any zones (SEATS_SEED=%i)', (seed) => {
  const random = new Random(seed);
  const [replicas, first, more] = random.pick([
    [3, 'ABC', 'ABC'],
    [3, 'AABC', 'ABC'],
    [3, 'AAABBC', 'ABCD'],
    [5, 'AABBC', 'ABC'],
  ] as const);
  const world = started(random, first, replicas);
  for (let round = 0; round < 8; round++) {
    expectSpread(world);
    const name = random.pick([...world.names]);
    const mayLeave = drainRefusal(world.view(), name) === undefined;
    if (!mayLeave || (world.names.size < 10 && random.chance(0.5))) world.join(random.pick([...more]));
    else if (random.chance(0.4)) world.kill(name);
    else world.drain(name);
    settle(world);
  }
});

it.each(FEWER_SEEDS)('a full cluster repairs itself when its nodes get zones (SEATS_SEED=%i)', (seed) => {
  const random = new Random(seed);
  const world = started(random, ' '.repeat(random.pick([6, 9])), 3, MAXMEMORY);
  for (const [i, name] of [...world.names].entries()) world.setZone(name, 'ABC'[i % 3] as string);
  expect(peakBytes(world)).toBeLessThanOrEqual(1.1 * MAXMEMORY);
  expectSpread(world);
});

it.each(FEWER_SEEDS)('growth keeps every group of three spread (SEATS_SEED=%i)', (seed) => {
  const random = new Random(seed);
  const world = started(random, 'ABCABC');
  for (const zone of 'ABCCA') {
    world.join(zone);
    // While a guest replaces another of its zone, the group has four voters.
    const isExchanging = (id: string) => liveGroups(world.map).some((one) => one.id === id && one.nodes.length > 3);
    settle(world, () =>
      expect(
        atRisk(world).filter((id) => !isExchanging(id)),
        textOf(world),
      ).toEqual([]),
    );
  }
  expectSpread(world);
});

it.each(FEWER_SEEDS)('a silent zone is waited for, and nothing is copied (SEATS_SEED=%i)', (seed) => {
  const world = started(new Random(seed), 'ABCABCA');
  const { copies } = world;
  const lost = [...world.names].filter((name) => world.zones.get(name) === 'B');
  for (const name of lost) world.kill(name);
  settle(world);
  for (const name of lost) world.revive(name);
  settle(world);
  expect(world.copies, textOf(world)).toBe(copies);
  expectSpread(world);
});

it("refuses to drain a zone's last node, unless it is forced to", () => {
  const world = started(new Random(1), 'ABCA');
  expect(drainRefusal(world.view(), 'n2')).toMatch(/too few zones/);
  expect(drainRefusal(world.view(), 'n2', 'FORCE')).toBeUndefined();
  world.drain('n2');
  settle(world);
  expect(seatsOf(world, 'n2'), textOf(world)).toBe(0);
});

it('spreads many nodes that start at once, though they hear of each other late', () => {
  const world = started(new Random(1), 'ABCABC');
  for (const zone of 'ABC'.repeat(4)) world.join(zone);
  settle(world, () => expect(seatsOf(world, 'n1'), textOf(world)).toBeLessThanOrEqual(5));
  expectSpread(world);
});

it.runIf(IS_THOROUGH)('spreads a hundred nodes', { timeout: 600_000 }, () => {
  const world = started(new Random(1), 'ABCABC');
  for (let i = 0; world.names.size < 100; i++) world.join('ABC'[i % 3]);
  settle(world);
  expectSpread(world);
});
