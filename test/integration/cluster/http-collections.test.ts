/** HTTP writes to collections through different nodes. */
import { expect, it } from 'vitest';
import { useCluster } from '../../support/cluster/use-cluster.js';

const { cluster } = useCluster(3, { 'cluster-write-timeout': 60_000 });

it('an ETag from one node is valid on the others, for one write', async () => {
  const urls = cluster().nodes.map(({ ports }) => `http://127.0.0.1:${ports.http}/v1/keys/h`);
  const create = async () => (await fetch(`${urls[0]}?type=hash`, { method: 'PUT', body: '{"a":1}' })).ok;
  // A new cluster may not have raised its feature level yet.
  await expect.poll(create, { timeout: 30_000 }).toBe(true);
  const etag = (await fetch(urls[1] as string)).headers.get('etag') as string;
  const headers = { 'Content-Type': 'application/merge-patch+json', 'If-Match': etag };
  const patch = async (url: string, n: number) =>
    (await fetch(url, { method: 'PATCH', headers, body: JSON.stringify({ a: null, n }) })).status;
  const statuses = await Promise.all(urls.map(patch));
  expect(statuses.toSorted()).toEqual([204, 412, 412]);
  for (const url of urls) expect(await (await fetch(url)).json()).toEqual({ n: String(statuses.indexOf(204)) });
}, 120_000);

it('all nodes give appended entries the same IDs', async () => {
  const urls = cluster().nodes.map(({ ports }) => `http://127.0.0.1:${ports.http}/v1/keys/s`);
  const headers = { 'Content-Type': 'application/merge-patch+json' };
  const body = JSON.stringify({ append: [{ fields: { a: 1 } }], maxLength: 3 });
  const append = async (url?: string) =>
    (await fetch(`${url}?type=stream`, { method: 'PATCH', headers, body })).headers.get('ringshard-entry');
  await expect.poll(() => append(urls[0]), { timeout: 30_000 }).not.toBeNull();
  const entries = (await Promise.all(urls.map(append))).sort().map((id) => ({ id, fields: { a: '1' } }));
  for (const url of urls) expect(await (await fetch(url)).json()).toEqual(entries);
}, 120_000);
