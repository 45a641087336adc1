/** Pub/sub over HTTP shares its channels with the Redis protocol, for every kind of publisher and subscriber. */
import { afterEach, describe, expect, it } from 'vitest';
import { EventClient } from '../../../support/event-client.js';
import { useHttpServer } from '../../../support/http-server.js';
import { RawClient } from '../../../support/raw-client.js';
import { waitFor } from '../../../support/wait.js';
import { WebClient } from '../../../support/web-client.js';

const http = useHttpServer({ shards: 2 });
const undo: (() => unknown)[] = [];
afterEach(() => {
  for (const step of undo.splice(0)) step();
});

function later<T extends { close(): void }>(client: T): T {
  undo.push(() => client.close());
  return client;
}
const redis = async () => later(await RawClient.open(http().server.port));
const events = async (path: string) => later(await EventClient.open(http().url + path));
const web = async (path = '/v1/socket') => later(await WebClient.open(http().url + path));

type Send = (channel: string, message: string) => Promise<number>;
const PUBLISHERS: Record<string, () => Promise<Send>> = {
  'the Redis protocol': async () => {
    const client = await redis();
    return async (channel, message) => (await client.call('PUBLISH', channel, message)) as number;
  },
  POST: async () => async (channel, message) => {
    const { text } = await http().ask('POST', `/v1/channels/${encodeURIComponent(channel)}`, message);
    return (JSON.parse(text) as { receivers: number }).receivers;
  },
  'a WebSocket': async () => {
    const client = await web();
    return async (channel, message) => {
      const answer = (await client.ask({ type: 'publish', channel, message })) as { receivers: number };
      return answer.receivers;
    };
  },
};

/** Resolves to the next `count` messages. */
type Receive = (count: number) => Promise<string[]>;
const LISTENERS: Record<string, (channel: string) => Promise<Receive>> = {
  'the Redis protocol': async (channel) => {
    const client = await redis();
    await client.call('SUBSCRIBE', channel);
    return async (count) => (await client.replies(count)).map((reply) => String((reply as Buffer[])[2]));
  },
  events: async (channel) => {
    const client = await events(`/v1/channels/${encodeURIComponent(channel)}`);
    return async (count) => (await client.next(count)).map(({ data }) => data);
  },
  'events of several channels': async (channel) => {
    const client = await events(`/v1/channels?channel=other&channel=${encodeURIComponent(channel)}`);
    return async (count) => (await client.next(count)).map(({ data }) => JSON.parse(data).message as string);
  },
  'a WebSocket': async (channel) => {
    const client = await web();
    await client.ask({ type: 'subscribe', channels: [channel] });
    return async (count) => ((await client.next(count)) as { message: string }[]).map(({ message }) => message);
  },
  "a channel's own WebSocket": async (channel) => {
    const client = await web(`/v1/channels/${encodeURIComponent(channel)}`);
    return async (count) => ((await client.next(count)) as { message: string }[]).map(({ message }) => message);
  },
};

const TEXTS = ['one', '', 'two\nlines', '\n', 'ü €  "\\ 𝄞', ' leading', ': colon', 'x'.repeat(70_000), '{"a": 1}'];

describe.each(Object.keys(PUBLISHERS))('published over %s', (by) => {
  it.each(Object.keys(LISTENERS))('arrives in order over %s', async (over) => {
    const channel = `news/${by}/${over} %`;
    const [publish, receive] = [await PUBLISHERS[by]?.(), await LISTENERS[over]?.(channel)];
    if (publish === undefined || receive === undefined) throw new Error('no such way');
    for (const text of TEXTS) expect(await publish(channel, text)).toBe(1);
    expect(await receive(TEXTS.length)).toEqual(TEXTS);
  });
});

