/** Requests with keys in a cluster of three groups, from each kind of client, also while bins move. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { Cluster as IoCluster, Redis } from 'ioredis';
import { createClient, createCluster } from 'redis';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { slotOfText } from '../../../src/base/slots.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { RedisCli } from '../../support/cluster/redis-cli.js';
import { freePort } from '../../support/free-port.js';
import { ask, Groups, tagIn } from '../../support/groups.js';
import { BINARY_CONVERSATIONS, binary, binaryReplies } from '../../support/memcached-binary.js';
import { CONVERSATIONS } from '../../support/memcached-cases.js';
import { plain, type RawClient, request, type Word } from '../../support/raw-client.js';
import { UdpClient } from '../../support/udp-client.js';
import { waitFor } from '../../support/wait.js';

/** Hash tags in the first, second and third group. */
const [A, B, C] = [tagIn(0), tagIn(1), tagIn(2)];
const CROSS = "-CROSSSLOT Keys in request don't hash to the same slot";

let cluster: Groups;
let a: ClusterNode;
let b: ClusterNode;
let c: ClusterNode;

beforeAll(async () => {
  cluster = await Groups.start(3, { options: { shards: 2, appendfsync: 'no' } });
  [a, b, c] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode];
});
afterAll(() => cluster.end());

async function open(node = a, ...first: Word[]): Promise<RawClient> {
  const client = await node.open();
  onTestFinished(() => client.close());
  if (first.length !== 0) await client.call(...first);
  return client;
}

async function pipeline(client: RawClient, ...requests: Word[][]): Promise<unknown[]> {
  client.send(Buffer.concat(requests.map((words) => request(...words))));
  return (await client.replies(requests.length)).map(plain);
}

async function untilBlocked(node: ClusterNode, count: number): Promise<void> {
  await waitFor(async () => String(await ask(node, 'INFO', 'clients')).includes(`blocked_clients:${count}\r`));
}

/** Moves a bin of the first group to the second, and back when the test ends. */
async function moveAway(bin: number): Promise<void> {
  await cluster.move(0, 1, [bin]);
  onTestFinished(() => cluster.move(1, 0, [bin]));
}

