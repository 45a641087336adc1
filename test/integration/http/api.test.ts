/** Key listing, batches, commands, health checks, metrics and the OpenAPI document. */
import { Validator } from '@seriousme/openapi-schema-validator';
import { describe, expect, it } from 'vitest';
import { useHttpServer } from '../../support/http-server.js';

const http = useHttpServer({ shards: 2, maxmemoryPolicy: 'noeviction' });
const json: ReturnType<typeof http>['json'] = (...args) => http().json(...args);
const ask: ReturnType<typeof http>['ask'] = (...args) => http().ask(...args);

/** All keys, page by page. */
async function keysOf(path: string): Promise<string[]> {
  const found: string[] = [];
  let cursor: string | null = '0';
  while (cursor !== null) {
    const { body } = await json('GET', `${path}&cursor=${cursor}`);
    const page = body as { keys: string[]; cursor: string | null };
    found.push(...page.keys);
    cursor = page.cursor;
  }
  return found;
}

describe('/v1/keys', () => {
  it('lists keys page by page', async () => {
    const names = Array.from({ length: 300 }, (_, i) => `list:${i}`);
    await http()
      .server.client({ database: 5 })
      .mset(names.map((name) => [name, 'x']));
    const found = await keysOf('/v1/keys?db=5&match=list:*&count=50');
    expect(new Set(found)).toEqual(new Set(names));
  });

  it('lists binary keys in base64', async () => {
    const key = Buffer.from([0xff, 0xfe]);
    await http().server.client({ database: 6 }).set(key, 'x');
    expect(await keysOf('/v1/keys?db=6&encoding=base64')).toEqual([key.toString('base64')]);
  });

  it.each(['count=0', 'count=x', 'cursor=x', 'db=77', 'mach=x', 'encoding=hex'])('refuses %s', async (query) => {
    expect(await json('GET', `/v1/keys?${query}`)).toMatchObject({ status: 400, body: { status: 400 } });
  });

  it('names an unknown parameter', async () => {
    const { body } = await json('GET', '/v1/keys?mach=x');
    expect(body).toMatchObject({ detail: 'the parameters: Unrecognized key: "mach"' });
  });
});

describe('/v1/keys:batch', () => {
  it('reads, sets and deletes', async () => {
    const operations = [
      { op: 'set', key: 'b1', value: 'one', ttl: '1h' },
      { op: 'set', key: 'b1', value: 'two', onlyIf: 'new' },
      { op: 'get', key: 'b1' },
      { op: 'get', key: 'b2' },
      { op: 'delete', key: 'b1' },
      { op: 'delete', key: 'b1' },
    ];
    expect(await json('POST', '/v1/keys:batch', { operations })).toEqual({
      status: 200,
      body: { results: [{ set: true }, { set: false }, { value: 'one' }, { value: null }, { deleted: true }, { deleted: false }] }, // biome-ignore format: short
    });
  });

  it('takes bytes in base64', async () => {
    const [key, value] = [Buffer.from([1, 255]).toString('base64'), Buffer.from([254, 0]).toString('base64')];
    const operations = [
      { op: 'set', key, value },
      { op: 'get', key },
    ];
    const { body } = await json('POST', '/v1/keys:batch', { encoding: 'base64', operations });
    expect(body).toEqual({ results: [{ set: true }, { value }] });
    expect(
      await http()
        .server.client()
        .getBytes(Buffer.from([1, 255])),
    ).toEqual(Buffer.from([254, 0]));
  });

  it('refuses invalid requests', async () => {
    const many = Array.from({ length: 1001 }, () => ({ op: 'get', key: 'a' }));
    expect(await json('POST', '/v1/keys:batch', { operations: many })).toMatchObject({ status: 413 });
    expect(await json('POST', '/v1/keys:batch', { operations: [{ op: 'put', key: 'a' }] })).toMatchObject({
      status: 400,
    });
    expect(await json('POST', '/v1/keys:batch', { operations: [{ op: 'set', key: 'a', value: 'x', ttl: 'x' }] })).toMatchObject({ status: 400 }); // biome-ignore format: short
    expect((await ask('POST', '/v1/keys:batch', '{', { 'Content-Type': 'application/json' })).status).toBe(400);
    expect((await ask('POST', '/v1/keys:batch', '{}')).status).toBe(415);
    expect((await ask('PUT', '/v1/keys:batch', '{}')).headers.get('allow')).toBe('POST, OPTIONS');
    const large = JSON.stringify({ operations: [{ op: 'set', key: 'a', value: 'x'.repeat(2_000_000) }] });
    expect((await ask('POST', '/v1/keys:batch', large, { 'Content-Type': 'application/json' })).status).toBe(413);
  });
});

