/** When a node calls itself down, in virtual time. */
import { expect, it } from 'vitest';
import { monotonicMs } from '../../../src/base/system/clocks.js';
import { NEWEST_LEVEL } from '../../../src/config/commands/levels.js';
import { request } from '../../support/resp.js';
import { DOWN_CANARIES } from './canaries.js';
import type { SimulatedNode } from './node.js';
import { inWorld, type World } from './play.js';

const STEP_MS = 5;
const OVERDUE_MS = 3000;

async function pass(world: World, ms: number, check = () => {}): Promise<void> {
  for (let left = ms; left > 0; left -= STEP_MS) {
    await world.step(false, STEP_MS);
    check();
  }
}

async function write(world: World, node: SimulatedNode) {
  const client = node.stack.connect();
  const began = monotonicMs();
  const replies: Buffer[] = [];
  client.send(request('SET', 'k', 'v'));
  await world.until('a reply', () => replies.push(...client.takeReplies()) === 1);
  return { reply: String(replies), ms: monotonicMs() - began };
}

/** First a follower and then the leader still hears the others, but is not heard. */
async function play(world: World): Promise<void> {
  world.isFaulty = false;
  world.level = NEWEST_LEVEL;
  await world.settle();
  for (const role of ['follower', 'leader']) {
    const node = world.nodes.find(({ raft }) => raft?.role === role) as SimulatedNode;
    const others = world.nodes.filter((other) => other !== node);
    world.unheard.add(node.id);
    await pass(world, OVERDUE_MS + 500, () => {
      for (const { driver } of others)
        expect(driver?.parts.health.isDown, 'a node of the majority is down').toBe(false);
    });
    const { reply, ms } = await write(world, node);
    expect(reply, 'no refusal').toMatch(/^-CLUSTERDOWN/);
    expect(ms, 'no refusal at once').toBeLessThan(30);
    world.unheard.clear();
    await pass(world, 1000);
    expect((await write(world, node)).reply, 'still down').toBe('+OK\r\n');
  }
}

it.each([1, 2])('only the node that is cut off fails, at once, and only meanwhile (seed %i)', (seed) =>
  inWorld(seed, play),
);

it.each<[keyof typeof DOWN_CANARIES, string]>([
  ['never-down', 'no refusal'],
  ['down-during-an-election', 'a node of the majority is down'],
  ['down-for-ever', 'still down'],
])('detects the injected bug %s', async (canary, finding) => {
  const heal = DOWN_CANARIES[canary]();
  await expect(inWorld(1, play).finally(heal)).rejects.toThrow(finding);
});