describe('a plain client', () => {
  test('gets the reply to PUBLISH after that to a forwarded request', async () => {
    const publish = ['PUBLISH', 'unheard', 'x'];
    const client = await open(a, ...publish);
    expect(await pipeline(client, publish, ['GET', `${B}missing`], publish)).toEqual([0, null, 0]);
  });

  test('shares a link for simple requests that the acceptor routes, as it does those that a move has held', async () => {
    const clients = await Promise.all(Array.from({ length: 20 }, () => open(a, 'CLIENT', 'TRACKING', 'ON')));
    const observer = await open(b);
    const opened = async () =>
      Number(/total_connections_received:(\d+)/.exec(String(await observer.call('INFO', 'stats')))?.[1]);
    const before = await opened();
    expect(await Promise.all(clients.map((client) => client.call('SET', `${B}shared`, '1')))).toEqual(
      clients.map(() => 'OK'),
    );
    expect((await opened()) - before).toBeLessThan(5);
  });

  test('gets the replies of a mixed pipeline in order, and its keys are at their owners', async () => {
    const keys = Array.from({ length: 3000 }, (_, i) => `mixed:${i}`);
    const requests = keys.flatMap((key) => [
      ['SET', key, key],
      ['GET', key],
      ['LLEN', key],
    ]);
    const wrongType = expect.stringMatching(/^-WRONGTYPE/);
    expect(await pipeline(await open(), ...requests)).toEqual(keys.flatMap((key) => ['OK', key, wrongType]));
    await ask(a, 'SET', `${B}k`, 'v');
    expect(await (await open(b, 'READWRITE')).call('GET', `${B}k`)).toBe('v');
  });

  test('keeps its protocol and database', async () => {
    const client = new Redis({ port: a.ports.client, protocol: 3, db: 2 });
    onTestFinished(() => client.disconnect());
    await client.hset('h', 'f', 'v');
    await client.zadd('z', 1.5, 'm');
    await client.rename('z', 'other');
    expect(await client.hgetall('h')).toEqual({ f: 'v' });
    expect(await (await open(c, 'SELECT', 2)).call('ZSCORE', 'other', 'm')).toBe('1.5');
    expect(await ask(c, 'EXISTS', 'h')).toBe(0);
  });

  test('has six commands taken apart, and needs one slot for others', async () => {
    const [x, y, z] = [`${A}x`, `${B}y`, `${C}z`];
    expect(
      await pipeline(
        await open(),
        ['MSET', x, 1, y, 2, z, 3],
        ['MGET', z, 'missing', x, y, z],
        ['EXISTS', x, y, y, 'missing'],
        ['RENAME', x, `${tagIn(3)}x`],
        ['RENAME', y, `${B}renamed`],
        ['MSETNX', x, 1, z, 1],
        ['DEL', x, y, z],
        ['MOVE', x, 1],
        ['SORT', `${B}list`, 'BY', 'w_*'],
        ['SORT', `${B}list`, 'BY', `${B}w_*`],
        ['SORT_RO', `${B}list`],
      ),
    ).toEqual([
      ...['OK', ['3', null, '1', '2', '3'], 3, CROSS, 'OK', CROSS, 2],
      ...[expect.stringContaining('MOVE is not allowed'), expect.stringContaining('BY option of SORT denied'), [], []],
    ]);
  });

  test('stores and reads long values, between short ones', async () => {
    const value = 'x'.repeat(5 * 1024 ** 2);
    const replies = await pipeline(
      await open(),
      ['SET', `${B}long`, value],
      ['GET', `${B}long`],
      ['SET', `${A}long`, value],
      ['STRLEN', `${A}long`],
      ['MGET', `${A}none`, `${B}long`],
      ['DEL', `${A}long`, `${B}long`],
    );
    expect(JSON.stringify(replies).replaceAll(value, 'long')).toBe(
      `["OK","long","OK",${value.length},[null,"long"],2]`,
    );
  });

  test('that does not read gets only a part of its requests forwarded', async () => {
    const count = 2000;
    const reads = async () =>
      Number(/cmdstat_getrange:calls=(\d+)/.exec(String(await ask(b, 'INFO', 'commandstats')))?.[1] ?? 0);
    await ask(b, 'SET', `${B}wide`, 'x'.repeat(128 * 1024));
    const slow = await open();
    slow.socket.pause();
    slow.send(Buffer.concat(Array(count).fill(request('GETRANGE', `${B}wide`, 0, -1))));
    let last = 0;
    // The round trip goes over the same relay, behind the slow client's requests.
    await waitFor(async () => {
      const before = last;
      expect(await ask(a, 'STRLEN', `${B}wide`)).toBe(128 * 1024);
      last = await reads();
      return last !== 0 && last === before;
    });
    expect(last).toBeLessThan(count / 2);
  });

  test('runs scripts and subcommands where their keys are, with its own rights', async () => {
    await ask(a, 'ACL', 'SETUSER', 'narrow', 'on', 'nopass', `~${B}mine*`, '+@all', '-del');
    const client = await open(a, 'AUTH', 'narrow', '');
    const run = (body: string) => ['EVAL', `return redis.call(${body})`, 1, `${B}mine`];
    expect(
      await pipeline(
        client,
        run("'incr', KEYS[1]"),
        ['OBJECT', 'ENCODING', `${B}mine`],
        ['GET', `${B}other`],
        run("'del', KEYS[1]"),
        run(`'get', '${B}other'`),
      ),
    ).toEqual([1, 'int', ...Array(3).fill(expect.stringMatching(/^-.*permissions/i))]);
  });

  test('finds a script that it has sent once at every group', async () => {
    const source = "return 'known ' .. KEYS[1]";
    const sha = createHash('sha1').update(source).digest('hex');
    const byDigest = (key: string) => ['EVALSHA', sha, 1, key];
    const client = await open();
    expect(await client.call(...byDigest(B))).toMatch(/^-NOSCRIPT/);
    await client.call('EVAL', source, 1, C);
    expect(await pipeline(client, byDigest(A), ['MULTI'], byDigest(B), ['EXEC'])).toEqual([
      `known ${A}`,
      'OK',
      'QUEUED',
      [`known ${B}`],
    ]);
  });

  test('has a request with very many keys taken apart', async () => {
    const keys = Array.from({ length: 5000 }, (_, i) => `many:${i}`);
    const client = await open();
    expect(await client.callWith(['MSET', ...keys.flatMap((key) => [key, key])])).toBe('OK');
    expect(await client.callWith(['MGET', ...keys])).toEqual(keys);
    expect(await client.callWith(['UNLINK', ...keys])).toBe(keys.length);
  });

  test('runs a transaction on another group, guarded by WATCH', async () => {
    const client = await open();
    const key = `${B}counter`;
    const transact = async () => (await pipeline(client, ['MULTI'], ['INCR', key], ['GET', key], ['EXEC'])).at(-1);
    expect(await transact()).toEqual([1, '1']);
    await client.call('WATCH', key);
    expect(await transact()).toEqual([2, '2']);
    await client.call('WATCH', key);
    await ask(c, 'INCR', key);
    expect(await transact()).toBe(null);
    expect(await transact()).toEqual([4, '4']);
    expect((await pipeline(client, ['MULTI'], ['INCR', key], ['INCR', `${A}n`], ['EXEC'])).at(-1)).toBe(CROSS);
    expect((await pipeline(client, ['MULTI'], ['DBSIZE'], ['EXEC'])).at(-1)).toMatch(/^-EXECABORT.*dbsize/);
  });

  test('waits for a key of another group until it is served, unblocked or gone', async () => {
    const [client, leaving] = [await open(), await open()];
    const id = await client.call('CLIENT', 'ID');
    leaving.send(request('BLPOP', `${B}queue`, 0));
    await untilBlocked(b, 1);
    leaving.close();
    await untilBlocked(b, 0);
    const popped = client.call('BLPOP', `${B}queue`, 0);
    await untilBlocked(b, 1);
    await ask(c, 'RPUSH', `${B}queue`, 'job');
    expect(await popped).toEqual([`${B}queue`, 'job']);
    const unblocked = client.call('BLPOP', `${B}queue`, 0);
    await untilBlocked(b, 1);
    await ask(a, 'CLIENT', 'UNBLOCK', String(id), 'ERROR');
    expect(await unblocked).toMatch(/^-UNBLOCKED/);
    expect(await client.call('BLPOP', `${B}queue`, 0.01)).toBe(null);
    // A client that has closed its sending side still gets what is there.
    await ask(c, 'RPUSH', `${B}queue`, 'last');
    client.socket.end(request('BLPOP', `${B}queue`, 0));
    expect(await client.closed()).toEqual([[`${B}queue`, 'last']]);
  });

  test('has its tracked reads forwarded together, each with its invalidation right behind the reply', async () => {
    const long = 'x'.repeat(300_000);
    await ask(b, 'SET', `${B}long`, long);
    const socket = connect(a.ports.client, '127.0.0.1');
    onTestFinished(() => void socket.destroy());
    let received = '';
    socket.setEncoding('utf8').on('data', (text) => (received += text));
    const dropped = (...keys: string[]) => `>2\r\n$10\r\ninvalidate\r\n${request(...keys)}`;
    const odd = `${B}ö\r\n$1`;
    socket.write('HELLO 3\r\nCLIENT TRACKING ON\r\n');
    await waitFor(() => received.endsWith('+OK\r\n'));
    received = '';
    const steps: [Word[], string][] = [
      [['GET', odd], `_\r\n${dropped(odd)}`],
      [['GET', `${A}kept`], '_\r\n'],
      [['SET', `${C}passed`, 1], '+OK\r\n'],
      [['GET', `${B}long`], `$${long.length}\r\n${long}\r\n${dropped(`${B}long`)}`],
      [['MGET', odd, `${B}none`], `*2\r\n_\r\n_\r\n${dropped(odd, `${B}none`)}`],
      [['CACHE.TAGS', odd], `*0\r\n${dropped(odd)}`],
      [['XINFO', 'STREAM', odd], `-ERR no such key\r\n${dropped(odd)}`],
      [['OBJECT', 'ENCODING', odd], `_\r\n${dropped(odd)}`],
    ];
    b.stop();
    try {
      socket.write(Buffer.concat(steps.map(([words]) => request(...words))));
      await waitFor(async () => (await ask(c, 'GET', `${C}passed`)) === '1');
      await ask(a, 'SET', `${A}kept`, 1);
    } finally {
      b.resume();
    }
    const [replies, own] = [steps.map(([, reply]) => reply).join(''), dropped(`${A}kept`)];
    await waitFor(() => received.length >= replies.length + own.length);
    expect(received.replace(own, '').replace(long, 'long')).toBe(replies.replace(long, 'long'));
    expect(received.indexOf(own)).toBeGreaterThanOrEqual(received.indexOf('+OK'));

    // Replies take another way if all requests are for one group.
    for (const some of [...steps.map((step) => [step]), steps.slice(3, 6)]) {
      if (some[0] === steps[1]) continue;
      const expected = some.map(([, reply]) => reply).join('');
      received = '';
      socket.write(Buffer.concat(some.map(([words]) => request(...words))));
      await waitFor(() => received.length >= expected.length);
      expect(received.replace(long, 'long')).toBe(expected.replace(long, 'long'));
    }
  });

  test('is told not to cache what another group has answered', async () => {
    const socket = connect(a.ports.client, '127.0.0.1');
    onTestFinished(() => void socket.destroy());
    let received = '';
    socket.on('data', (bytes) => (received += bytes));
    socket.write(`HELLO 3\r\nCLIENT TRACKING ON\r\nGET ${A}t\r\nGET ${B}t\r\n`);
    await waitFor(() =>
      received.endsWith(`+OK\r\n_\r\n_\r\n>2\r\n$10\r\ninvalidate\r\n*1\r\n$${B.length + 1}\r\n${B}t\r\n`),
    );
    await moveAway(6);
    await waitFor(() => received.endsWith('invalidate\r\n_\r\n'));
  });
});

