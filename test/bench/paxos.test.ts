/** Smoke test of bench:paxos. */
import { expect, it } from 'vitest';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it('bench:paxos measures both databases', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench('paxos', ['--smoke']);
  expect(json.failures).toEqual([]);
  for (const id of ['locks/new/per-second', 'contention/per-second', 'memory/timer', 'outage/leader/shared']) {
    expect(sampled(json, id), id).toEqual({ raft: expect.any(Number), paxos: expect.any(Number) });
  }
});
