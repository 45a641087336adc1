import { binsOf, liveGroups } from '../../../src/coordinator/partition/protocol/map.js';
import { isGuest } from '../../../src/rings/messages/guest-address.js';
import { sized } from '../../support/seed.js';
import type { World } from './world.js';

/** `SEATS_SEEDS=1000` for more, `SEATS_SEED=7` for one. */
const { SEATS_SEED, SEATS_SEEDS = sized(8) } = process.env;
export const SEEDS = SEATS_SEED
  ? SEATS_SEED.split(',').map(Number)
  : Array.from({ length: Number(SEATS_SEEDS) }, (_, i) => i + 1);
const TICKS_MAX = 4000;
const CALM_TICKS = 8;

export function textOf({ map, zones }: World): string {
  const nodeText = ({ name, isVoter, peerAddress }: { name: string; isVoter: boolean; peerAddress: string }) =>
    `${name}${zones.get(name)}${isGuest({ peerAddress }) ? "'" : ''}${isVoter ? '' : '+'}`;
  return liveGroups(map)
    .map(({ id, nodes }) => `${nodes.map(nodeText).join(' ')}: ${binsOf(map, id).length}`)
    .join('\n');
}

export function settle(world: World, afterTick = () => {}): void {
  for (let ticks = 0, calm = 0; calm < CALM_TICKS; ticks++) {
    if (ticks === TICKS_MAX) throw new Error(`it does not settle:\n${textOf(world)}`);
    calm = world.tick() ? 0 : calm + 1;
    afterTick();
  }
}

/** Settles, and returns the most bytes that a node has had meanwhile. */
export function peakBytes(world: World): number {
  let most = 0;
  settle(world, () => {
    most = Math.max(most, ...[...world.names].map((name) => world.bytesOf(name)));
  });
  return most;
}
