/** Smoke test of bench:stalls. */
import { expect, it } from 'vitest';
import { SETUPS, WORK } from '../../bench/stalls/options.js';
import { IS_THOROUGH } from '../support/seed.js';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

const ALONE = ['--smoke', '--shards', '1', '--no-redis'];

it('bench:stalls sees GETs wait for a script on their shard', { timeout: LIMIT_MS }, async () => {
  const work = IS_THOROUGH ? WORK : ['script', 'expiry'];
  const { json } = await runBench('stalls', [...ALONE, '--seconds', '0.3', '--only', work.join()]);
  for (const name of work) expect(sampled(json, `waits/${name}/p999`), name).toHaveProperty(['1 shard']);
  expect(sampled(json, 'waits/script/max')['1 shard']).toBeGreaterThan(30);
});

it.runIf(process.platform === 'linux')(
  'bench:stalls times the steps of each thread',
  { timeout: LIMIT_MS },
  async () => {
    const setups = IS_THOROUGH ? SETUPS : ['log', 'other'];
    const { json } = await runBench('steps', [...ALONE, '--only', setups.join()]);
    const above0 = expect.toSatisfy((us: number) => us > 0);
    for (const setup of setups.filter((name) => name !== 'other')) {
      expect(sampled(json, `${setup}/1/mset`), setup).toMatchObject({ acceptor: above0, shard: above0 });
    }
    expect(sampled(json, 'log/1/mset')).toMatchObject({ consensus: above0 });
    expect(sampled(json, 'other/1/acl-load')).toMatchObject({ acceptor: above0 });
  },
);
