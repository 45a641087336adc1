/** Lists, sorted sets and streams over HTTP. */

import { describe, expect, it, onTestFinished } from 'vitest';
import { type HttpOptions, useHttpServer } from '../../support/http-server.js';
import { plain, RawClient } from '../../support/raw-client.js';
import { requests, start, useLogs } from './key-requests.js';

const withLog = useLogs();
const many = <T>(length: number, make: (i: number) => T) => Array.from({ length }, (_, i) => make(i));
const valuesOf = (words: readonly string[]) =>
  Object.entries({
    list: words,
    zset: words.map((member, score) => ({ member, score })),
    stream: words.map((word, i) => ({ id: `${i + 1}-0`, fields: { name: word } })),
  });
const ADDITIONS: Record<string, (word: string) => unknown> = {
  list: (word) => ({ append: [word] }),
  zset: (word) => ({ [word]: 99 }),
  stream: (word) => ({ append: [{ fields: { word } }] }),
};

describe.each<[string, HttpOptions]>([
  ['one shard', { shards: 1 }],
  ['four shards and rings', { shards: 4, dispatch: 'ring' }],
  ['a log', { shards: 2, ...withLog() }],
])('with %s', (_, options) => {
  const http = useHttpServer(options);
  const { ask, status, get, header, run } = requests(http);

  it('patches a list in a fixed order', async () => {
    expect(await status('PUT', 'l?type=list&ttl=1h', ['a', 'b', 'a', 'a', 1, 'z'])).toBe(201);
    const patch = { trim: [1, -2], append: [8, 9], prepend: ['p', 'q', 'a'], remove: ['a', 'b'], set: { '-1': 'y' } };
    expect(await status('PATCH', 'l', patch)).toBe(204);
    expect(await get('l')).toEqual(['q', 'a', '1', 'y', '8']);
    expect(Number(await header('l', 'ringshard-ttl'))).toBeCloseTo(3600, -3);
    await ask('PATCH', 'l?ttl=2h', {});
    expect(Number(await header('l', 'ringshard-ttl'))).toBeCloseTo(7200, -3);
    expect(await status('PATCH', 'l?type=zset', { a: 1 })).toBe(409);
    expect([await status('PATCH', 'l', { trim: [1, 0] }), await status('PATCH', 'l', patch)]).toEqual([204, 404]);
  });

  it('keeps scores exact', async () => {
    await ask('PUT', 'z?type=zset', { 1: 'inf', 2: 1e300, gone: 0, 3: 5 });
    await ask('PATCH', 'z', { gone: null, 3: 0.1, 4: '-Infinity' });
    const value = ['-Infinity', 0.1, 1e300, 'Infinity'].map((score, i) => ({ member: String(4 - i), score }));
    expect(await get('z')).toEqual(value);
    expect(await get('z?min=(0.1&max=+inf')).toEqual(value.slice(2));
  });

  it('changes a stream as its commands do', async () => {
    expect([await status('PUT', 'x?type=stream', []), await get('x')]).toEqual([201, []]);
    for (const key of ['x', 'y']) await run('XGROUP', 'CREATE', key, 'g', 0, 'MKSTREAM');
    await ask('PATCH', 'x', `{"append":[${many(4, (i) => `{"fields":{"b":1,"0":2,"b":3},"id":${i + 1}}`)}]}`);
    await ask('PATCH', 'x', { remove: ['3-0', '9-9'], maxLength: 2 });
    await run(
      ...many(4, (i) => ['XADD', 'y', i + 1, 'b', 1, 0, 2, 'b', 3]),
      ['XDEL', 'y', 3],
      ['XTRIM', 'y', 'MAXLEN', 2],
    );
    expect(await run('XINFO', 'STREAM', 'x', 'FULL')).toEqual(await run('XINFO', 'STREAM', 'y', 'FULL'));
    expect((await ask('GET', 'x?limit=1')).text).toBe('[{"id":"2-0","fields":{"b":"1","0":"2","b":"3"}}]\n');
    const { headers } = await ask('PATCH', 'x', { append: many(2, (n) => ({ fields: { n } })) });
    const id = headers.get('ringshard-entry') as string;
    expect(Number.parseInt(id, 10)).toBeCloseTo(Date.now(), -6);
    expect(await get(`x?min=${id}`)).toEqual([{ id, fields: { n: '1' } }]);
  });

  it('refuses a bad request whole', async () => {
    const fields = { a: 1 };
    const entries = [{}, { fields: {} }, ...['0', '1-0', `${2n ** 64n}`, 'x'].map((id) => ({ id, fields }))];
    const bodies: Record<string, unknown[]> = {
      list: [{ set: { 0: 'x', 2: 'y' } }, { trim: [1] }, { trim: [0, 0, 0] }, { append: [null] }, { toString: [] }],
      zset: ['', 'nan', '1e999', true, []].map((b) => ({ a: null, b })),
      stream: [{ maxLength: -1 }, ...entries.map((entry) => ({ remove: [1], append: [entry] }))],
    };
    for (const [type, value] of valuesOf(['a', 'b'])) {
      await ask('PUT', `bad?type=${type}`, value);
      for (const body of bodies[type] ?? []) expect(await status('PATCH', 'bad', body), JSON.stringify(body)).toBe(400);
      for (const query of ['limit=0', 'offset=x', 'min=x', 'order=up'])
        expect(await status('GET', `bad?${query}`), query).toBe(400);
      expect(await status('PUT', `bad?type=${type}`, [{ member: 'a' }])).toBe(400);
      expect(await get('bad')).toEqual(value);
    }
    await run('SET', 'bad', 1);
    expect(await status('GET', 'bad?limit=1')).toBe(400);
  });

  it('carries large values, whole and in pages', async () => {
    async function follow(query: string | undefined): Promise<unknown[][]> {
      if (query === undefined) return [];
      const { text, headers } = await ask('GET', `big${query}`);
      expect(headers.get('ringshard-length')).toBe('3000');
      return [JSON.parse(text), ...(await follow(/<(.*)>; rel="next"/.exec(headers.get('link') ?? '')?.[1]))];
    }
    for (const [type, value] of valuesOf(many(3000, (i) => '€'.repeat(i % 1000 === 0 ? 30_000 : 20) + i))) {
      await ask('PUT', `big?type=${type}`, value);
      expect(await get('big')).toEqual(value);
      expect(await follow('?limit=1000')).toEqual(many(3, (i) => value.slice(i * 1000, (i + 1) * 1000)));
      if (type !== 'stream')
        expect([await get('big?offset=-2'), await get('big?offset=3000')]).toEqual([value.slice(-2), []]);
      if (type === 'list') {
        await ask('PATCH', 'big', { remove: [value[2000], value[0]] });
        expect(await get('big?offset=1998&limit=2')).toEqual([value[1999], value[2001]]);
      } else {
        const first = type === 'zset' ? 5 : 4;
        expect((await follow('?limit=2&order=desc&min=5&max=9')).flat()).toEqual(
          value.slice(first, first + 5).reverse(),
        );
      }
    }
  });

  it('keeps bytes that are not UTF-8', async () => {
    for (const [type, value] of valuesOf(['/w==', '/g=='])) {
      await ask('PUT', `b?type=${type}&encoding=base64`, value);
      expect([await status('GET', 'b'), await get('b?encoding=base64')]).toEqual([406, value]);
      const operations = ['b', 'none'].map((key) => ({ op: 'get', key, type }));
      const results = [{ value, encoding: 'base64' }, { value: null }];
      expect((await http().json('POST', '/v1/keys:batch', { operations })).body).toEqual({ results });
    }
    expect(await run('XRANGE', 'b', '-', '+')).toMatchObject({ encoding: 'base64' });
  });

  it('lets one conditional write win', async () => {
    const tags: string[] = [];
    for (const [type, value] of valuesOf(['a', 'b'])) {
      await ask('PUT', `c?type=${type}`, value);
      const tag = await header('c', 'etag');
      tags.push(tag);
      expect(await status('GET', 'c', undefined, { 'If-None-Match': tag })).toBe(304);
      const answers = await Promise.all(
        many(3, (i) => ask('PATCH', 'c', ADDITIONS[type]?.(`${i}`), { 'If-Match': tag })),
      );
      expect(answers.map((answer) => answer.status).sort()).toEqual([204, 412, 412]);
      expect(answers.map(({ headers }) => headers.get('etag'))).toContain(await header('c', 'etag'));
    }
    // Logged conditions depend on these hashes.
    expect(tags).toEqual(['"list-G97Y4s5Mw8I"', '"zset-OddcxIKYSsA"', '"stream--ty6l17wN-8"']);
  });

  it('feeds waiting clients, and never waits itself', async () => {
    const results = many(3, () => ({ result: null }));
    expect(await run(['BLPOP', 'q', 'r', 0], ['BZPOPMIN', 'q', 0], ['XREAD', 'BLOCK', 0, 'STREAMS', 'q', '$'])).toEqual(
      { results },
    );
    const client = http().server.client();
    await client.xgroupCreate('e', 'g');
    const entries = client.xreadGroup('g', 'c', { e: '>' }, { block: 0 });
    const jobs = Promise.all(many(40, () => client.blpop('q')));
    await expect.poll(() => client.info('clients'), { timeout: 20_000 }).toContain('blocked_clients:41');
    await Promise.all(many(40, (i) => ask('PATCH', 'q?type=list', { append: [i] })));
    expect(new Set((await jobs).map((job) => Number(job?.[1])))).toEqual(new Set(many(40, (i) => i)));
    await ask('PATCH', 'e', { append: [{ fields: { a: 1 } }] });
    expect(await entries).toHaveLength(1);
    expect(await status('PATCH', 'q?type=list', { append: ['last'] })).toBe(201);
    expect(await run('BRPOP', 'r', 'q', 0)).toEqual({ result: ['q', 'last'] });
  });

  it('emits key events and invalidations for atomic writes of every type', async () => {
    const listener = await RawClient.open(http().server.port);
    onTestFinished(() => listener.close());
    const heard = async (count: number) => (await listener.replies(count)).map((one) => (plain(one) as unknown[])[2]);
    await run('CONFIG', 'SET', 'notify-keyspace-events', 'KA');
    const id = (await listener.call('CLIENT', 'ID')) as number;
    await listener.call('SUBSCRIBE', '__keyspace@0__:n');
    await ask('PUT', 'n?type=list&ttl=1h', [1, 2]);
    await ask('PATCH', 'n', { set: { 0: 3 }, remove: [2], prepend: [1], trim: [1, 0] });
    await ask('PATCH', 'n?type=stream', { append: [{ fields: { a: 1 } }], remove: [1], maxLength: 0 });
    for (const type of ['zset', 'hash', 'string']) {
      await ask('PUT', `n?type=${type}`, { a: 1, b: 2 });
      await ask('PATCH', 'n', { a: null });
    }
    await ask('DELETE', 'n', undefined, { 'If-Match': '*' });
    const events = 'rpush expire lset lrem lpush ltrim del xadd xtrim zadd zrem hset hdel set set del'.split(' ');
    expect(await heard(events.length)).toEqual(events);
    await listener.call('SUBSCRIBE', '__redis__:invalidate');
    const reader = http().server.client();
    await reader.call('CLIENT', 'TRACKING', 'ON', 'REDIRECT', id);
    await reader.llen('tracked');
    await ask('PUT', 'tracked?type=list', [1]);
    expect(await heard(1)).toEqual([['tracked']]);
  });

  it('needs the permissions of the equivalent commands', async () => {
    await run('ACL', 'SETUSER', 'ada', 'on', '>pw', '~p', '+get', '+pttl', '+rpush');
    const ada = { Authorization: 'Bearer ada:pw' };
    expect(await status('PATCH', 'p?type=list', { append: [1] }, ada)).toBe(201);
    for (const body of [{ prepend: [1] }, { remove: [1] }, { set: { 0: 1 } }, { append: [1], trim: [0, 0] }]) {
      expect(await status('PATCH', 'p', body, ada)).toBe(403);
    }
    expect([await status('GET', 'p?limit=1', undefined, ada), await status('PATCH', 'p?ttl=1', {}, ada)]).toEqual([
      403, 403,
    ]);
  });
});