test('a cluster client gets MOVED and CROSSSLOT', async () => {
  const client = await open(a, 'READWRITE');
  await client.call('CLUSTER', 'SLOTS');
  const moved = `-MOVED ${slotOfText(B)} 127.0.0.1:${b.ports.client}`;
  expect(
    await pipeline(
      client,
      ['GET', `${A}none`],
      ['GET', B],
      ['EVAL', 'return 1', 1, B],
      ['XINFO', 'STREAM', B],
      ['MGET', A, tagIn(3)],
      ['MULTI'],
      ['SET', B, 1],
      ['EXEC'],
    ),
  ).toEqual([null, moved, moved, moved, CROSS, 'OK', moved, expect.stringMatching(/^-EXECABORT/)]);
});

describe('a bin that leaves', () => {
  test('takes its waiting clients along, and fails its watches', async () => {
    const tag = tagIn(9);
    const [popping, reading, aware, watching] = [await open(), await open(), await open(), await open()];
    await aware.call('CLUSTER', 'SLOTS');
    await ask(a, 'XADD', `${tag}stream`, '1-1', 'f', 'old');
    await watching.call('WATCH', `${tag}watched`);
    const popped = popping.call('BLPOP', `${tag}list`, 100);
    const read = reading.call('XREAD', 'BLOCK', 100_000, 'STREAMS', `${tag}stream`, '$');
    const redirected = aware.call('BLPOP', `${tag}list`, 0);
    await untilBlocked(a, 3);
    await moveAway(9);
    expect(await redirected).toMatch(/^-MOVED/);
    await pipeline(await open(c), ['RPUSH', `${tag}list`, 'job'], ['XADD', `${tag}stream`, '2-1', 'f', 'new']);
    expect(await popped).toEqual([`${tag}list`, 'job']);
    expect(await read).toEqual([[`${tag}stream`, [['2-1', ['f', 'new']]]]]);
    expect((await pipeline(watching, ['MULTI'], ['INCR', `${tag}watched`], ['EXEC'])).at(-1)).toBe(null);
  });

  test('and returns, causes no error and loses no increment', async () => {
    const bins = [12, 15];
    const tags = [...bins, 1].map(tagIn);
    const host = '127.0.0.1';
    const url = `redis://${host}:${c.ports.client}`;
    const ioCluster = new IoCluster([{ host, port: a.ports.client }]);
    const ioPlain = [a, b, c].map(({ ports }) => new Redis({ port: ports.client }));
    const nodeCluster = await createCluster({ rootNodes: [{ url }] }).connect();
    const nodePlain = await createClient({ url }).connect();
    const cli = new RedisCli(a.ports.client);
    onTestFinished(() => {
      for (const client of [ioCluster, ...ioPlain]) client.disconnect();
      for (const client of [nodeCluster, nodePlain]) client.destroy();
      cli.end();
    });
    const script = "return redis.call('incr', KEYS[1])";
    const exec = async (client: Redis | IoCluster, key: string) => {
      const [error, value] = (await client.multi().incr(key).exec())?.[0] ?? [];
      return error ?? value;
    };
    const ways: ((key: string) => Promise<unknown>)[] = [
      (key) => ioCluster.incr(key),
      (key) => nodeCluster.incr(key),
      (key) => exec(ioCluster, key),
      async (key) => (await nodeCluster.multi().incr(key).exec())[0],
      (key) => nodePlain.incr(key),
      ...ioPlain.map((client) => (key: string) => client.incr(key)),
      ...ioPlain.map((client) => (key: string) => client.eval(script, 1, key)),
      ...ioPlain.map((client) => (key: string) => exec(client, key)),
    ];
    let isMoving = true;
    // Each round is pipelined, so its results show a change of order too.
    const count = async (increment: (key: string) => Promise<unknown>, way: number): Promise<void> => {
      for (let done = 0; isMoving; done += 4) {
        const round = [1, 2, 3, 4].flatMap((n) => tags.map((tag) => ({ key: `${tag}way${way}`, value: done + n })));
        const values = await Promise.all(round.map(({ key }) => increment(key)));
        // A cluster client repeats a redirected request behind later ones.
        const seen = way < 4 ? (values as number[]).toSorted((x, y) => x - y) : values;
        expect(seen).toEqual(round.map(({ value }) => value));
      }
    };
    const byCli = async (): Promise<void> => {
      for (let i = 0; isMoving; i++) {
        await cli
          .set(`${tags[0]}cli`, `${i}`)
          .catch((error: Error) => expect(error.message).toMatch(/^(-> Redirected.*\n)+OK$/));
        expect(await ask(c, 'MGET', `${tags[0]}cli`, `${B}none`)).toEqual([`${i}`, null]);
      }
    };
    const move = async (): Promise<void> => {
      for (let i = 0; i < 6 && isMoving; i++) await cluster.move(i % 3, (i + 1) % 3, bins);
    };
    await Promise.all([...ways.map(count), byCli(), move()].map((work) => work.finally(() => (isMoving = false))));
  });
});

