/** Smoke test of bench:protocols. A failed request or a lost message would end it with an error. */
import { expect, it } from 'vitest';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it('bench:protocols measures each protocol on ringshard and on its peers', { timeout: LIMIT_MS }, async () => {
  const { json } = await runBench('protocols', ['--smoke', '--relay']);
  const redis = ['redis', 'valkey'].filter((name) => `${name}-server` in json.machine.peers);
  const memcached = 'memcached' in json.machine.peers ? ['memcached'] : [];
  const webdis = 'webdis' in json.machine.peers && redis.length !== 0 ? ['webdis'] : [];
  for (const [protocol, count, peers] of [
    ['memcached', 3, [...memcached, 'floor']],
    ['http/keys', 3, [...webdis, 'floor']],
    ['http/upstash', 1, ['bare']],
    ['tls', 1, redis],
    ['pubsub', 5, [...redis, 'relay']],
  ] as const) {
    const rates = json.figures.filter(({ id, unit }) => id.startsWith(protocol) && unit === 'per second');
    expect(rates, protocol).toHaveLength(count);
    for (const { id } of rates) {
      for (const name of ['ringshard', ...peers]) expect(sampled(json, id)[name], `${id}, ${name}`).toBeGreaterThan(0);
    }
  }
});
