/** Reads at a follower with a read lease: what they cost, and that they miss no kind of write. In virtual time. */
import { expect, it } from 'vitest';
import { monotonicMs } from '../../../src/base/system/clocks.js';
import { NEWEST_LEVEL } from '../../../src/config/commands/levels.js';
import { CONN_AUTHENTICATED, CONN_MEMCACHED } from '../../../src/engine/layout/connection.js';
import { KEY_KINDS } from '../../support/key-kinds.js';
import { request } from '../../support/resp.js';
import type { TestClient } from '../../support/test-client.js';
import { LEASE_CANARIES } from './canaries.js';
import type { SimulatedNode } from './node.js';
import { inWorld, type World } from './play.js';

const ROUND_TRIP_MS = 20;
const ELECTION_MS = 500;
const STEP_MS = 0.5;
const MSET = 'MSET a 1 b 2 c 3 d 4';
const MGET = 'MGET a b c d';

const encode = (...lines: string[]) => Buffer.concat(lines.map((line) => request(...line.split(' '))));
const holds = (node: SimulatedNode) => node.driver?.parts.readLease.isHeld;

class Group {
  readonly world: World;
  readonly leader: SimulatedNode;
  readonly holder: SimulatedNode;
  readonly other: SimulatedNode;
  readonly #clients = new Map<SimulatedNode, TestClient>();

  constructor(world: World) {
    this.world = world;
    const leads = ({ raft }: SimulatedNode) => Number(raft?.role === 'leader');
    [this.leader, this.holder, this.other] = world.nodes.toSorted((a, b) => leads(b) - leads(a));
    for (const node of world.nodes) {
      this.#clients.set(node, node.stack.connect());
    }
  }

  async call(node: SimulatedNode, ...lines: string[]) {
    const client = this.#clients.get(node) as TestClient;
    const replies: string[] = [];
    const began = monotonicMs();
    client.send(encode(...lines));
    while (replies.push(...client.takeReplies().map(String)) < lines.length) await this.world.step(false, STEP_MS);
    return { replies, ms: monotonicMs() - began };
  }

  async pass(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 2) await this.world.step(false, 2);
  }

  async readFor(ms: number): Promise<void> {
    for (const end = monotonicMs() + ms; monotonicMs() < end; await this.pass(10))
      await this.call(this.holder, 'GET unwritten');
  }
}

function withHolder(seed: number, play: (group: Group) => Promise<void>): Promise<void> {
  return inWorld(seed, async (world) => {
    world.isFaulty = false;
    world.level = NEWEST_LEVEL;
    for (const { id } of world.nodes) world.delays.set(id, ROUND_TRIP_MS / 2);
    await world.settle();
    const group = new Group(world);
    await group.readFor(1200);
    expect([holds(group.holder), holds(group.other)]).toEqual([true, false]);
    await play(group);
  });
}

/** Writes, reads that they change, and whether reads of other keys go on meanwhile. */
const CASES: (readonly [string[], string[], boolean?])[] = [
  [['SET a 0'], ['GET a'], true],
  [[MSET], ['GET d'], true],
  [['DEL a d'], [MGET], true],
  [['RENAME b a'], ['GET a'], true],
  [['COPY c d'], ['EXISTS d'], true],
  [['MULTI', 'INCR a', 'INCR b', 'EXEC'], ['GET b'], true],
  [["EVAL redis.call('INCR','a');redis.call('INCR','c') 0"], ['GET c'], true],
  [['APPEND c x'], ['OBJECT ENCODING c'], true],
  [['INCR a'], ["EVAL return(redis.call('GET','a')) 0"]],
  [['INCR a'], ['MULTI', 'GET a', 'GET b', 'EXEC']],
  [['SADD {s}1 x', 'SADD t y'], ['SUNION t u v']],
  [['SET {s}x found'], ['SORT_RO {s}1 BY nosort GET {s}*']],
  [['SET new 1'], ['DBSIZE']],
  [[`SET ${'k'.repeat(20_000)} 1`], [`GET ${'k'.repeat(20_000)}`], true],
  [['CACHE.SET page v TAGS t'], ['GET page'], true],
  [['CACHE.INVALIDATE t'], ['GET page']],
  [['SWAPDB 0 1'], [MGET]],
  ...KEY_KINDS.filter(({ writes }) => writes.join().length < 500).map(({ name, writes, reads }) => {
    const named = (lines: readonly string[]) => lines.map((line) => line.replaceAll('@', name));
    return [named(writes), named(Object.keys(reads))] as const;
  }),
  [[MSET], [MGET], true],
  [['FLUSHALL'], ['GET a']],
];

async function readAfterWrites(group: Group): Promise<void> {
  const { leader, holder } = group;
  for (const [writes, reads, sparesOthers] of CASES) {
    const name = writes.join().slice(0, 80);
    await group.call(leader, ...writes);
    expect(holds(holder)).toBe(true);
    if (sparesOthers) expect((await group.call(holder, 'GET unwritten')).ms, name).toBeLessThan(ROUND_TRIP_MS);
    const { replies } = await group.call(holder, ...reads);
    expect(replies, `stale after ${name}`).toEqual((await group.call(leader, ...reads)).replies);
  }
  const memcached = leader.stack.connect(CONN_AUTHENTICATED | CONN_MEMCACHED);
  memcached.send(Buffer.from('ms bWM= 1 b\r\nx\r\n'));
  while ((await group.call(leader, 'EXISTS mc')).replies[0] !== ':1\r\n');
  expect((await group.call(holder, 'GET mc')).replies).toEqual(['$1\r\nx\r\n']);
}

