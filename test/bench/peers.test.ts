/** Smoke test of bench:peers. Checks that the output is complete, not speed. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { MIXES, mixName } from '../../bench/peers/mix.js';
import type { JsonReport } from '../../bench/support/report.js';
import { IS_THOROUGH } from '../support/seed.js';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

const OURS = 'shards-1';
const PROGRAMS: Readonly<Record<string, string>> = {
  redis: 'redis-server',
  valkey: 'valkey-server',
  memcached: 'memcached',
  etcd: 'etcd',
};

interface Ran {
  readonly json: JsonReport;
  /** The servers that were measured. */
  readonly servers: readonly string[];
}

/** Runs a smoke test of the installed servers, and checks that missing ones are reported. */
async function runSmoke(names: readonly string[], args: readonly string[]): Promise<Ran> {
  const { stdout, json } = await runBench('peers', ['--smoke', '--servers', [...names, OURS].join(','), ...args]);
  expect(json.failures).toEqual([]);
  const installed = names.filter((name) => (PROGRAMS[name] as string) in json.machine.peers);
  for (const name of names) {
    if (!installed.includes(name)) expect(stdout).toContain(`${PROGRAMS[name]} is not installed (`);
  }
  expect(stdout).toContain('A smoke run');
  return { json, servers: [...installed, OURS] };
}

describe('bench:peers', () => {
  it('measures mixes, an open loop and memory, and draws a page', { timeout: LIMIT_MS }, async () => {
    const directory = mkdtempSync(join(tmpdir(), 'ringshard-bench-test-'));
    try {
      const html = join(directory, 'page.html');
      const { json, servers } = await runSmoke(
        ['redis', 'valkey', 'memcached'],
        ['--only', 'mix,open,memory', '--html', html],
      );
      checkMetrics(json, ['mix/get-90/1024/p16/per-second', 'mix/get-90/1024/p16/p999', 'open/p999'], servers);
      // So few items may fit in memory that is already resident, so the growth need not be positive.
      for (const name of servers) expect(sampled(json, 'memory/64')[name], name).toBeTypeOf('number');
      const page = readFileSync(html, 'utf8');
      expect(page).toContain('Resident bytes per item');
      expect(page).toContain('id="open"');
      expect(page).not.toContain('NaN');
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  });

  it.runIf(IS_THOROUGH)('measures the slow command, and etcd', { timeout: LIMIT_MS }, async () => {
    const { json, servers } = await runSmoke(['redis', 'etcd'], ['--only', 'slow,etcd']);
    const isEtcd = (name: string) => name === 'etcd';
    checkMetrics(
      json,
      ['slow/p999', 'slow/keys'],
      servers.filter((name) => !isEtcd(name)),
    );
    checkMetrics(json, ['etcd/put/per-second', 'etcd/range/p99'], servers.filter(isEtcd));
  });

  it('has unique mixes that cover every ratio, depth and size', () => {
    const names = MIXES.map(mixName);
    expect(new Set(names).size).toBe(names.length);
    const values = (name: 'gets' | 'valueBytes' | 'pipeline') => [...new Set(MIXES.map((mix) => mix[name]))].sort();
    expect(values('gets')).toEqual([0, 100, 50, 90]);
    expect(values('pipeline')).toEqual([1, 16, 64]);
    expect(values('valueBytes')).toEqual([1024, 16384, 64]);
  });
});

function checkMetrics(json: JsonReport, ids: readonly string[], servers: readonly string[]): void {
  for (const id of ids) {
    const samples = sampled(json, id);
    expect(Object.keys(samples).sort(), id).toEqual([...servers].sort());
    for (const value of Object.values(samples)) expect(value, id).toBeGreaterThan(0);
  }
}
