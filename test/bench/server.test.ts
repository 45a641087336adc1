/** Smoke test of bench:server. Checks that the output is complete, not speed. */

import { describe, expect, it } from 'vitest';
import { TARGETS } from '../../bench/server/targets.js';
import type { Verdict } from '../../bench/support/targets.js';
import { isInstalled, REDIS_PEERS, versionOf } from '../support/installed.js';
import { IS_THOROUGH } from '../support/seed.js';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

interface Targets {
  readonly servers: readonly string[];
  readonly targets: readonly Verdict[];
}

const ALONE = ['--smoke', '--servers', 'auto-1', '--no-redis', '--generator', 'own'];

describe('bench:server', () => {
  it('measures throughput, start-up and memory without any peer', { timeout: LIMIT_MS }, async () => {
    const { stdout, json } = await runBench<Targets>('server', [...ALONE, '--only', 'startup,throughput,memory']);
    expect(json.failures).toEqual([]);
    expect(json.servers).toEqual(['auto-1']);
    expect(json.machine).toEqual(expect.objectContaining({ node: process.version, cores: expect.any(Number) }));
    expect(json.parameters).toEqual(expect.objectContaining({ rounds: 1, keys: 5000 }));
    for (const id of ['startup/ready', 'throughput/get-64-p16/per-second/own', 'throughput/set-1024-p16/p999/own']) {
      expect(sampled(json, id)['auto-1'] ?? 0, id).toBeGreaterThan(0);
    }
    expect(json.targets.map(({ text }) => text)).toEqual(TARGETS.map(({ text }) => text));
    expect(json.targets.every(({ verdict }) => verdict === 'not measured')).toBe(true);
    expect(stdout).toContain('Against the targets');
    expect(stdout).toContain('auto, 1 shard');
  });

  it.runIf(IS_THOROUGH)(
    'measures the slow command, many keys, expiry and eviction',
    { timeout: LIMIT_MS },
    async () => {
      const { json } = await runBench<Targets>('server', [...ALONE, '--only', 'slow,many,expiry,eviction']);
      expect(json.failures).toEqual([]);
      for (const id of [
        'slow-command/p999',
        'slow-command/keys',
        'many-keys/mget/2500',
        'many-keys/del/2500',
        'many-keys/others/none',
        'many-keys/others/mset',
        'many-keys/others/control/mget',
        'many-keys/others/to-control/del',
        'expiry/gone',
        'expiry/p999',
        'eviction/set/per-second',
      ]) {
        expect(sampled(json, id)['auto-1'] ?? 0, id).toBeGreaterThan(0);
      }
      expect(sampled(json, 'eviction/hit-rate/hits')['auto-1']).toBeGreaterThan(0);
      expect(sampled(json, 'eviction/hit-rate/hits')['auto-1']).toBeLessThan(100);
      const judged = json.targets.filter(({ verdict }) => verdict !== 'not measured').map(({ figure }) => figure);
      expect(judged).toEqual(['expiry/gone', 'expiry/p999']);
    },
  );

  it('compares with the peers that are installed', { timeout: LIMIT_MS }, async () => {
    const options = ['--smoke', '--servers', 'auto-1', '--only', 'throughput/get-64', '--requests', '2000'];
    const { stdout, json } = await runBench<Targets>('server', options);
    expect(json.failures).toEqual([]);
    expect(json.servers.at(-1)).toBe('auto-1');
    for (const { name, program } of REDIS_PEERS) {
      expect(json.servers.includes(name)).toBe(isInstalled(program));
      expect(stdout).toContain(`${program} ${versionOf(program) ?? 'is not installed'}`);
    }
    const peers = REDIS_PEERS.filter(({ program }) => isInstalled(program));
    if (peers.length > 0)
      expect(stdout).toContain(`auto, 1 shard / ${peers.length > 1 ? 'best peer' : peers[0]?.title}`);
  });
});