async function readAfterExpiry(group: Group): Promise<void> {
  const { leader, holder } = group;
  await group.call(leader, 'SET lasting 1 EX 100');
  for (const [write, read] of [
    ['SET a 1 PX 300', 'EXISTS b a'],
    ['HSETEX h PX 300 FIELDS 1 f v', 'HEXISTS h f'],
    ['SET a 1 PX 300', "EVAL return(redis.call('EXISTS','a')) 0"],
  ]) {
    await group.call(leader, write);
    await group.readFor(200);
    while ((await group.call(leader, read)).replies[0] !== ':0\r\n') await group.world.step(false, STEP_MS);
    expect((await group.call(holder, 'GET lasting')).ms).toBeLessThan(ROUND_TRIP_MS);
    expect((await group.call(holder, read)).replies, `stale after expiry: ${read}`).toEqual([':0\r\n']);
  }
}

it.each([1, 5, 9])('sees each write and expiry that the leader has shown, and waits for no other (seed %i)', (seed) =>
  withHolder(seed, (group) => readAfterWrites(group).then(() => readAfterExpiry(group))),
);

async function readInOrder(group: Group): Promise<void> {
  const { leader, holder, world } = group;
  const reader = holder.stack.connect();
  await group.call(leader, 'SET {k}hot x');
  // The request for a read index is lost, so the first two reads wait until after the next write.
  world.unheard.add(holder.id);
  reader.send(encode('GET {k}hot', 'EXISTS {k}cold'));
  await group.pass(ROUND_TRIP_MS);
  world.unheard.clear();
  reader.send(encode('EXISTS {k}cold'));
  expect((await group.call(holder, 'EXISTS {k}cold')).ms).toBeLessThan(ROUND_TRIP_MS);
  await group.call(holder, 'SET {k}cold x');
  await group.pass(ELECTION_MS);
  expect(reader.takeReplies().map(String).slice(1), 'out of order').toEqual([':1\r\n', ':1\r\n']);
}

it('keeps the order of a connection whose reads partly wait', () => withHolder(1, readInOrder));

it.each<[keyof typeof LEASE_CANARIES, (group: Group) => Promise<void>, string]>([
  ['only-first-key-pending', readAfterWrites, 'stale after MSET'],
  ['unknown-keys-ignored', readAfterWrites, 'stale after CACHE.INVALIDATE'],
  ['clocks-taken-for-equal', readAfterExpiry, 'stale after expiry'],
  ['parked-reads-overtaken', readInOrder, 'out of order'],
])('detects the injected bug %s', async (canary, play, finding) => {
  const heal = LEASE_CANARIES[canary]();
  await expect(withHolder(1, play).finally(heal)).rejects.toThrow(finding);
});

it('lets writes wait once for a silent holder, which does not get its lease back at once', () =>
  withHolder(1, async (group) => {
    const { leader, holder, world } = group;
    world.unheard.add(holder.id);
    const { ms } = await group.call(leader, 'SET a 1');
    expect(ms).toBeGreaterThan(2 * ROUND_TRIP_MS);
    expect(ms).toBeLessThan(ELECTION_MS);
    expect((await group.call(leader, 'SET a 2')).ms).toBeLessThan(2 * ROUND_TRIP_MS);
    world.unheard.clear();
    await group.readFor(3000);
    expect(holds(holder)).toBe(false);
    await group.readFor(3000);
    expect(holds(holder)).toBe(true);
  }));

it('takes the lease from a follower that is farther than the quorum', () =>
  withHolder(1, async (group) => {
    group.world.delays.set(group.holder.id, 1.5 * ROUND_TRIP_MS);
    await group.readFor(1500);
    expect(holds(group.holder)).toBe(false);
    expect((await group.call(group.leader, 'SET a 1')).ms).toBeLessThan(2 * ROUND_TRIP_MS);
  }));

it.each(['is not read', 'shuts down'])('gives the lease back when its node %s', (why) =>
  withHolder(1, async (group) => {
    if (why === 'shuts down') group.holder.driver?.parts.readLease.stop();
    group.holder.wake();
    await group.pass(why === 'shuts down' ? 2 * ROUND_TRIP_MS : 2200);
    group.world.unheard.add(group.holder.id);
    expect((await group.call(group.leader, 'SET a 1')).ms).toBeLessThan(2 * ROUND_TRIP_MS);
  }),
);

it('delays a transfer by one round trip', () =>
  withHolder(1, async ({ leader, other, world }) => {
    const began = monotonicMs();
    leader.raft?.transferLeadership(other.id);
    leader.wake();
    while (other.raft?.role !== 'leader') await world.step(false, STEP_MS);
    expect(monotonicMs() - began).toBeLessThan(3.5 * ROUND_TRIP_MS);
  }));
