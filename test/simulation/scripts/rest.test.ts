/** What an idle group does, in virtual time. */
import { expect, it, vi } from 'vitest';
import { monotonicMs } from '../../../src/base/system/clocks.js';
import { NEWEST_LEVEL } from '../../../src/config/commands/levels.js';
import type { Driver } from '../../../src/consensus/driver.js';
import type { RaftNode } from '../../../src/consensus/raft/node.js';
import type { SimulatedNode } from './node.js';
import { inWorld } from './play.js';

const STEP_MS = 2;
const SECONDS = 4;

it.each([
  { roundTripMs: 0, heartbeats: 5 },
  { roundTripMs: 60, heartbeats: 5 },
  { roundTripMs: 160, heartbeats: 10 },
])(
  'keeps its lease with $heartbeats heartbeats a second at $roundTripMs ms, and fails over',
  ({ roundTripMs, heartbeats }) =>
    inWorld(1, async (world) => {
      world.isFaulty = false;
      world.level = NEWEST_LEVEL;
      await world.settle();
      for (const { id } of world.nodes) world.delays.set(id, roundTripMs / 2);
      for (let ms = 0; ms < 4000; ms += STEP_MS) await world.step(false, STEP_MS);
      const leader = world.nodes.find(({ raft }) => raft?.role === 'leader') as SimulatedNode;
      const followers = world.nodes.filter((node) => node !== leader);
      const steps = vi.spyOn(followers[0].driver as Driver, 'step');
      const stalls = vi.spyOn(followers[0].raft as RaftNode, 'distrustClock');
      for (let ms = 0; ms < 1000 * SECONDS; ms += STEP_MS) {
        await world.step(false, STEP_MS);
        expect(
          leader.log.lane.hasLease() && followers.every(({ log }) => log.lane.reads.acceptsStale({ readsStale: true })),
        ).toBe(true);
      }
      expect(steps.mock.calls.filter(([{ type }]) => type === 'heartbeat').length / SECONDS).toBeCloseTo(heartbeats, 0);
      expect(stalls).not.toHaveBeenCalled();

      const began = monotonicMs();
      world.unheard.add(leader.id);
      await world.until('a campaign', () => followers.some(({ raft }) => raft?.role !== 'follower'));
      expect(monotonicMs() - began).toBeLessThan(1000);
    }),
);
