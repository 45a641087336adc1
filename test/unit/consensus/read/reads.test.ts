import { beforeEach, describe, expect, it } from 'vitest';
import type { ShardCommits } from '../../../../src/consensus/apply/shard-commits.js';
import { Reads } from '../../../../src/consensus/read/reads.js';
import type { FromConsensus } from '../../../../src/rings/messages/consensus.js';

const TIMEOUT_MS = 1000;
const FIRST = 500;

let shard: { position: number; hasBacklog: boolean };
let asked: number[];
let posted: FromConsensus[];
let reads: Reads;

beforeEach(() => {
  shard = { position: 64, hasBacklog: false };
  asked = [];
  posted = [];
  reads = new Reads({
    shards: [shard as ShardCommits],
    ask: (request) => asked.push(request),
    post: (message) => posted.push(message),
    timeoutMs: TIMEOUT_MS,
    retryMs: 250,
    time: () => 0,
    nextRequest: () => FIRST + 2 * asked.length,
  });
});

describe('reads', () => {
  it('that are strict are released by the answer to a strict request only, which is repeated', () => {
    reads.add(1, true);
    reads.ask(0);
    reads.add(2);
    reads.ask(200);
    reads.answer({ request: FIRST + 2, index: 5 });
    reads.settle(9);
    expect(posted).toEqual([]);
    reads.review(250);
    expect(asked).toEqual([FIRST + 1, FIRST + 2, FIRST + 5]);
    reads.noteSafe(FIRST + 5, 777);
    reads.answer({ request: FIRST + 5, index: 9 });
    reads.settle(9);
    expect(posted).toEqual([{ type: 'reads', number: 2, positions: [64], safeMs: 777 }]);
  });

  it('of one round share a request, and are released once the read index is applied', () => {
    reads.add(1);
    reads.add(3);
    reads.ask(0);
    reads.ask(0);
    expect(asked).toEqual([FIRST]);
    reads.settle(100);
    reads.answer({ request: FIRST, index: 7 });
    reads.settle(6);
    expect(posted).toEqual([]);
    reads.settle(7);
    expect(posted).toEqual([{ type: 'reads', number: 3, positions: [64] }]);
    expect(reads.isEmpty).toBe(true);
  });

  it('wait for a backlog, which the ring position would not cover', () => {
    reads.add(1);
    reads.ask(0);
    reads.answer({ request: FIRST, index: 1 });
    shard.hasBacklog = true;
    reads.settle(1);
    expect(posted).toEqual([]);
    shard.hasBacklog = false;
    reads.settle(1);
    expect(posted).toHaveLength(1);
  });

  it('are released by the answer to a later request, but not to an earlier one', () => {
    for (const number of [1, 2, 3]) {
      reads.add(number);
      reads.ask(0);
    }
    reads.answer({ request: FIRST + 2, index: 1 });
    reads.settle(5);
    reads.answer({ request: FIRST, index: 5 });
    reads.settle(5);
    expect(posted).toEqual([{ type: 'reads', number: 2, positions: [64] }]);
  });

  it('are retried under a new request number', () => {
    reads.add(1);
    reads.ask(0);
    reads.answer({ request: FIRST, index: -1 });
    reads.review(100);
    expect(asked).toEqual([FIRST]);
    reads.review(300);
    expect(asked).toEqual([FIRST, FIRST + 2]);
    // The answer from a distant leader comes after the retry.
    reads.answer({ request: FIRST, index: 1 });
    reads.settle(1);
    expect(posted).toEqual([{ type: 'reads', number: 1, positions: [64] }]);
  });

  it('time out', () => {
    reads.add(1);
    reads.ask(0);
    reads.review(TIMEOUT_MS - 1);
    expect(posted).toEqual([]);
    reads.review(TIMEOUT_MS);
    expect(posted).toEqual([{ type: 'reads-refused', number: 1, error: expect.stringMatching(/^CLUSTERDOWN /) }]);
    expect(reads.isEmpty).toBe(true);
  });

  it('can all be refused at once, including those not yet requested', () => {
    reads.refuse('ERR none');
    reads.add(1);
    reads.ask(0);
    reads.add(2);
    reads.refuse('ERR none');
    expect(posted).toEqual([{ type: 'reads-refused', number: 2, error: 'ERR none' }]);
    expect(reads.isEmpty).toBe(true);
  });
});