describe('memcached', () => {
  async function converse({ ports }: ClusterNode, bytes: Buffer): Promise<Buffer> {
    const socket = connect(ports.memcached, '127.0.0.1');
    const chunks: Buffer[] = [];
    socket.on('data', (chunk: Buffer) => chunks.push(chunk)).on('error', () => {});
    socket.end(bytes);
    await once(socket, 'close');
    return Buffer.concat(chunks);
  }

  /** The same conversation at two nodes: each key is forwarded by at least one of them. */
  async function atTwoNodes(bytes: Buffer): Promise<Buffer[]> {
    const replies: Buffer[] = [];
    for (const node of [a, b]) {
      await ask(node, 'FLUSHALL');
      replies.push(await converse(node, bytes));
    }
    return replies;
  }

  test('answers alike wherever the keys are', async () => {
    const withoutTimes = (reply: Buffer): string => reply.toString('latin1').replace(/ (t|exp=)\d+/g, ' $1');
    for (const [name, said] of Object.entries(CONVERSATIONS)) {
      const [first, second] = (await atTwoNodes(Buffer.from(said, 'latin1'))).map(withoutTimes);
      expect(second, name).toBe(first);
    }
    for (const [name, said] of Object.entries(BINARY_CONVERSATIONS)) {
      const [first, second] = (await atTwoNodes(Buffer.concat(said))).map(binaryReplies);
      expect(second, name).toEqual(first);
    }
  });

  test('gets the keys of all groups with one request, also over UDP', async () => {
    const keys = [B, A, C, `${B}2`];
    const sets = keys.map((key) => `set ${key} 0 0 4 noreply\r\nMN\r\n\r\n`).join('');
    const values = `${keys.map((key) => `VALUE ${key} 0 4\r\nMN\r\n\r\n`).join('')}END\r\n`;
    const get = `get ${keys.join(' none ')}\r\n`;
    expect(String(await converse(a, Buffer.from(sets + get)))).toBe(values);
    expect(binaryReplies(await converse(a, binary(0, { key: B })))[0]).toContain('MN');
    await c.terminate();
    const port = await freePort();
    c.override({ 'memcached-udp-port': port });
    c.start();
    await c.ready();
    await waitFor(() => ask(c, 'GET', C).then(Boolean, () => false));
    const udp = await UdpClient.open(port);
    onTestFinished(() => udp.close());
    expect(await udp.ask(1, get)).toBe(values);
  });
});

