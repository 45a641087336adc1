/** A search ends with its client, and at its time limit. */
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Groups } from '../../support/groups.js';
import { useHttpServer } from '../../support/http-server.js';
import { RawClient, request } from '../../support/raw-client.js';

const STEM = 'x'.repeat(110);
/** Each pattern differs from each word only at its end. Testing the documents below takes minutes. */
const QUERY = Array.from({ length: 64 }, (_, i) => `-%${STEM}${i + 10}%`).join(' ');
const SLOW = ['FT.SEARCH', 'i', QUERY, 'DIALECT', '2'];
const ENDLESS = [...SLOW, 'TIMEOUT', '0'];

async function open(port: number): Promise<RawClient> {
  const client = await RawClient.open(port);
  onTestFinished(() => void client.close());
  return client;
}

async function load(client: RawClient): Promise<void> {
  await client.call('FT.CREATE', 'i', 'SCHEMA', 't', 'TEXT');
  client.send(
    Buffer.concat(Array.from({ length: 12_000 }, (_, i) => request('HSET', `d${i}`, 't', `${STEM}a `.repeat(10)))),
  );
  await client.replies(12_000);
  await client.call('FT.INFO', 'i');
}

/** The shards of these servers that are in the midst of a command. */
async function busyShards(clients: readonly RawClient[]): Promise<number> {
  const infos = await Promise.all(clients.map((client) => client.call('INFO', 'everything')));
  return infos.join().match(/\bsuspended=[1-9]/g)?.length ?? 0;
}

async function expectEndWith(watchers: readonly RawClient[], shards: number, leave: () => unknown): Promise<void> {
  await expect.poll(() => busyShards(watchers), { timeout: 30_000 }).toBe(shards);
  leave();
  await expect.poll(() => busyShards(watchers), { timeout: 10_000 }).toBe(0);
}

describe('on one server, a search', () => {
  const http = useHttpServer({ shards: 2 });

  beforeAll(async () => {
    const client = await RawClient.open(http().server.port);
    await load(client).finally(() => client.close());
  });

  it('ends when its connection is reset', async () => {
    const [watcher, client] = [await open(http().server.port), await open(http().server.port)];
    client.send(request(...ENDLESS));
    await expectEndWith([watcher], 2, () => client.socket.resetAndDestroy());
  });

  it.each([600_000, 0])('with TIMEOUT %i answers a client that has closed its sending side', async (ms) => {
    const { port, clock } = http().server;
    clock.freeze();
    onTestFinished(() => void clock.resume());
    const client = await open(port);
    const search = request('FT.SEARCH', 'i', `-%${STEM}10%`, 'LIMIT', 0, 0, 'DIALECT', 2, 'TIMEOUT', ms);
    client.socket.end(Buffer.concat([search, request('ECHO', 'last')]));
    expect(await client.closed()).toEqual([[12_000], 'last']);
  });

  it.each([
    ['its time limit', SLOW],
    ['the default time limit if it has none', ENDLESS],
  ])('whose client has closed its socket ends at %s', async (_, words) => {
    const [watcher, client] = [await open(http().server.port), await open(http().server.port)];
    client.send(request(...words));
    await expect.poll(() => busyShards([watcher])).toBe(2);
    client.close();
    const busyLater = async () => {
      await http().server.clock.advance('11s');
      return busyShards([watcher]);
    };
    await expect.poll(busyLater).toBe(0);
  });

  it('ends with its HTTP request', async () => {
    const controller = new AbortController();
    const init = { method: 'POST', headers: { 'Content-Type': 'application/json' }, signal: controller.signal };
    const answer = fetch(`${http().url}/v1/commands`, { ...init, body: JSON.stringify(ENDLESS) }).catch(String);
    await expectEndWith([await open(http().server.port)], 2, () => controller.abort());
    expect(await answer).toContain('AbortError');
  });

  it('fails after ten seconds unless it says otherwise', async () => {
    const client = await open(http().server.port);
    expect(await client.call(...SLOW, 'TIMEOUT', 20)).toBe('-Timeout limit was reached');
    const reply = client.call(...SLOW);
    await expectEndWith([await open(http().server.port)], 2, () => http().server.clock.advance('11s'));
    expect(await reply).toBe('-Timeout limit was reached');
  });
});

it('a search ends with its connection in all groups', async () => {
  const cluster = await Groups.start(2, { options: { shards: 1 } });
  onTestFinished(() => cluster.end());
  const watchers = await Promise.all(cluster.nodes.map(({ ports }) => open(ports.client)));
  const client = await open(cluster.nodes[0]?.ports.client as number);
  await load(client);
  client.send(request(...ENDLESS));
  await expectEndWith(watchers, 2, () => client.socket.resetAndDestroy());
});
