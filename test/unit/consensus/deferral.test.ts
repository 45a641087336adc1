import { expect, it } from 'vitest';
import { BATCH_BYTES, BATCH_MS, Deferral, ENTRIES_MIN, PATIENCE_MS } from '../../../src/consensus/deferral.js';

/** A leader with one spare follower. `sends` has the times of the messages to that one. */
class Leader {
  readonly raft = { mayDefer: false, hasDeferred: false, lastIndex: 0, commit: 0 };
  readonly deferral = new Deferral(this.raft);
  readonly sends: number[] = [];
  now = 0;
  bytes = 0;

  round(entries: number, isAwaited = false): void {
    const { raft, deferral, now } = this;
    deferral.beginRound(now, this.bytes, isAwaited);
    raft.lastIndex += entries;
    const lacks = entries !== 0 || raft.hasDeferred;
    raft.hasDeferred = lacks && raft.mayDefer;
    if (lacks && !raft.mayDefer) this.sends.push(now);
    deferral.endRound(now);
  }

  /** Returns the number of messages for the last 100 of 202 writes. Each is committed `lag` writes later. */
  write({ everyMs = 1, lag = 0, bytes = 0 } = {}): number {
    for (let i = 0; i < 202; i++, this.now += everyMs) {
      if (i === 102) this.sends.length = 0;
      this.round(1);
      this.raft.commit = Math.max(0, this.raft.lastIndex - lag);
      this.bytes += bytes;
      this.round(0);
    }
    return this.sends.splice(0).length;
  }

  /** Sleeps until the next round is due, and returns how long that was. */
  sleep(): number {
    const ms = this.deferral.untilNext(this.now);
    this.now += ms;
    this.round(0);
    return ms;
  }
}

it.each([
  ['frequent writes', {}, 100 / BATCH_MS],
  ['large writes', { bytes: BATCH_BYTES / 5 + 1 }, 20],
  ['rare writes', { everyMs: (2 * BATCH_MS) / ENTRIES_MIN }, 100],
  ['slow commits', { lag: 2 * PATIENCE_MS }, 100],
])('sends a spare follower the right number of messages for %s', (_, load, messages) => {
  expect(new Leader().write(load)).toBe(messages);
});

it.each([
  ['the writes end', 0, BATCH_MS - 2],
  ['a commit is late', 1, PATIENCE_MS],
])('sends the deferred entries when %s, and then needs no timer', (_, entries, ms) => {
  const leader = new Leader();
  leader.write();
  leader.round(entries);
  expect([leader.sleep(), leader.sends.length]).toEqual([ms, 1]);
  expect(leader.deferral.untilNext(leader.now)).toBe(Number.POSITIVE_INFINITY);
});

it('defers nothing while a client waits for replicas', () => {
  const leader = new Leader();
  leader.write();
  leader.round(0, true);
  leader.round(1);
  expect(leader.sends.length).toBe(2);
});
