/** The order in which a leader grants the calls of other nodes. */
import { expect, it } from 'vitest';
import { decodeCall, encodeCall } from '../../../../../src/coordinator/partition/locks/lock-protocol.js';
import { LockServer } from '../../../../../src/coordinator/partition/locks/lock-server.js';

it('grants a lock to a holder that has written, and then to the oldest', () => {
  const server = new LockServer<string>({
    ...{ periodMs: () => 250, now: () => 1000, setTimer: () => () => {}, mark: () => {}, isHere: () => true },
    ...{ settle: () => true, confirm: async () => true, permit: () => {}, activityOf: () => 0, close: () => {} },
  });
  server.takePermit('granted');
  const calls = { first: [0, false], young: [10, false], old: [500, false], 'has written': [0, true] } as const;
  for (const [name, [ageMs, hasWritten]] of Object.entries(calls)) {
    const words = encodeCall({ node: name, locks: [1], isShared: false, hasWritten, ageMs, waitMs: 5000 });
    void server.lock(name, decodeCall(words.map((word) => (Buffer.isBuffer(word) ? word : Buffer.from(String(word))))));
  }
  for (const next of ['first', 'has written', 'old', 'young']) {
    expect(Object.keys(calls).filter((name) => server.isHolder(name))).toEqual([next]);
    server.unlock(next);
  }
});