test.each([
  ['LINK', '', '9', '0', '1'],
  ['LINK', '', '2', '99', '1'],
  ['CHANGE', B, 'x', 'no edits', '2', '0', '0'],
  ['INSPECT', B, 'type', 'unknown'],
])('GROUP %s refuses bad arguments', async (...words) => {
  await expect(ask(a, 'GROUP', ...words)).rejects.toThrow(/^ERR (syntax|DB index)/);
});

test('HTTP reads and changes values and collections of other groups', async () => {
  const send = (method: string, path: string, body?: string, headers: Record<string, string> = {}) =>
    fetch(`http://127.0.0.1:${a.ports.http}/v1/keys/${encodeURIComponent(B)}${path}`, {
      method,
      headers: { 'content-type': 'application/json', ...headers },
      body: body ?? null,
    });
  const etag = (await send('PUT', 'doc', '{"a":1}')).headers.get('etag') as string;
  expect((await send('PUT', 'doc', '{"a":2}', { 'if-match': '"other"' })).status).toBe(412);
  expect((await send('PUT', 'doc', '{"a":3}', { 'if-match': etag })).status).toBe(204);
  expect((await send('PATCH', 'doc', '{"b":4}', { 'content-type': 'application/merge-patch+json' })).ok).toBe(true);
  expect(await (await send('GET', 'doc')).json()).toEqual({ a: 3, b: 4 });
  expect((await send('PUT', 'items?type=list', '["x","y","z"]')).status).toBe(201);
  expect(await (await send('GET', 'items?offset=-2')).json()).toEqual(['y', 'z']);
  const whole = await send('GET', 'items');
  expect(await whole.json()).toEqual(['x', 'y', 'z']);
  expect((await send('DELETE', 'items', undefined, { 'if-match': whole.headers.get('etag') as string })).ok).toBe(true);
  expect(await ask(b, 'EXISTS', `${B}items`)).toBe(0);
});

test('a group that breaks down fails only its own keys, and is served again when it returns', async () => {
  const [client, reader] = [await open(), await open()];
  await client.call('SET', `${B}kept`, 1);
  b.stop();
  const interrupted = pipeline(client, ['INCR', `${B}maybe`], ['GET', `${B}kept`], ['SET', `${C}fine`, 1]);
  reader.send(Buffer.concat([request('GET', `${B}kept`), request('SET', `${C}read`, 1)]));
  await waitFor(async () => (await ask(a, 'EXISTS', `${C}fine`, `${C}read`)) === 2);
  // A write of this node's own keys does not wait for the other group either.
  reader.send(request('SET', `${A}own`, 1));
  await waitFor(async () => (await ask(a, 'GET', `${A}own`)) === '1');
  await b.kill();
  const down = expect.stringMatching(/^-CLUSTERDOWN/);
  expect(await interrupted).toEqual([expect.stringMatching(/^-UNKNOWNOUTCOME/), down, 'OK']);
  expect(await pipeline(client, ['SET', B, 1], ['GET', `${C}fine`], ['MGET', B, C])).toEqual([down, '1', down]);
  b.start();
  await waitFor(async () => (await client.call('GET', `${B}kept`)) === '1');
});
