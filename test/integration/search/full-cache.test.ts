/** Searches whose results together need several times `maxmemory` leave a full cache its keys. */
import { expect, it, onTestFinished } from 'vitest';
import { request } from '../../support/raw-client.js';
import { UnitServer } from '../../support/unit-server.js';

const DOCUMENTS = 40_000;
const FIELDS = Array.from({ length: 6 }, (_, i) => [`${i}`, 'x'.repeat(50)]).flat();

it.each([{ appendonly: false }, { appendonly: true }])('with %j', async (options) => {
  const s = await UnitServer.start({ ...options, shards: 1, maxmemory: '16mb', maxmemoryPolicy: 'allkeys-lru' });
  onTestFinished(() => s.close());
  const writer = await s.open();
  await writer.call('FT.CREATE', 'i', 'SCHEMA', 'n', 'NUMERIC');
  for (let from = 0; from < DOCUMENTS; from += 500) {
    writer.send(
      Buffer.concat(Array.from({ length: 500 }, (_, i) => request('HSET', `d${from + i}`, 'n', '1', ...FIELDS))),
    );
    await writer.replies(500);
  }
  await writer.call('FT.INFO', 'i');
  const keys = Number(await writer.call('DBSIZE'));
  expect(keys).toBeLessThan(DOCUMENTS);

  const search = (): Promise<unknown> =>
    s.call('FT.SEARCH', 'i', '*', 'RETURN', 1, 'n', 'LIMIT', 0, keys, 'TIMEOUT', 0);
  const replies = await Promise.all(Array.from({ length: 12 }, search));
  for (const reply of replies) if (!Array.isArray(reply)) expect(reply).toMatch(/^-OOM/);
  expect(await search()).toBeInstanceOf(Array);
  expect(await writer.call('DBSIZE')).toBeGreaterThan(0.9 * keys);
});