describe('/v1/commands', () => {
  it("gives a single command's error its status, and several commands 200", async () => {
    await json('POST', '/v1/commands', ['SET', 'failing', 'text']);
    const requests = [['LLEN', 'failing'], ['INCR', 'failing'], ['NONSENSE'], ['EVAL', "return {err='OOM full'}", 0]];
    const answers = await Promise.all(requests.map((words) => json('POST', '/v1/commands', words)));
    expect(answers.map(({ status }) => status)).toEqual([409, 400, 400, 507]);
    expect(answers[0]?.body).toMatchObject({ error: { code: 'WRONGTYPE' } });
    expect((await json('POST', '/v1/commands', requests)).status).toBe(200);
  });

  const run = async (...words: (string | number)[]) => (await json('POST', '/v1/commands', words)).body;

  it('runs a command, or several in a row', async () => {
    expect(await run('SET', 'c', 5)).toEqual({ result: 'OK' });
    expect(await run('GET', 'c')).toEqual({ result: '5' });
    expect(await run('GET', 'nothing')).toEqual({ result: null });
    expect(await run('CONFIG', 'GET', 'databases')).toEqual({ result: { databases: '16' } });
    expect(await run('NOSUCH')).toMatchObject({ error: { code: 'ERR' } });
    const { body } = await json('POST', '/v1/commands', [['INCR', 'c'], ['APPEND', 'c', 'x'], ['INCR', 'c']]); // biome-ignore format: short
    expect(body).toMatchObject({ results: [{ result: 6 }, { result: 2 }, { error: { code: 'ERR' } }] });
    await run('SET', 'big', '9223372036854775806');
    expect(await run('INCR', 'big')).toEqual({ result: '9223372036854775807' });
    const base64 = await json('POST', '/v1/commands?encoding=base64&db=3', ['SET', 'a2V5', '/w==']);
    expect(base64.body).toEqual({ result: 'OK' });
    expect(await http().server.client({ database: 3 }).getBytes('key')).toEqual(Buffer.from([0xff]));
  });

  it.each([['SELECT', 1], ['CLIENT', 'REPLY', 'OFF'], ['HELLO', 2], ['SUBSCRIBE', 'x'], ['WAIT', 1, 0],
    ['SHUTDOWN'], ['QUIT']])('refuses %s', async (...words) => {
    expect(await run(...words)).toMatchObject({ status: 422 });
    expect(await run('PING')).toEqual({ result: 'PONG' });
  }); // biome-ignore format: short

  it.each([
    [[], 'Too small'],
    [{}, 'the document: Invalid input: expected array'],
    [[[]], '[0]: Too small'],
    [[1, {}], '[1]: Invalid input'],
    ['PING', 'the document: Invalid input: expected array'],
    [[['GET', 'a'], 'GET'], '[1]: Invalid input: expected array'],
    [
      [
        ['GET', 'a'],
        ['GET', null],
      ],
      '[1][1]: Invalid input',
    ],
  ])('refuses %j and locates the error', async (body, detail) => {
    const answer = await json('POST', '/v1/commands', body);
    expect(answer).toMatchObject({ status: 400, body: { detail: expect.stringContaining(detail) } });
  });

  it('refuses invalid base64', async () => {
    const asked = (text: string, path = '/v1/commands') =>
      ask('POST', path, text, { 'Content-Type': 'application/json' });
    const notBase64 = { status: 400, text: expect.stringContaining("'!!!!' is no base64") };
    expect(await asked('["SET", "ZXhhY3Q=", "!!!!"]', '/v1/commands?encoding=base64')).toMatchObject(notBase64);
    const operations = [{ op: 'set', key: 'ZXhhY3Q=', value: '!!!!' }];
    expect(await asked(JSON.stringify({ encoding: 'base64', operations }), '/v1/keys:batch')).toMatchObject(notBase64);
    expect(await run('EXISTS', 'exact')).toEqual({ result: 0 });
  });
});

