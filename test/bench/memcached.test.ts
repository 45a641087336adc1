/** Smoke test of bench:memcached, with memcached if it is installed. */
import { expect, it } from 'vitest';
import { LIMIT_MS, runBench } from './run-bench.js';

it('bench:memcached measures over TCP and UDP', { timeout: LIMIT_MS }, async () => {
  const { stdout, json } = await runBench('memcached', ['--smoke']);
  const names = 'memcached' in json.machine.peers ? ['memcached', 'ringshard'] : ['ringshard'];
  if (names.length === 1) expect(stdout).toContain('memcached is not installed (apt-get install ');
  const rates = json.figures.filter(({ unit }) => unit === 'per second');
  expect(rates).toHaveLength(3);
  for (const { id, samples } of rates) {
    expect(Object.keys(samples).sort(), id).toEqual(names);
    for (const [value] of Object.values(samples)) expect(value, id).toBeGreaterThan(0);
  }
});
