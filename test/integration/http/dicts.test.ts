/** Hashes and sets over HTTP. */
import { describe, expect, it } from 'vitest';
import { type HttpOptions, useHttpServer } from '../../support/http-server.js';
import { requests, start, useLogs } from './key-requests.js';

const withLog = useLogs();
const fields = (count: number, value: string) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`f${i}`, value]));

describe.each<[string, HttpOptions]>([
  ['one shard', { shards: 1 }],
  ['four shards and rings', { shards: 4, dispatch: 'ring' }],
  ['a log', { shards: 2, ...withLog() }],
])('with %s', (_, options) => {
  const http = useHttpServer(options);
  const { ask, status, get, header, run } = requests(http);

  it('creates, patches and empties a hash, keeping TTLs', async () => {
    expect(await status('PUT', 'h?type=hash&ttl=1h&db=2', '{"__proto__":"é\\n","n":1.0,"":""}')).toBe(201);
    expect(await status('PATCH', 'h?db=2', { '': null, b: 'x' })).toBe(204);
    expect((await ask('GET', 'h?db=2')).text).toBe('{"__proto__":"é\\n","n":"1.0","b":"x"}\n');
    expect(await status('PUT', 'h?type=hash&ttl=keep&db=2', { a: 1 })).toBe(204);
    expect(Number(await header('h?db=2', 'ringshard-ttl'))).toBeCloseTo(3600, -3);
    expect([await status('PATCH', 'h?db=2', { a: null }), await status('GET', 'h?db=2')]).toEqual([204, 404]);
    await run('HSETEX', 'h', 'EXAT', 4e9, 'FIELDS', 2, 'a', 1, 'b', 2);
    await ask('PATCH', 'h', { b: 3 });
    expect(await run('HEXPIRETIME', 'h', 'FIELDS', 2, 'a', 'b')).toEqual({ result: [4e9, -1] });
  });

  it('takes the last of duplicate members, and creates a hash by a typed patch', async () => {
    expect(await status('PATCH', 'd?type=hash', '{"a":1,"b":2,"a":null,"b":3}')).toBe(201);
    expect(await get('d')).toEqual({ b: '3' });
  });

  it('patches a set, and refuses a malformed body whole', async () => {
    expect([await status('POST', 's?type=set', ['a', 'b', 'a']), await status('POST', 's?type=set', [1])]).toEqual([
      201, 409,
    ]);
    expect(await status('PATCH', 's', { add: ['c', 'b'], remove: ['a', 'b'] })).toBe(204);
    for (const body of [['x'], { add: 'x' }, { add: ['x', null] }, { put: [] }, { add: ['\ud800'] }, 1]) {
      expect(await status('PATCH', 's', body), JSON.stringify(body)).toBe(400);
    }
    for (const body of [{}, ['x'], { a: null }, { a: true }, { a: {} }, '']) {
      expect(await status('PUT', 's?type=hash', body), JSON.stringify(body)).toBe(400);
    }
    expect(await status('PUT', 's?type=tree', [1])).toBe(400);
    expect([await status('POST', 's:increment'), await status('POST', 's:append', 'x')]).toEqual([409, 409]);
    expect([(await get('s')).sort(), await header('s', 'ringshard-type')]).toEqual([['b', 'c'], 'set']);
    const listed: string[] = [];
    for (let cursor = '0'; cursor !== null;) {
      const page = JSON.parse((await http().ask('GET', `/v1/keys?type=set&cursor=${cursor}`)).text);
      listed.push(...page.keys);
      cursor = page.cursor;
    }
    expect(listed).toEqual(['s']);
  });

  it('checks conditions across types', async () => {
    const current = async () => ({ 'If-Match': await header('c', 'etag') });
    await run('HSET', 'c', 'b', 2, 'a', 1);
    const old = await current();
    // Logged conditions depend on this hash.
    expect(old['If-Match']).toBe('"hash-VDxf6AClIZ0"');
    expect(await status('PUT', 'c?type=hash', { a: 1, b: 2 }, old)).toBe(204);
    expect(await status('GET', 'c', undefined, { 'If-None-Match': old['If-Match'] })).toBe(304);
    expect((await ask('PATCH', 'c', { a: 2, b: 1 }, old)).headers.get('etag')).toBe(await header('c', 'etag'));
    for (const method of ['PATCH', 'PUT', 'DELETE']) expect(await status(method, 'c', {}, old)).toBe(412);
    expect(await status('PUT', 'c?type=set', [1], { 'If-None-Match': '*' })).toBe(412);
    expect(await status('PUT', 'c', { a: 1 }, await current())).toBe(204);
    expect(await run('TYPE', 'c')).toEqual({ result: 'string' });
    expect(await status('PUT', 'c?type=set', [1], await current())).toBe(204);
    expect(await status('DELETE', 'c', undefined, await current())).toBe(204);
  });

  it('keeps bytes that are not UTF-8', async () => {
    const value = { '/w==': 'YQ==', '/g==': 'gA==' };
    await ask('PUT', 'b?type=hash&encoding=base64', value);
    expect([await status('GET', 'b'), await get('b?encoding=base64')]).toEqual([406, value]);
    expect(await run('HGETALL', 'b')).toEqual({ result: value, encoding: 'base64' });
    const operations = ['b', 'none'].map((key) => ({ op: 'get', key, type: 'hash' }));
    const results = [{ value, encoding: 'base64' }, { value: null }];
    expect((await http().json('POST', '/v1/keys:batch', { operations })).body).toEqual({ results });
  });

  it('carries large values', async () => {
    const value = { ...fields(10_000, 'v'), long: '€'.repeat(100_000), ['n'.repeat(70_000)]: 'x'.repeat(70_000) };
    expect(await status('PUT', 'l?type=hash', value)).toBe(201);
    expect(await status('PATCH', 'l', { f1: 'w' }, { 'If-Match': await header('l', 'etag') })).toBe(204);
    expect(await get('l')).toEqual({ ...value, f1: 'w' });
  });

  it('shows no half of a write, and lets one conditional write win', async () => {
    await ask('PUT', 'r?type=hash', fields(1500, 'first'));
    const tags = new Map<string | null, unknown>();
    const write = async (_: unknown, i: number) => {
      expect(await status('PATCH', 'r', fields(1500, `v${i}`))).toBe(204);
      const { text, headers } = await ask('GET', 'r');
      const values = [...new Set(Object.values(JSON.parse(text)))];
      expect(values).toEqual([tags.get(headers.get('etag')) ?? values[0]]);
      tags.set(headers.get('etag'), values[0]);
    };
    await Promise.all(Array.from({ length: 12 }, write));
    const condition = { 'If-Match': await header('r', 'etag') };
    const statuses = await Promise.all([1, 2, 3].map((n) => status('PATCH', 'r', { n }, condition)));
    expect(statuses.sort()).toEqual([204, 412, 412]);
  });

  it('needs the permissions of the equivalent commands', async () => {
    await run('ACL', 'SETUSER', 'ada', 'on', '>pw', '~p', '+@string', '+pttl', '+hset');
    const ada = { Authorization: 'Bearer ada:pw' };
    expect(await status('PUT', 'p?type=hash', { a: 1 }, ada)).toBe(201);
    expect(await status('PATCH', 'p', { b: 1 }, ada)).toBe(204);
    expect(await status('PATCH', 'p', { b: null }, ada)).toBe(403);
    expect(await status('PATCH', 'p', { b: 2 }, { ...ada, 'If-Match': '"x"' })).toBe(403);
    expect(await status('GET', 'p', undefined, ada)).toBe(403);
    for (const key of ['p', 'q']) expect(await status('PUT', `${key}?type=hash`, { a: 1 }, ada)).toBe(403);
  });
});