describe('lossless JSON', () => {
  const asked = (path: string, body: string | Buffer) =>
    ask('POST', path, body, { 'Content-Type': 'application/json' });
  const stored = async (key: string) => (await ask('GET', `/v1/keys/${key}`)).text;

  it.each(['12345678901234567890', '1e400', '1.0', '-0', '1E2', '7'])('passes %s on verbatim', async (number) => {
    await asked('/v1/commands', `["SET", "number", ${number}]`);
    expect(await stored('number')).toBe(number);
    await asked('/v1/commands?encoding=base64', `[["SET", "bnVtYmVy", ${number}]]`);
    expect(await stored('number')).toBe(number);
  });

  it('increments without rounding', async () => {
    await ask('PUT', '/v1/keys/counter', '1234567890123456789');
    const by = async (text: string) => (await asked('/v1/keys/counter:increment', `{"by": ${text}}`)).text;
    expect(await by('1000000000000000001')).toBe('{"value":"2234567890123456790"}\n');
    expect(await by('1.0')).toBe('{"value":"2234567890123456791"}\n');
    expect(await by('12345678901234567890')).toContain('400');
    await ask('PUT', '/v1/keys/counter', '0.1');
    expect(await by('100000000000000000000.5')).toBe(`{"value":${await stored('counter')}}\n`);
  });

  it('refuses invalid UTF-8 and lone surrogates before running anything', async () => {
    for (const value of ['caf\xe9', '\\ud800']) {
      const operations = `{"operations":[{"op":"set","key":"a-text","value":"1"},{"op":"set","key":"b","value":"${value}"}]}`;
      const command = `["SET","a-text","${value}"]`;
      for (const [path, body] of [
        ['/v1/keys:batch', operations],
        ['/v1/commands', command],
        ['/v1/channels/c', `{"message":"${value}"}`],
      ] as const)
        expect((await asked(path, Buffer.from(body, 'latin1'))).status).toBe(400);
    }
    expect((await ask('GET', '/v1/keys?match=%e9')).status).toBe(400);
    expect((await ask('GET', '/v1/keys/a-text')).status).toBe(404);
  });
});

describe('for operators', () => {
  it('answers health checks', async () => {
    expect(await json('GET', '/livez')).toEqual({ status: 200, body: { status: 'ok' } });
    expect(await json('GET', '/readyz?noleader')).toEqual({ status: 200, body: { status: 'ok' } });
    expect(await json('GET', '/healthz')).toMatchObject({ status: 200, body: { status: 'ok', shards: 2 } });
  });

  it("has metrics under redis_exporter's names", async () => {
    const client = http().server.client();
    await client.set('metric', 'x', { ttl: '1h' });
    for (let i = 0; i < 5; i++) await client.get('metric');
    const { text, headers } = await ask('GET', '/metrics');
    expect(headers.get('content-type')).toContain('version=0.0.4');
    for (const line of text.trim().split('\n')) {
      expect(line).toMatch(
        /^(# (HELP|TYPE) [a-z_0-9]+ .+|[a-z_][a-z_0-9]*(\{([a-z_]+="[^"]*",?)+\})? (-?[0-9.e+-]+|NaN|[+-]Inf))$/,
      );
    }
    const names = text.match(/^# TYPE \S+/gm) ?? [];
    expect(new Set(names).size).toBe(names.length);
    expect(text).toMatch(/^redis_up 1$/m);
    expect(Number(/^redis_commands_total\{cmd="get"\} (\d+)$/m.exec(text)?.[1])).toBeGreaterThanOrEqual(5);
    expect(Number(/^redis_db_keys_expiring\{db="db0"\} (\d+)$/m.exec(text)?.[1])).toBeGreaterThanOrEqual(1);
    for (const name of ['redis_memory_used_bytes', 'redis_connected_clients', 'redis_keyspace_hits_total', 'redis_evicted_keys_total', 'ringshard_shards 2', 'ringshard_direct_turns_total']) expect(text).toContain(name); // biome-ignore format: short
  });

  it('serves a valid OpenAPI document', async () => {
    const { body } = await json('GET', '/openapi.json');
    const result = await new Validator().validate(body as Record<string, unknown>);
    expect(result).toMatchObject({ valid: true });
    const { openapi, paths } = body as { openapi: string; paths: Record<string, object> };
    expect(openapi).toBe('3.1.0');
    expect(Object.keys(paths).sort()).toEqual([
      ...['/v1/channels', '/v1/channels/{channel}'],
      ...['/v1/cluster', '/v1/cluster/add', '/v1/cluster/promote', '/v1/cluster/quorum'],
      ...['/v1/cluster/remove', '/v1/cluster/snapshot', '/v1/cluster/transfer'],
      ...['/v1/commands', '/v1/keys', '/v1/keys/{key}', '/v1/keys/{key}:append', '/v1/keys/{key}:expire'],
      ...['/v1/keys/{key}:increment', '/v1/keys:batch', '/v1/keys:biggest', '/v1/keys:hottest'],
      ...['/v1/socket', '/v1/tickets'],
    ]);
    expect(Object.keys(paths['/v1/keys/{key}'] as object).sort()).toEqual(['delete', 'get', 'head', 'patch', 'post', 'put']); // biome-ignore format: short
    expect((await ask('GET', '/docs')).text).toContain('openapi.json');
  });
});
