/** Smoke test of bench:requests. */

import { expect, it } from 'vitest';
import { PAGE_ROWS } from '../../bench/figures/pages.js';
import { CASES } from '../../bench/figures/rows.js';
import { isInstalled, REDIS_PEERS, versionOf } from '../support/installed.js';
import { IS_THOROUGH } from '../support/seed.js';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it.runIf(IS_THOROUGH)('bench:requests measures every row of one node', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench('requests', ['--smoke']);
  const ids = CASES.filter((name) => !name.startsWith('cluster/')).flatMap((name) => [
    `${name}/per-second`,
    `${name}/cpu`,
  ]);
  for (const id of [
    ...ids,
    'memory/plain/0x',
    'memory/log/4x',
    'memory/log/4x/anonymous',
    'scripts/everysec-BullMQ/per-second',
    'start/eval',
  ])
    expect(sampled(json, id).ringshard, id).toBeGreaterThan(0);
  for (const { id } of PAGE_ROWS)
    for (const server of ['ringshard', 'floor']) expect(sampled(json, id)[server], id).toBeGreaterThan(0);
  for (const name of ['GET-c1', 'GET-16k', 'SET-256k'])
    expect(sampled(json, `plain/${name}/per-second`).floor, name).toBeGreaterThan(0);
});

it('bench:requests measures only the rows asked for, on the peers that are installed', {
  timeout: LIMIT_MS,
}, async () => {
  const { stdout, json } = await runBench('server', ['--smoke', '--rows', 'plain/SET-p1,cjson']);
  expect(json.figures.map(({ id }) => id)).toEqual([
    'plain/SET-p1/per-second',
    'plain/SET-p1/cpu',
    'scripts/cjson/per-second',
    'scripts/cjson/cpu',
  ]);
  for (const { name, program } of REDIS_PEERS) {
    expect(name in sampled(json, 'plain/SET-p1/cpu')).toBe(isInstalled(program));
    expect(stdout).toContain(`${program} ${versionOf(program) ?? 'is not installed'}`);
  }
});
