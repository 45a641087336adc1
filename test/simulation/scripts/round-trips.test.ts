/** How many round trips between the nodes a pipeline costs. The nodes' own work takes almost none of the virtual time. */
import { expect, it } from 'vitest';
import { monotonicMs } from '../../../src/base/system/clocks.js';
import { NEWEST_LEVEL } from '../../../src/config/commands/levels.js';
import { request } from '../../support/resp.js';
import { FAIRNESS_CANARIES } from './canaries.js';
import type { SimulatedNode } from './node.js';
import { inWorld, type World } from './play.js';

const ROUND_TRIP_MS = 60;
const STEP_MS = 0.06;
const TIMEOUT_MS = 300_000;
const INCR = "return(redis.call('INCR',KEYS[1]))";

/** `#` stands for the request's position. */
const KINDS = {
  set: ['SET s# v'],
  get: ['GET s#'],
  script: [`EVAL ${INCR} 1 n`],
  readingScript: ["EVAL_RO return(redis.call('GET',KEYS[1])) 1 n"],
  transaction: ['MULTI', 'INCR n', 'EXPIRE n 60', 'EXEC'],
  readingTransaction: ['MULTI', 'GET n', 'EXEC'],
  mixedTransaction: ['MULTI', `EVAL ${INCR} 1 n`, 'PUBLISH unheard m', 'EXEC'],
  publish: ['PUBLISH unheard m'],
  overShards: ['MSETNX a# 1 b# 1 c# 1 d# 1', 'SINTER e# f# g# h#'],
  large: [`SET large ${'x'.repeat(17_000)}`],
  longReply: ["EVAL return(redis.call('INCR','n')..('x'):rep(1e5)) 0"],
  longWrite: ["EVAL redis.call('SET','long',('x'):rep(7e4)) 0"],
  push: ['RPUSH queue e#'],
};
type Kind = keyof typeof KINDS;

async function start(world: World): Promise<SimulatedNode[]> {
  world.isFaulty = false;
  world.level = NEWEST_LEVEL;
  await world.settle();
  for (const node of world.nodes) await send(world, node, ['script', 'readingScript'], 2);
  for (const { id } of world.nodes) world.delays.set(id, ROUND_TRIP_MS / 2);
  return world.nodes.toSorted((a, b) => Number(b.raft?.role === 'leader') - Number(a.raft?.role === 'leader'));
}

async function send(world: World, node: SimulatedNode, kinds: readonly Kind[], count = 100) {
  const lines = Array.from({ length: count }, (_, i) =>
    KINDS[kinds[i % kinds.length] as Kind].map((line) => line.replaceAll('#', `${i}`)),
  ).flat();
  const client = node.stack.connect();
  const replies: string[] = [];
  const began = monotonicMs();
  client.send(Buffer.concat(lines.map((line) => request(...line.split(' ')))));
  while (replies.push(...client.takeReplies().map(String)) < lines.length && monotonicMs() - began < 10 * ROUND_TRIP_MS)
    await world.step(false, STEP_MS);
  expect(replies.filter((reply) => reply.startsWith('-'))).toEqual([]);
  return { replies, trips: Math.floor((monotonicMs() - began) / ROUND_TRIP_MS) };
}

it.each<[Kind[], number, number, number?]>([
  [['script'], 1, 2],
  [['set', 'script', 'get', 'transaction', 'publish'], 1, 2],
  [['script', 'readingScript', 'readingTransaction', 'mixedTransaction', 'overShards'], 1, 2],
  [['large', 'script'], 1, 2, 12],
  [['set', 'longReply'], 1, 2, 16],
  [['get', 'script'], 1, 3],
  [['get', 'publish', 'readingScript', 'readingTransaction'], 0, 1],
])('%j takes %i at the leader, and %i at a follower', { timeout: TIMEOUT_MS }, (kinds, near, far, count) =>
  inWorld(1, async (world) => {
    const trips: number[] = [];
    for (const node of await start(world)) trips.push((await send(world, node, kinds, count)).trips);
    expect(trips).toEqual([near, far, far]);
  }),
);

