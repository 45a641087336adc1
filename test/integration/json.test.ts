/** JSON documents in real servers: the embedded client, HTTP, events, rights, Redis's files and the log. */
import { describe, expect, it } from 'vitest';
import { useHttpServer } from '../support/http-server.js';
import { startImport } from '../support/import-process.js';
import { redisDocument } from '../support/json-payloads.js';
import { MockPrimary } from '../support/mock-primary.js';
import { fileOf } from '../support/payloads.js';
import { plain, RawClient } from '../support/raw-client.js';
import { fileIn, transfer, useSavingServers } from '../support/saving-servers.js';
import { useServers } from '../support/servers.js';
import { names } from '../support/values.js';
import { useLogs } from './http/key-requests.js';

const { newDirectory, start } = useSavingServers();
const servers = useServers();

/** It has split containers of both kinds. */
const LARGE = JSON.stringify({
  list: names('x', 9000),
  wide: Object.fromEntries(names('n', 9000).map((name) => [name, 1])),
});
const PATCH = { 'Content-Type': 'application/merge-patch+json' };

async function run(client: RawClient, ...lines: readonly string[]): Promise<unknown> {
  const replies = [];
  for (const line of lines) replies.push(await client.call(...line.split(' ')));
  return replies.at(-1);
}

describe.each([
  ['without a log', () => ({})],
  ['with a log', useLogs()],
])('%s', (_, optionsOf) => {
  const http = useHttpServer({ shards: 2, ...optionsOf() });

  it('the embedded client has typed methods', async () => {
    const client = http().server.client();
    expect(await client.jsonSet('typed', { n: 1, list: [], old: true })).toBe(true);
    expect(await client.jsonSet('typed', 2, { path: '$.n', onlyIf: 'new' })).toBe(false);
    expect(await client.jsonNumIncrBy('typed', '$.*', 0.5)).toEqual([1.5, null, null]);
    expect(await client.jsonArrAppend('typed', '$.list', 'é', { a: null })).toEqual([2]);
    expect([await client.jsonMerge('typed', { old: null }), await client.jsonDel('typed', '$..a')]).toEqual([true, 1]);
    const reads = client.multi().jsonGet('typed').jsonSelect('typed', '$.list[0]').jsonGet('none');
    expect(await reads.exec()).toEqual([{ n: 1.5, list: ['é', {}] }, ['é'], undefined]);
  });

  it('sets and gets large documents on several shards at once', async () => {
    const client = http().server.client();
    const keys = names('many', 8);
    expect(await client.call('JSON.MSET', ...keys.flatMap((key) => [key, '$', LARGE]))).toBe('OK');
    expect(await client.call('JSON.MGET', ...keys, 'wide.n8999')).toEqual(keys.map(() => '1'));
  });

  it('HTTP writes, reads, patches and lists the same keys', async () => {
    const { ask, json, server } = http();
    const client = server.client();
    await client.set('doc', 'a string');
    expect((await ask('PUT', '/v1/keys/doc?type=json', '{"a":')).status).toBe(400);
    expect(await client.get('doc')).toBe('a string');
    expect((await ask('PUT', '/v1/keys/doc?type=json&ttl=900', '{"id": 9007199254740993, "a": 1}')).status).toBe(204);
    await client.call('JSON.NUMINCRBY', 'doc', 'id', 2);
    expect((await ask('PATCH', '/v1/keys/doc', '{"a":null,"b":"é"}', PATCH)).status).toBe(204);
    const { text, headers } = await ask('GET', '/v1/keys/doc');
    expect([text.trimEnd(), headers.get('Ringshard-Type'), headers.has('Ringshard-TTL')]).toEqual([
      '{"id":9007199254740995,"b":"é"}',
      'json',
      true,
    ]);
    expect((await ask('POST', '/v1/keys/doc?type=json', '1')).status).toBe(409);
    expect((await ask('PATCH', '/v1/keys/new?type=json', '{"a":{"b":null}}', PATCH)).status).toBe(201);
    const operations = ['new', 'none'].map((key) => ({ op: 'get', key, type: 'json' }));
    expect((await json('POST', '/v1/keys:batch', { operations })).body).toEqual({
      results: [{ value: { a: {} } }, { value: null }],
    });
    let page = { keys: [] as string[], cursor: '0' as string | null };
    while (page.keys.length === 0 && page.cursor !== null)
      page = (await json('GET', `/v1/keys?type=json&match=doc&cursor=${page.cursor}`)).body as typeof page;
    expect(page.keys).toEqual(['doc']);
  });

  it('HTTP compares and sets a large document', async () => {
    const { ask, server } = http();
    expect((await ask('PUT', '/v1/keys/large?type=json', LARGE)).status).toBe(201);
    const { text, headers } = await ask('GET', '/v1/keys/large');
    expect(text.trimEnd()).toBe(LARGE);
    const tag = headers.get('ETag') as string;
    expect((await ask('GET', '/v1/keys/large', undefined, { 'If-None-Match': tag })).status).toBe(304);
    const patch = () => ask('PATCH', '/v1/keys/large', '{"wide":{"n77":2}}', { ...PATCH, 'If-Match': tag });
    expect((await Promise.all([patch(), patch()])).map(({ status }) => status).sort()).toEqual([204, 412]);
    expect(await server.client().jsonSelect('large', '$.wide.n77')).toEqual([2]);
  });
});

