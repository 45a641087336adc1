/** A subscriber gets every key event, or loses its connection. */
import { expect, it, onTestFinished } from 'vitest';
import { startHttpServer } from '../../support/http-server.js';
import { folderOf } from '../../support/load/folders.js';
import { RawClient } from '../../support/raw-client.js';
import { waitFor } from '../../support/wait.js';
import { WebClient } from '../../support/web-client.js';

/** Long keys fill a script's memory for events after about a thousand. The last write comes after that. */
const TOO_MANY = `local key = string.rep('k', 60000)
  for i = 1, 1200 do redis.call('SET', key, i) end
  redis.call('LPUSH', 'late', 1)`;

const MISSING = [
  'SUBSCRIBE __keyevent@0__:lpush',
  'SUBSCRIBE __keyspace@0__:late',
  'PSUBSCRIBE __keyspace@0__:l*',
  'PSUBSCRIBE __key*__:l[ap]*',
];
const UNCONCERNED = [
  'SUBSCRIBE news',
  'PSUBSCRIBE news:*',
  'SUBSCRIBE __keyevent@0__:del',
  'PSUBSCRIBE __keyspace@1__:*',
];

it.each([
  ['a script with too many events', ['EVAL', TOO_MANY, 0]],
  ['a key that is too long for an event', ['LPUSH', 'l'.repeat(70_000), 1]],
] as const)('closes only the subscribers that may have missed something after %s', async (_, [name, ...args]) => {
  const { server, url } = await startHttpServer({ notifyKeyspaceEvents: 'KEA', shards: 2 });
  onTestFinished(() => server.close());
  const subscribe = async (line: string): Promise<RawClient> => {
    const subscriber = await RawClient.open(server.port);
    onTestFinished(() => subscriber.close());
    await subscriber.callWith(line.split(' '));
    return subscriber;
  };
  await Promise.all(MISSING.map(subscribe));
  const others = await Promise.all(UNCONCERNED.map(subscribe));
  const web = await WebClient.open(`${url}/v1/channels/__keyevent@0__:lpush`);
  const client = server.client();
  await client.call(name, ...args);
  const subscribers = async () => String(await client.call('CLIENT', 'LIST', 'TYPE', 'pubsub')).match(/^id=/gm)?.length;
  await waitFor(async () => web.closeCode !== undefined && (await subscribers()) === others.length);
  for (const other of others) expect(await other.call('PING')).toEqual(['pong', '']);
});

it('delivers all events of such a script with a log', async () => {
  const { server, url } = await startHttpServer({ notifyKeyspaceEvents: 'EA', appendonly: true, dir: folderOf({}) });
  onTestFinished(() => server.close());
  const web = await WebClient.open(`${url}/v1/channels/__keyevent@0__:lpush`);
  await server.client().call('EVAL', TOO_MANY, 0);
  expect(await web.until('message')).toMatchObject({ message: 'late' });
  web.close();
});
