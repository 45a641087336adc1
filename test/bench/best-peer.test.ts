/** Ratios to the better of Redis and Valkey, and how the two are found. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { comparisonTables, REDIS_COLUMNS } from '../../bench/support/comparison.js';
import { type MetricInfo, Metrics } from '../../bench/support/metrics.js';
import { findPeers, REDIS_AND_VALKEY } from '../../bench/support/peers.js';
import { redisCommand } from '../../bench/support/servers.js';
import { judge, shareOf, timesFaster } from '../../bench/support/targets.js';

describe('a ratio', () => {
  const COLUMNS = [...REDIS_COLUMNS, { name: 'ours', title: 'ringshard', role: 'ours' } as const];

  /** Valkey has the higher median, and Redis the highest round. */
  function measured(...servers: string[]): Metrics {
    const rounds: Record<string, number[]> = { redis: [10, 10, 80], valkey: [20, 20, 20], ours: [40, 40, 40] };
    const metrics = new Metrics();
    for (const unit of ['per second', 'us'] satisfies MetricInfo['unit'][]) {
      for (const server of servers) {
        for (const [round, value] of rounds[server]?.entries() ?? [])
          metrics.add({ id: unit, group: 'all', label: unit, unit }, server, round, value);
      }
    }
    return metrics;
  }

  const ratiosOf = (metrics: Metrics) => comparisonTables(metrics.all(), COLUMNS)[0]?.rows.map((row) => row.at(-2));

  it('divides by the faster peer for a rate, and by the cheaper one for a cost', () => {
    const metrics = measured('redis', 'valkey', 'ours');
    expect(ratiosOf(metrics)).toEqual([
      'ringshard / best peer',
      expect.stringMatching(/^2\.00x/),
      expect.stringMatching(/^4\.00x/),
    ]);
    const targets = [
      { text: 'rate', figure: 'per second', server: 'ours', ...timesFaster(3, 4) },
      { text: 'cost', figure: 'us', server: 'ours', ...shareOf(3, 2) },
    ];
    expect(judge(metrics, targets)).toMatchObject([
      { measured: { median: 2, min: 2, max: 2 }, verdict: 'missed' },
      { measured: { median: 4, min: 0.5, max: 4 }, verdict: 'missed' },
    ]);
  });

  it('names the peer if there is only one', () => {
    const twice = expect.stringMatching(/^2\.00x/);
    expect(ratiosOf(measured('valkey', 'ours'))).toEqual(['ringshard / Valkey', twice, twice]);
  });
});

describe('the peers', () => {
  const REDIS = 'Redis server v=8.8.0 sha=0:0';
  const VALKEY = 'Valkey server v=9.1.0 sha=0:0';
  let folder: string;

  function install(name: string, version: string): string {
    writeFileSync(join(folder, name), `#!/bin/sh\necho '${version}'\n`, { mode: 0o755 });
    return join(folder, name);
  }

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ringshard-peers-'));
    vi.stubEnv('PATH', folder).stubEnv('REDIS_SERVER', undefined).stubEnv('VALKEY_SERVER', undefined);
  });
  afterEach(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });

  it('come from their variables, or else from the PATH', () => {
    install('redis-server', 'Redis server v=7.0.15 sha=0:0');
    install('valkey-server', VALKEY);
    vi.stubEnv('REDIS_SERVER', install('newer', REDIS));
    const { versions, redisPeers } = findPeers(REDIS_AND_VALKEY);
    expect(versions).toEqual({ 'redis-server': '8.8.0', 'valkey-server': '9.1.0' });
    expect(redisPeers.map((peer) => redisCommand(peer).file)).toEqual([join(folder, 'newer'), 'valkey-server']);
  });

  it('can be started from any folder if a variable has a relative path', () => {
    vi.stubEnv('REDIS_SERVER', relative('.', install('newer', REDIS)));
    const { redisPeers } = findPeers(['redis-server']);
    expect(redisPeers.map((peer) => redisCommand(peer).file)).toEqual([join(folder, 'newer')]);
  });

  it('do not count Valkey as Redis, though its package has a redis-server', () => {
    for (const name of REDIS_AND_VALKEY) install(name, VALKEY);
    expect(findPeers(REDIS_AND_VALKEY).versions).toEqual({ 'valkey-server': '9.1.0' });
  });

  it('are refused if a variable names something else', () => {
    vi.stubEnv('VALKEY_SERVER', join(folder, 'none'));
    expect(() => findPeers(REDIS_AND_VALKEY)).toThrow(/^VALKEY_SERVER names .*none, which does not run$/);
    vi.stubEnv('VALKEY_SERVER', install('other', REDIS));
    expect(() => findPeers(REDIS_AND_VALKEY)).toThrow('which is not Valkey: Redis server v=8.8.0');
  });
});