it('replays conditional edits with other shards and encodings', async () => {
  const options = withLog();
  const first = await start({ ...options, shards: 1 });
  await first.run('CONFIG', 'SET', 'set-max-intset-entries', 0, 'set-max-listpack-entries', 0);
  await first.ask('PUT', 's?type=set', [3, 1, 2]);
  await first.ask('PATCH', 's', { add: [4], remove: [1] }, { 'If-Match': await first.header('s', 'etag') });
  await first.server.close();
  const second = await start({ ...options, shards: 2 });
  expect((await second.get('s')).sort()).toEqual(['2', '3', '4']);
});

it('changes nothing when memory runs out', async () => {
  const { status, get } = await start({ shards: 1, maxmemory: '8mb', maxmemoryPolicy: 'noeviction' });
  await status('PUT', 'h?type=hash', { a: 1, b: 2 });
  for (let i = 0; i < 100; i++)
    if ((await status('PUT', `${i}?type=hash`, fields(100, 'x'.repeat(2000)))) !== 201) break;
  expect(await status('PATCH', 'h', { a: null, ...fields(450, 'x'.repeat(2000)) })).toBe(507);
  expect(await status('PATCH', 'h', { b: null })).toBe(204);
  expect(await get('h')).toEqual({ a: '1' });
});