describe('events', () => {
  it('carry non-text payloads as base64 with type binary', async () => {
    const listener = await events('/v1/channels/%FF%00');
    const publisher = await redis();
    for (const bytes of [Buffer.from([0xff, 0]), Buffer.from('a\rb')]) {
      expect(await publisher.call('PUBLISH', Buffer.from([0xff, 0]), bytes)).toBe(1);
      expect(await listener.next()).toEqual([{ type: 'binary', data: bytes.toString('base64') }]);
    }
  });

  it('include the matching pattern and channel', async () => {
    const listener = await events('/v1/channels?pattern=weather.*&pattern=*.berlin&channel=weather.berlin');
    expect((await http().json('POST', '/v1/channels/weather.berlin', { message: 'rain' })).body).toEqual({
      receivers: 3,
    });
    const got = (await listener.next(3)).map(({ data }) => JSON.parse(data));
    expect(got).toEqual([
      { type: 'message', channel: 'weather.berlin', message: 'rain' },
      { type: 'message', pattern: 'weather.*', channel: 'weather.berlin', message: 'rain' },
      { type: 'message', pattern: '*.berlin', channel: 'weather.berlin', message: 'rain' },
    ]);
  });

  it('end the subscription on disconnect', async () => {
    const listener = await events('/v1/channels/short');
    expect(listener.response.headers).toMatchObject({
      'content-type': 'text/event-stream; charset=utf-8',
      'cache-control': 'no-store',
    });
    listener.close();
    const publisher = await redis();
    await waitFor(async () => (await publisher.call('PUBLISH', 'short', 'x')) === 0);
    expect(await publisher.call('PUBSUB', 'CHANNELS', 'short')).toEqual([]);
  });

  it('leave no subscription after HEAD', async () => {
    const { status, headers } = await http().ask('HEAD', '/v1/channels/head');
    expect([status, headers.get('content-type')]).toEqual([200, 'text/event-stream; charset=utf-8']);
    expect(await (await redis()).call('PUBSUB', 'CHANNELS', 'head')).toEqual([]);
  });
});

describe('publishing', () => {
  it('takes text, bytes and JSON, and is counted as a command', async () => {
    const listener = await redis();
    await listener.call('SUBSCRIBE', 'kinds');
    const post = (body: Buffer | string, type: string) =>
      http().ask('POST', '/v1/channels/kinds', body, { 'Content-Type': type });
    await post('text', 'text/plain');
    await post(Buffer.from([0, 0xff]), 'application/octet-stream');
    await post('{"message": "a"}', 'application/json; charset=utf-8');
    await post('{"messageBase64": "/w=="}', 'application/json');
    const got = (await listener.replies(4)).map((reply) => (reply as Buffer[])[2]);
    expect(got).toEqual([Buffer.from('text'), Buffer.from([0, 0xff]), Buffer.from('a'), Buffer.from([0xff])]);
    expect(await (await redis()).call('INFO', 'commandstats')).toMatch(/cmdstat_publish:calls=\d+/);
  });

  it.each([
    ['POST', '/v1/channels/', 'x', 400],
    ['POST', '/v1/channels/%zz', 'x', 400],
    ['POST', '/v1/channels/a?db=1', 'x', 400],
    ['PUT', '/v1/channels/a', 'x', 405],
    ['POST', '/v1/channels?channel=a', 'x', 405],
    ['GET', '/v1/channels', undefined, 400],
    ['GET', '/v1/channels?chanel=a', undefined, 400],
    ['GET', '/v1/channels/a?pattern=b', undefined, 400],
    ['GET', '/v1/socket', undefined, 426],
    ['GET', '/v1/tickets', undefined, 405],
  ])('refuses %s %s', async (method, path, body, status) => {
    const answer = await http().ask(method, path, body);
    expect([answer.status, answer.headers.get('content-type')]).toEqual([status, 'application/problem+json']);
  });

  it.each(['[]', '{"message": 1}', '{"message": "a", "more": 1}', '{"messageBase64": "!"}', '{', '\xff'])(
    'refuses %s as a document',
    async (body) => {
      const headers = { 'Content-Type': 'application/json' };
      const answer = await http().ask('POST', '/v1/channels/a', Buffer.from(body, 'latin1'), headers);
      expect(answer.status).toBe(400);
    },
  );
});

