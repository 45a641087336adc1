/** Smoke test of bench:types, and its check of replies. */

import { expect, it } from 'vitest';
import { ourCommand } from '../../bench/support/contestants.js';
import { call } from '../../bench/support/drive.js';
import { withServer } from '../../bench/support/servers.js';
import type { Verdict } from '../../bench/support/targets.js';
import { IS_THOROUGH } from '../support/seed.js';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it.runIf(IS_THOROUGH && process.platform === 'linux')(
  'bench:types has a figure for every target',
  { timeout: LIMIT_MS },
  async () => {
    const { json } = await runBench<{ targets: Verdict[] }>('types', [
      '--smoke',
      '--no-redis',
      '--baseline',
      '.',
      '--floor',
    ]);
    expect(json.failures).toEqual([]);
    expect(json.targets).toHaveLength(78);
    for (const { figure } of json.targets) expect(sampled(json, figure), figure).toHaveProperty('ringshard');
    expect(sampled(json, 'ordered-large/LINDEX-p16/per-second').floor).toBeGreaterThan(0);
    expect(sampled(json, 'shards/COPY-p16/per-second').baseline).toBeGreaterThan(0);
  },
);

it('bench:types runs only the named workloads and those that feed them', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench('types', [
    '--smoke',
    '--no-redis',
    '--only',
    'ordered-small,ranges,save',
    '--workloads',
    'RPOP',
  ]);
  expect(json.failures).toEqual([]);
  expect(json.figures.map(({ id }) => id)).toEqual(
    ['RPUSH', 'RPOP'].flatMap((name) => [`ordered-small/${name}-p16/per-second`, `ordered-small/${name}-p16/cpu`]),
  );
});

it('bench:types rejects a wrong reply of the right type and length', { timeout: LIMIT_MS }, () =>
  withServer(ourCommand(1), async (server) => {
    await call(server, 'SADD set a', ':1\r\n');
    await expect(call(server, 'SADD set a', ':1\r\n')).rejects.toThrow('a wrong reply');
    await expect(call(server, 'SADD set a', /:[1-9]\r\n/)).rejects.toThrow('a wrong reply');
    await expect(call(server, 'SADD set a', { type: ':', to: () => ':1\r\n' })).rejects.toThrow('a wrong reply');
  }),
);
