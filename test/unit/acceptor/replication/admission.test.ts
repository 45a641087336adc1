/** Nodes that admit large writes at the same time. */
import { describe, expect, it, vi } from 'vitest';
import type { LogLane } from '../../../../src/acceptor/replication/log-lane.js';
import { Admission, type AdmissionOptions } from '../../../../src/acceptor/replication/memory/admission.js';
import { PeerQuestions } from '../../../../src/acceptor/replication/peers/peer-questions.js';
import { MIB } from '../../../../src/engine/layout/memory.js';
import type { PeerStatus } from '../../../../src/rings/messages/consensus-status.js';
import { Failure } from '../../../../src/rings/messages/value.js';
import { Stack } from '../../../support/stack.js';

type Server = AdmissionOptions['server'];

function serverOf(shards: number, maxmemory: number, machineBudget: number): Server {
  const server = new Stack({ shards, maxmemory, appendonly: true }).parts as unknown as Server;
  vi.spyOn(server.config, 'machineBudget', 'get').mockReturnValue(machineBudget);
  return server;
}

/** The last node's shards hold `usedByLast` bytes each, and it has half as many as the others. */
function threeNodes(usedByLast = 0): Admission[] {
  const [server, last] = [4, 2].map((shards) => serverOf(shards, shards * 4000 * MIB, 2 ** 36)) as [Server, Server];
  // Pages that are allocated but not written take no memory.
  for (const { engine } of usedByLast === 0 ? [] : last.ports) engine.exports.takeRoom(usedByLast);
  return connect(server, last);
}

function connect(server: Server, last = server): [Admission, Admission, Admission] {
  const all: PeerQuestions[] = Array.from({ length: 3 }, (_, own) => {
    return new PeerQuestions((message) => {
      if (message.type === 'answer-peer') all[Number(message.to)]?.take({ ...message, type: 'peer-answers' });
      if (message.type !== 'ask-peers') return;
      all[own]?.take({ type: 'peers-asked', number: message.number, count: 2 });
      for (const [i, other] of all.entries()) {
        if (i !== own) setImmediate(() => other.take({ ...message, type: 'peer-asks', from: String(own) }));
      }
    });
  });
  const lane = { unanswered: 0, proposals: { hasBacklog: false } } as LogLane;
  const nothing = async (): Promise<void> => {};
  return all.map(
    (peers, i) =>
      new Admission({
        server: i === 2 ? last : server,
        lane,
        peers,
        nodes: () => 3,
        barrier: nothing,
        applied: nothing,
        confirmed: nothing,
        checkMemory: nothing,
      }),
  ) as [Admission, Admission, Admission];
}

const admit = (node: Admission, bytes: number) =>
  node.admitMeasured(function* (growth) {
    growth.bytes = bytes;
    yield;
  });

it('do not together take more than a shard has', async () => {
  const nodes = threeNodes();
  const [first, second] = nodes as [Admission, Admission];
  const outcomes = await Promise.all(nodes.map((node) => admit(node, 2000 * MIB)));
  expect(outcomes.filter((outcome) => !(outcome instanceof Failure)).length).toBeLessThan(2);
  for (const [i, outcome] of outcomes.entries()) if (typeof outcome === 'number') nodes[i]?.release(outcome);
  expect(await admit(first, 2000 * MIB)).toBe(2000 * MIB);
  expect(await admit(second, 2000 * MIB)).toBeInstanceOf(Failure);
  first.release(2000 * MIB);
  expect(await Promise.all(nodes.map((node) => admit(node, 900 * MIB)))).toEqual(nodes.map(() => 900 * MIB));
});

it('count on the member with the least room', async () => {
  const [first] = threeNodes(2000 * MIB) as [Admission];
  expect(await admit(first, 2000 * MIB)).toBeInstanceOf(Failure);
  expect(first.room).toBeLessThan(2000 * MIB);
  expect(await admit(first, 1000 * MIB)).toBe(1000 * MIB);
});

it('keep no more data than the member with the fewest shards can hold', async () => {
  const [first] = threeNodes(1000 * MIB) as [Admission];
  expect(first.budget).toBe(4 * 3024 * MIB);
  first.review(2000 * MIB, false);
  await expect.poll(() => Math.round(first.budget / MIB)).toBe(2 * 3024);
});

describe('on small machines', () => {
  const small = () => serverOf(1, 200 * MIB, 320 * MIB);
  const large = () => serverOf(1, 2000 * MIB, 8000 * MIB);
  const delivered = () => new Promise(setImmediate);
  const meet = (node: Admission) => {
    node.noteMembers({ id: '0', peers: ['0', '1', '2'].map((id) => ({ id, isConnected: true }) as PeerStatus) });
    return delivered();
  };

  it('do not together take more than one has', async () => {
    const nodes = connect(small());
    for (const node of nodes) node.review(0, false);
    const outcomes = await Promise.all(nodes.map((node) => admit(node, 180 * MIB)));
    expect(outcomes.filter((outcome) => !(outcome instanceof Failure)).length).toBeLessThan(2);
    for (const [i, outcome] of outcomes.entries()) if (typeof outcome === 'number') nodes[i]?.release(outcome);
    expect(await Promise.all(nodes.map((node) => admit(node, 60 * MIB)))).toEqual(nodes.map(() => 60 * MIB));
  });

  it('leave the framer only a share', () => {
    const server = small();
    const { engine } = server.acceptor;
    const limitGrowth = vi.fn();
    Object.assign(engine, { exports: { ...engine.exports, limitGrowth } });
    connect(server)[0].review(0, false);
    expect(3 * limitGrowth.mock.calls[0]?.[2]).toBeLessThan(320 * MIB);
  });

  it("keep another node's write free, also from scripts, until it is answered or its claim lapses", async () => {
    let now = 0;
    const [first, second] = connect({ ...small(), elapsed: () => now });
    const room = second.memoryRoom;
    for (const end of [() => first.release(180 * MIB), () => (now += 60_000)]) {
      expect(await admit(first, 180 * MIB)).toBe(180 * MIB);
      expect(second.memoryRoom).toBe(room - 180 * MIB);
      end();
      await delivered();
      expect(second.memoryRoom).toBe(room);
    }
  });

  it('count on the smallest from when it connects until it halts', async () => {
    const last = small();
    const [first] = connect(large(), last);
    await meet(first);
    expect(first.budget).toBe(300 * MIB);
    expect(await admit(first, 512 * MIB)).toBeInstanceOf(Failure);
    last.gate.set({ isTooSmall: true });
    expect(await admit(first, 512 * MIB)).toBe(512 * MIB);
    expect(first.budget).toBe(2000 * MIB);
  });

  it('evict nothing for a member that joins with far too little memory', async () => {
    const [first] = connect(large(), small());
    first.review(1000 * MIB, false);
    await meet(first);
    expect(first.budget).toBe(2000 * MIB);
  });
});