it('serves a waiter between any two pushes of a pipeline, in their commit', { timeout: TIMEOUT_MS }, () =>
  inWorld(1, async (world) => {
    for (const [i, node] of (await start(world)).entries()) {
      const waiters = Array.from({ length: 20 }, () => node.stack.connect());
      for (const waiter of waiters) waiter.send(request('BRPOP', 'queue', 0));
      await world.until('all wait', () => node.stack.parts.blocking.keys.total === 1);
      for (let step = 0; step < 100; step++) await world.step(false);
      const { trips, replies } = await send(world, node, ['push', 'set'], 40);
      expect(trips).toBe(i === 0 ? 1 : 2);
      expect(new Set(replies)).toEqual(new Set([':1\r\n', '+OK\r\n']));
      for (const [at, waiter] of waiters.entries()) expect(`${waiter.takeReplies()}`).toContain(`\ne${2 * at}\r`);
    }
  }),
);

async function passLongPipeline(world: World): Promise<void> {
  const [leader, busy] = (await start(world)) as [SimulatedNode, SimulatedNode];
  await send(world, busy, ['longWrite'], 1);
  busy.stack.connect().send(Buffer.concat(Array(100).fill(request(...KINDS.longWrite.join().split(' ')))));
  expect((await send(world, busy, ['set'], 1)).trips, 'at the same node').toBeLessThanOrEqual(7);
  for (let i = 0; i < 4; i++)
    expect((await send(world, leader, ['set'], 1)).trips, 'at another node').toBeLessThanOrEqual(2);
}

it("lets other clients' writes pass a pipeline of scripts that takes many commits", { timeout: TIMEOUT_MS }, () =>
  inWorld(1, passLongPipeline),
);

it.each<[keyof typeof FAIRNESS_CANARIES, string]>([
  ['scripts-weigh-nothing', 'at the same node'],
  ['nodes-take-no-turns', 'at another node'],
])('detects the injected bug %s', { timeout: TIMEOUT_MS }, async (canary, finding) => {
  const heal = FAIRNESS_CANARIES[canary]();
  await expect(inWorld(1, passLongPipeline).finally(heal)).rejects.toThrow(finding);
});

it('keeps the turn of a waiter when a push fails', { timeout: TIMEOUT_MS }, () =>
  inWorld(1, async (world) => {
    const [leader] = (await start(world)) as [SimulatedNode];
    const [waiter, client] = [leader.stack.connect(), leader.stack.connect()];
    waiter.send(request('BZPOPMIN', 'z', 0));
    for (let step = 0; step < 100; step++) await world.step(false);
    client.send(Buffer.concat([request('ZADD', 'z', 'x', 'a'), request('ZADD', 'z', 1, 'b'), request('ZPOPMIN', 'z')]));
    const replies: Buffer[] = [];
    await world.until('the replies', () => replies.push(...client.takeReplies()) === 3);
    expect(String(replies[2])).toBe('*0\r\n');
    expect(String(waiter.takeReplies())).toContain('\nb\r');
  }),
);

it("lets no write wait for a far follower's scripts", { timeout: TIMEOUT_MS }, () =>
  inWorld(1, async (world) => {
    const [leader, , far] = (await start(world)) as [SimulatedNode, SimulatedNode, SimulatedNode];
    world.delays.clear();
    world.delays.set(far.id, 2 * ROUND_TRIP_MS);
    const client = far.stack.connect();
    for (let answered = 0; answered < 20; answered += client.takeReplies().length) {
      client.send(request('EVAL', INCR, 1, 'n'));
      expect((await send(world, leader, ['set', 'script'], 2)).trips).toBe(0);
      for (let step = 0; step < 5; step++) await world.step(false);
    }
  }),
);