it('replays conditions and automatic IDs with other shards', async () => {
  const options = withLog();
  const first = await start({ ...options, shards: 1 });
  for (const [type, add] of Object.entries(ADDITIONS)) {
    await first.ask('PATCH', `${type}?type=${type}`, add('a'));
    expect(await first.status('PATCH', type, add('b'), { 'If-Match': await first.header(type, 'etag') })).toBe(204);
  }
  const values = await Promise.all(Object.keys(ADDITIONS).map(first.get));
  await first.server.close();
  const second = await start({ ...options, shards: 2 });
  expect(await Promise.all(Object.keys(ADDITIONS).map(second.get))).toEqual(values);
});

it('changes nothing when memory runs out', async () => {
  const { status, get } = await start({ maxmemory: '8mb', maxmemoryPolicy: 'noeviction' });
  const words = many(450, (i) => 'x'.repeat(2000) + i);
  await status('PUT', 'l?type=list', ['a', 'b']);
  for (let i = 0; i < 100; i++) if ((await status('PUT', `${i}?type=list`, words.slice(0, 100))) !== 201) break;
  for (const [type, value] of valuesOf(words)) expect(await status('PUT', `l?type=${type}`, value)).toBe(507);
  expect(await status('PATCH', 'l', { remove: ['a'], append: words })).toBe(507);
  expect([await status('PATCH', 'l', { remove: ['b'] }), await get('l')]).toEqual([204, ['a']]);
});

it('lists the types, and counts their elements among the biggest keys', async () => {
  const { ask, server } = await start({});
  const read = async (path: string) => JSON.parse(await (await fetch(`${server.httpUrl}/v1/keys${path}`)).text());
  for (const [type, value] of valuesOf(many(100, (i) => 'x'.repeat(1000) + i))) {
    await ask('PUT', `${type}?type=${type}`, value);
    expect((await read(`?type=${type}`)).keys).toEqual([type]);
  }
  const sizes = async () => (await read(':biggest')).keys.map(({ bytes }: { bytes: number }) => bytes > 100_000);
  await expect.poll(sizes, { timeout: 20_000 }).toEqual([true, true, true]);
});
