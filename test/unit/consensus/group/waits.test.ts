import { describe, expect, it } from 'vitest';
import { type CallBody, Calls } from '../../../../src/consensus/group/calls.js';
import { Waits } from '../../../../src/consensus/group/waits.js';
import type { ControlValue } from '../../../../src/consensus/peers/control.js';
import { Pending } from '../../../../src/consensus/propose/pending.js';
import type { RaftStatus } from '../../../../src/consensus/raft/status.js';
import { ALONE } from '../../../../src/consensus/transport.js';

/** Follower b, which records its requests to leader a. */
class Follower {
  readonly pending = new Pending();
  readonly sent: ControlValue[] = [];
  readonly calls: Calls;
  readonly waits: Waits;
  readonly found: number[] = [];
  now = 1000;
  applied = 0;
  leader = 'a';

  constructor() {
    const transport = { ...ALONE, control: (_: string, value: ControlValue) => this.sent.push(value) > 0 };
    this.calls = new Calls(transport, 10, () => {});
    this.waits = new Waits({
      id: 'b',
      pending: this.pending,
      calls: this.calls,
      status: () => ({ role: 'follower', leader: this.leader, peers: [] }) as unknown as RaftStatus,
      applied: () => this.applied,
      monotonic: () => this.now,
    });
  }

  wait(replicas: number, timeoutMs: number): void {
    this.waits.add({ replicas, timeoutMs }, (found) => this.found.push(found));
  }

  get questions(): CallBody[] {
    return this.sent.map(({ body }) => body as CallBody);
  }

  /** Answers the latest request as the leader. */
  answer(replicas: number): void {
    this.calls.take('a', { kind: 'answer', number: this.sent.at(-1)?.number, body: { replicas } });
    this.waits.work();
  }
}

describe('WAIT on a follower', () => {
  it('asks about the index at which its earlier proposals are applied', () => {
    const node = new Follower();
    node.pending.add(new Uint8Array(1), 0);
    node.pending.add(new Uint8Array(1), 0);
    node.wait(2, 0);
    node.pending.add(new Uint8Array(1), 0);
    node.pending.take(1);
    node.applied = 7;
    node.waits.work();
    expect(node.questions).toEqual([]);
    node.pending.take(2);
    node.applied = 8;
    node.waits.work();
    expect(node.questions).toEqual([{ what: 'replicas', index: 8, replicas: 2, holdMs: 0 }]);
    node.answer(2);
    expect(node.found).toEqual([2]);
  });

  it('long-polls after the first answer, and returns the known count on timeout', () => {
    const node = new Follower();
    node.applied = 5;
    node.wait(2, 400);
    node.answer(1);
    expect(node.questions.at(-1)).toEqual({ what: 'replicas', index: 5, replicas: 2, holdMs: 400 });
    node.now += 400;
    node.waits.work();
    expect(node.found).toEqual([1]);
  });

  it('retries an unanswered request', () => {
    const node = new Follower();
    node.wait(1, 0);
    node.waits.work();
    expect(node.sent.length).toBe(1);
    node.now += 1000;
    node.calls.review(node.now);
    node.waits.work();
    expect(node.sent.length).toBe(2);
    node.answer(1);
    expect(node.found).toEqual([1]);
  });

  it('ignores invalid answers and answers from other nodes', () => {
    const node = new Follower();
    node.wait(1, 0);
    node.calls.take('c', { kind: 'answer', number: 10, body: { replicas: 1 } });
    node.calls.take('a', { kind: 'answer', number: 9, body: { replicas: 1 } });
    node.answer(-1);
    expect(node.found).toEqual([]);
  });

  it('answers 0 when its own proposals are not applied in time', () => {
    const node = new Follower();
    node.pending.add(new Uint8Array(1), 0);
    node.wait(1, 100);
    node.now += 100;
    node.waits.work();
    expect(node.found).toEqual([0]);
  });
});
