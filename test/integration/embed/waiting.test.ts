/** The embedded client's blocking calls. */
import { getEventListeners } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { type Client, createServer, type EmbeddedServer } from 'ringshard';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';

describe.each([{ shards: 1 }, { shards: 4, dispatch: 'ring' }, { shards: 2, appendonly: true }] as const)(
  'with %j',
  (options) => {
    const dir = mkdtempSync(join(tmpdir(), 'ringshard-'));
    let server: EmbeddedServer;
    let client: Client;
    let other: Client;
    beforeAll(async () => {
      server = await createServer({ ...options, dir, appendfsync: 'no' });
      other = server.client();
    });
    beforeEach(() => {
      client = server.client({ name: 'consumer' });
      return client.flushAll();
    });
    afterEach(() => client.close());
    afterAll(async () => {
      await server.close();
      rmSync(dir, { recursive: true });
    });
    const reports = (line: string) =>
      expect.poll(() => other.info('clients'), { timeout: 20_000, interval: 5 }).toContain(`${line}\r`);

    it('serves waits in order while other calls go on', async () => {
      const waits = Promise.all([
        client.blpop('q'),
        client.blpop(['r', 'q']),
        client.callBlocking(['BLPOP', 'q', 0], { bytes: true }),
      ]);
      await reports('blocked_clients:3');
      expect([await client.blpop('q', { timeout: 0.1 }), client.pending]).toEqual([null, 3]);
      await client.rpush('q', 1, 2, 3);
      expect((await waits).map((job) => (job as unknown[])[1])).toEqual(['1', '2', Buffer.from('3')]);
    });

    it('follows earlier calls, and misses no later entry', async () => {
      void client.call('SELECT', 3);
      void client.xadd('s', { a: 'old' });
      void client.xgroupCreate('s', 'g');
      const reads = [client.xread({ s: '$' }, { block: 0 }), client.xreadGroup('g', 'c', { s: '>' }, { block: 0 })];
      const id = await client.xadd('s', { a: 'new' });
      expect(await Promise.all(reads)).toMatchObject([[{ id }], [{ id }]]);
      await client.call('ACL', 'SETUSER', 'ada', 'on', '>pw', '~a', '+@all');
      await client.call('AUTH', 'ada', 'pw');
      await expect(client.blpop('q')).rejects.toMatchObject({ code: 'NOPERM' });
    });

    it('aborts only the waits of a signal', async () => {
      const controller = new AbortController();
      const { signal } = controller;
      const aborted = Promise.allSettled([
        client.blpop('q', { signal }),
        client.xread({ s: '0' }, { block: 0, signal }),
      ]);
      const kept = client.blpop('q');
      await reports('blocked_clients:3');
      controller.abort('enough');
      expect(await aborted).toMatchObject([{ reason: 'enough' }, { reason: 'enough' }]);
      expect(getEventListeners(signal, 'abort')).toEqual([]);
      const reused = client.blpop('q');
      await reports('blocked_clients:2');
      await client.rpush('q', 1, 2, 3);
      expect([(await kept)?.[1], (await reused)?.[1]]).toEqual(['1', '2']);
      await expect(client.blpop('q', { signal })).rejects.toBe('enough');
    });

    it.each(['abort', 'close'])('ends and loses nothing, whenever the %s comes', async (how) => {
      for (let round = 0; round < 40; round++) {
        const [consumer, controller] = [server.client(), new AbortController()];
        const wait = consumer
          .blpop('q', { signal: controller.signal })
          .catch((reason) => expect(reason).toBe('enough'));
        const pushed = round % 2 === 0 ? setImmediate().then(() => client.rpush('q', 'job')) : 0;
        for (let i = round >> 2; i > 0; i--) await setImmediate();
        if (how === 'abort') controller.abort('enough');
        else void consumer.close();
        const [job, length] = [await wait, await pushed];
        expect(Number(Array.isArray(job)) + (await client.del('q')), `round ${round}`).toBe(length);
        await consumer.close();
      }
    });

    it('ends waits when the client closes, and when the server does', async () => {
      const waits = [client.bzpopMin('z'), client.xread({ s: '$' }, { block: 0 }), client.call('BLPOP', 'q', 0)];
      await reports('blocked_clients:3');
      await client.close();
      expect(await Promise.all(waits)).toEqual([null, [], null]);
      expect(await other.call('CLIENT', 'LIST')).not.toContain('name=consumer');
      await expect(client.blpop('q')).rejects.toThrow('closed');
      const last = other.blpop('q');
      await reports('blocked_clients:1');
      const closed = server.close();
      await expect(other.blpop('q')).rejects.toThrow('closed');
      await closed;
      expect(await last).toBeNull();
    });
  },
);