describe('a WebSocket', () => {
  it('subscribes, unsubscribes, publishes and echoes request ids', async () => {
    const client = await web();
    expect(await client.ask({ type: 'subscribe', channels: ['a', 'b'], patterns: ['p*'], id: 1 })).toEqual({
      ...{ type: 'subscribed', channels: 2, patterns: 1, id: 1 },
    });
    client.send({ type: 'publish', channel: 'a', message: 'me', id: 'x' });
    expect(await client.next(2)).toEqual(
      expect.arrayContaining([
        { type: 'message', channel: 'a', message: 'me' },
        { type: 'published', receivers: 1, id: 'x' },
      ]),
    );
    expect(await client.ask({ type: 'unsubscribe', channels: ['a', 'none'] })).toEqual({
      ...{ type: 'unsubscribed', channels: 1, patterns: 1 },
    });
    expect(await client.ask({ type: 'publish', channel: 'a', message: 'x' })).toEqual({
      ...{ type: 'published', receivers: 0 },
    });
    expect(await client.ask({ type: 'ping', id: 7 })).toEqual({ type: 'pong', id: 7 });
  });

  it('carries binary names and messages as base64', async () => {
    const client = await web();
    await client.ask({ type: 'subscribe', channelsBase64: ['/wA='], patternsBase64: ['/yo='] });
    client.send({ type: 'publish', channelBase64: '/wA=', messageBase64: '/v8=' });
    expect((await client.next(3)).filter((one) => (one as { type: string }).type === 'message')).toEqual([
      { type: 'message', channelBase64: '/wA=', messageBase64: '/v8=' },
      { type: 'message', patternBase64: '/yo=', channelBase64: '/wA=', messageBase64: '/v8=' },
    ]);
  });

  it('answers pipelined requests in order', async () => {
    const client = await web();
    for (let id = 0; id < 500; id++) {
      if (id % 2 === 0) client.send({ type: 'publish', channel: 'many', message: String(id), id });
      else client.send({ type: 'ping', id });
    }
    const ids = ((await client.next(500)) as { id: number }[]).map(({ id }) => id);
    expect(ids).toEqual(Array.from({ length: 500 }, (_, id) => id));
  });

  it.each([
    [{ type: 'shout' }, 'type: type must be subscribe, unsubscribe, publish or ping'],
    [{ type: 'subscribe', id: 5 }, 'expected channels or patterns'],
    [{ type: 'subscribe', channels: [''] }, /^channels\[0\]: /],
    [{ type: 'publish', channel: 'a', id: 5 }, 'the document: expected message or messageBase64'],
    [{ type: 'publish', message: 'a' }, 'the document: expected channel or channelBase64'],
    [['subscribe'], /^the document: /],
  ])('reports the error in %j', async (document, detail) => {
    const client = await web();
    const answer = await client.ask(document);
    expect(answer).toEqual({
      type: 'error',
      status: 400,
      detail: typeof detail === 'string' ? detail : expect.stringMatching(detail),
      ...('id' in document ? { id: 5 } : {}),
    });
    expect(await client.ask({ type: 'ping' })).toEqual({ type: 'pong' });
  });

  it('refuses invalid JSON and closes on a binary message', async () => {
    const client = await web();
    client.socket.send('{');
    expect(await client.next()).toEqual([expect.objectContaining({ type: 'error', status: 400 })]);
    client.socket.send(Buffer.from([1]));
    await waitFor(() => client.closeCode === 1003);
  });

  it('answers what came before a binary message, and nothing after it', async () => {
    const client = await web();
    for (let id = 0; id < 100; id++) client.send({ type: 'publish', channel: 'a', message: 'x', id });
    client.socket.send(Buffer.from([1]));
    client.send({ type: 'ping', id: 100 });
    await waitFor(() => client.closeCode === 1003);
    const ids = ((await client.next(101)) as { id: number }[]).map(({ id }) => id);
    expect(ids).toEqual(Array.from({ length: 100 }, (_, id) => id));
  });
});
