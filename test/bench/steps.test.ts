/** Smoke test of bench:steps. */
import { expect, it } from 'vitest';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it.runIf(process.platform === 'linux')(
  'bench:steps times the acceptor and the shards',
  { timeout: LIMIT_MS },
  async () => {
    const { json } = await runBench('steps', ['--smoke', '--shards', '1']);
    expect(json.failures).toEqual([]);
    const above0 = expect.toSatisfy((us: number) => us > 0);
    for (const setup of ['plain', 'tracking', 'restricted', 'log']) {
      expect(sampled(json, `${setup}/1/mset`), setup).toMatchObject({ acceptor: above0, shard: above0 });
    }
    expect(sampled(json, 'log/1/mset')).toMatchObject({ consensus: above0 });
    expect(sampled(json, 'other/1/acl-load')).toMatchObject({ acceptor: above0 });
  },
);
