/** `ringshard load --workload hash` against ringshard. */
import { createServer } from 'ringshard';
import { expect, it, onTestFinished } from 'vitest';
import { runProgram } from '../../support/server-process.js';

it.each([
  { fields: 10, keys: 200, args: '--threads 2 -d 8-40' },
  { fields: 10_000, keys: 2, args: '--fields 10000 -d 8' },
])('preloads and uses hashes of $fields fields', async ({ fields, keys, args }) => {
  const server = await createServer({ shards: 4 });
  onTestFinished(() => server.close());
  const client = server.client();
  await client.set('key:000000000001', 'from another workload');
  const line = `load ${server.url} --workload hash --keys ${keys} -n 200 -c 4 --seed 1 ${args}`;
  const { code, output } = await runProgram(line.split(' '));
  expect(code, output).toBe(0);
  expect(output).toContain(`of ${fields.toLocaleString('en-US')} fields`);
  const info = await client.info('commandstats', 'errorstats');
  expect(info).not.toContain('WRONGTYPE');
  const calls = (name: string) => Number(new RegExp(`cmdstat_${name}:calls=(\\d+)`).exec(info)?.[1]);
  expect(calls('hget') + calls('hset') + calls('hgetall')).toBe(keys + 200);
  const lengths = await Promise.all((await client.keys('hash:*')).map((key) => client.hlen(key)));
  expect(lengths).toEqual(Array(keys).fill(fields));
});
