/** Smoke test of bench:cluster. */

import { expect, it } from 'vitest';
import { ISOLATION_ROWS } from '../../bench/cluster/options.js';
import { bytesField, message } from '../../bench/cluster/protobuf.js';
import { IS_THOROUGH } from '../support/seed.js';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it.runIf(IS_THOROUGH)('bench:cluster measures writes, reads and a fail-over', { timeout: LIMIT_MS }, async () => {
  const { stdout, json } = await runBench('cluster', ['--smoke', '--no-etcd', '--no-redis']);
  expect(json.failures).toEqual([]);
  for (const id of ['set-p16', 'set-p1', 'get-p16', 'get-p1']) {
    expect(sampled(json, `${id}/per-second`).nodes, id).toBeGreaterThan(0);
  }
  expect(sampled(json, 'set-p16/per-second').follower).toBeGreaterThan(0);
  expect(sampled(json, 'single-p16/per-second').single).toBeGreaterThan(0);
  expect(sampled(json, 'fail-over').nodes).toBeGreaterThan(0);
  expect(stdout).toContain('A smoke run');
});

it.runIf(IS_THOROUGH)('bench:cluster --partitioned measures forwarding and a move', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench('cluster', ['--smoke', '--no-redis', '--partitioned', '--only', 'forwarding,move']);
  expect(json.failures).toEqual([]);
  expect(sampled(json, 'forwarded-p16').groups).toBeGreaterThan(0);
  expect(sampled(json, 'move/time').groups).toBeGreaterThan(0);
});

it.runIf(IS_THOROUGH)('bench:cluster --partitioned measures what isolation costs', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench('cluster', ['--smoke', '--partitioned', '--only', 'isolation', '--baseline', '.']);
  expect(json.failures).toEqual([]);
  for (const row of ISOLATION_ROWS) {
    for (const column of ['groups', 'baseline'])
      expect(sampled(json, `isolation/${row}`)[column], row).toBeGreaterThan(0);
  }
});

it('fields of protocol buffers are written and read', () => {
  const bytes = Buffer.concat([bytesField(1, Buffer.alloc(300, 'k')), Buffer.from([0x20, 0xac, 0x02])]);
  expect(bytes.subarray(0, 3)).toEqual(Buffer.from([0x0a, 0xac, 0x02]));
  expect(message(bytes).get(1)).toEqual(Buffer.alloc(300, 'k'));
  expect(message(bytes).get(4)).toBe(300n);
  expect(() => message(Buffer.from([0x20, 0x80]))).toThrow(/cut short/);
});

it.runIf(IS_THOROUGH)('bench:cluster --storage measures a full cache in memory', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench('cluster', ['--smoke', '--storage', '--cases', 'memory-3']);
  for (const id of ['lookups/p99', 'lookups/anonymous', 'lookups/idle', 'SET-p1/per-second'])
    expect(sampled(json, `memory-3/${id}`).ringshard).toBeGreaterThan(0);
});

it.runIf(IS_THOROUGH)(
  'bench:cluster --replicated measures writes, their floor, and reads at a follower',
  {
    timeout: LIMIT_MS,
  },
  async () => {
    const cases = ['--cases', 'SET-p1,WAIT,GET-c1,far-reads,idle-1'];
    const { json } = await runBench('cluster', ['--smoke', '--replicated', ...cases]);
    const measured = (id: string) =>
      Object.entries(sampled(json, id)).flatMap(([name, value]) => (value ? [name] : []));
    const servers = 'redis-server' in json.machine.peers ? ['redis', 'ringshard'] : ['ringshard'];
    expect(measured('replicated/SET-p1/per-second').sort()).toEqual(['floor', ...servers]);
    for (const name of ['WAIT-p1', 'GET-c1']) expect(measured(`replicated/${name}/per-second`).sort()).toEqual(servers);
    expect(measured('far-reads')).toEqual(['leader', 'follower']);
    expect(sampled(json, 'idle-1').ringshard).toBeGreaterThan(0);
  },
);

it('bench:cluster --leaderless measures both databases', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench('paxos', ['--smoke', '--seconds', '0.05', '--warmup', '0.01']);
  expect(json.failures).toEqual([]);
  for (const id of ['locks/new/per-second', 'contention/per-second', 'memory/timer', 'outage/leader/shared']) {
    expect(sampled(json, id), id).toEqual({ raft: expect.any(Number), paxos: expect.any(Number) });
  }
});
