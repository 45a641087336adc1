/** Nodes that admit large writes at the same time. */
import { expect, it } from 'vitest';
import { MIB } from '../../../src/engine/layout/memory.js';
import { Failure } from '../../../src/message/value.js';
import type { LogLane } from '../../../src/replication/log-lane.js';
import { Admission, type AdmissionOptions } from '../../../src/replication/memory/admission.js';
import { PeerQuestions } from '../../../src/replication/peers/peer-questions.js';
import { Stack } from '../../support/stack.js';

/** The last node's shards hold `usedByLast` bytes each, and it has half as many as the others. */
function threeNodes(usedByLast = 0): Admission[] {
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
  const [server, last] = [4, 2].map((shards) => {
    const { parts } = new Stack({ shards, maxmemory: shards * 4000 * MIB, appendonly: true });
    return parts as unknown as AdmissionOptions['server'];
  }) as [AdmissionOptions['server'], AdmissionOptions['server']];
  // Pages that are allocated but not written take no memory.
  for (const { engine } of usedByLast === 0 ? [] : last.ports) engine.exports.takeRoom(usedByLast);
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
  );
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