it('emits events, fails a WATCH, is rolled back with a script, and obeys ACL rules', async () => {
  const { client, server } = await start({ shards: 2, notifyKeyspaceEvents: 'Ed' });
  const listener = await RawClient.open(server.port);
  servers.later(() => listener.close());
  await listener.call('PSUBSCRIBE', '__keyevent@0__:*');
  await run(client, 'JSON.SET d:1 $ {"a":[1]}', 'JSON.DEL d:1 $.none', 'WATCH d:1');
  await server.client().call('JSON.MSET', 'd:1', '$.b', 2, 'd:2', '$', 3);
  expect(await run(client, 'MULTI', 'EXEC')).toBe(null);
  await run(client, 'JSON.ARRPOP d:1 a', 'JSON.DEL d:2');
  const events = (await listener.replies(5)).map((message) =>
    (plain(message) as string[]).slice(2).join(' ').slice(15),
  );
  expect(events.toSorted()).toEqual([
    'json.arrpop d:1',
    'json.del d:2',
    'json.mset d:1',
    'json.mset d:2',
    'json.set d:1',
  ]);

  await client.call('CONFIG', 'SET', 'script-max-memory', '1mb');
  const script = "redis.call('json.set', KEYS[1], '$.a', ARGV[1]) local t = {} while true do t[#t + 1] = {} end";
  expect(await client.call('EVAL', script, 1, 'd:1', LARGE)).toMatch(/^-/);
  expect(await run(client, 'JSON.GET d:1')).toBe('{"a":[],"b":2}');

  await run(client, 'ACL SETUSER reader on nopass ~d:* +@json -@write', 'AUTH reader any');
  expect(await run(client, 'JSON.MGET d:1 d:2 b')).toEqual(['2', null]);
  for (const line of ['JSON.SET d:1 $ 1', 'JSON.MGET d:1 other $', 'JSON.DEBUG MEMORY other', 'GET d:1'])
    expect(await run(client, line), line).toMatch(/^-NOPERM/);
});

it("loads, imports and follows Redis's documents", async () => {
  const file = fileOf(redisDocument(3, LARGE));
  const dir = newDirectory(file);
  const [loaded, imported, following] = await Promise.all([start({ dir, shards: 3 }), start(), start({ shards: 2 })]);
  await transfer('import', fileIn(dir), imported.url);
  for (const { client } of [loaded, imported]) expect(await client.call('JSON.GET', 'k')).toBe(LARGE);
  const primary = new MockPrimary();
  servers.later(() => primary.close());
  const tool = startImport(servers.later, '--follow', '--no-compare', await primary.listen(), following.url);
  await primary.fullSync(fileOf(redisDocument(4, Buffer.from('a16161d840420102', 'hex'))));
  await primary.apply(
    'JSON.ARRAPPEND k $.a 3',
    'JSON.MSET k $.b true other $ [0.5]',
    'JSON.SET other $ [1.5] FPHA FP32',
  );
  expect(await tool.stop()).toMatch(/^0 imported 1 keys and 3 later writes/);
  expect(await run(following.client, 'JSON.MGET k other .')).toEqual(['{"a":[1,2,3],"b":true}', '[1.5]']);
});

it.each([1, 3])('survives kill -9 with a log, from a snapshot and entries (%i shards)', async (shards) => {
  const options = { dir: newDirectory(), shards, appendonly: 'yes', 'enable-debug-command': 'yes' };
  const first = await servers.start(options);
  const client = await servers.open(first);
  await client.call('JSON.SET', 'large', '$', LARGE);
  await run(client, 'BGREWRITEAOF', 'JSON.MSET a $ [1] b $ [2] large $.wide.* 2', 'JSON.MSET a $ 0 b $[5] 0');
  const unit = ['COPY large copy', 'JSON.DEL copy $.list[::2]', 'JSON.ARRINSERT large $..list 7 null'];
  expect(await run(client, 'MULTI', ...unit, 'EXEC')).toEqual([1, 4500, [9001]]);
  const script = "return redis.call('json.numincrby', KEYS[1], 'wide.n8999', 0.5)";
  expect(await client.call('EVAL', script, 1, 'copy')).toBe('2.5');
  const digest = await run(client, 'DEBUG DIGEST');
  await first.kill();
  const again = await servers.open(await servers.start({ ...options, shards: 2 }));
  expect(await run(again, 'DEBUG DIGEST')).toBe(digest);
  expect(await run(again, 'JSON.MGET a copy large $..[7,"n8999"]')).toEqual(['[]', '["x15",2.5]', '[null,2]']);
  expect(await run(again, 'JSON.MGET a b .')).toEqual(['[1]', '[2]']);
});
