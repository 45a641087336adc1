/** Requirements of RFC 9110, 9112 and 9457 that other tests do not cover. */
import { connect } from 'node:net';
import { describe, expect, it } from 'vitest';
import { useHttpServer } from '../../support/http-server.js';
import { readToEnd } from '../../support/socket.js';

const http = useHttpServer({ shards: 1, requirepass: 's3cret', httpCorsOrigins: 'https://app.example' });
const LOGIN = { Authorization: 'Bearer s3cret' };
const ask = (method: string, path: string, body?: string | Buffer, headers = {}) =>
  http().ask(method, path, body, { ...LOGIN, ...headers });
const statusOf = async (...args: Parameters<typeof ask>) => (await ask(...args)).status;
const LONG = Buffer.alloc(1024 * 1024 + 1, 'long');

/** Sends raw bytes and reads until the server closes the connection, which is the default in HTTP/1.0. */
function raw(text: string): Promise<string> {
  const socket = connect(Number(new URL(http().url).port), '127.0.0.1');
  socket.write(text);
  return readToEnd(socket);
}

describe('conditions', () => {
  it.each(['short', 'long'])('apply to GET, HEAD and ranges of a %s value', async (name) => {
    const key = `/v1/keys/${name}`;
    const put = await ask('PUT', key, name === 'long' ? LONG : 'short');
    const etag = put.headers.get('etag');
    expect(etag === null).toBe(name === 'long');
    const part = { Range: 'bytes=0-1' };
    for (const [method, more, full] of [
      ['GET', {}, 200],
      ['HEAD', {}, 200],
      ['GET', part, 206],
    ] as const) {
      // biome-ignore format: short
      const status = (headers: object) => statusOf(method, key, undefined, { ...more, ...headers });
      expect(await status({ 'If-Match': '"other"' })).toBe(412);
      expect(await status({ 'If-Match': '*' })).toBe(full);
      expect(await status({ 'If-None-Match': '*' })).toBe(304);
      expect(await status({ 'If-None-Match': '"other"' })).toBe(full);
      // If-Match takes precedence over If-None-Match.
      expect(await status({ 'If-Match': '"other"', 'If-None-Match': '*' })).toBe(412);
      if (etag === null) continue;
      // If-Match and If-Range compare strongly, If-None-Match weakly.
      expect([await status({ 'If-Match': etag }), await status({ 'If-Match': `W/${etag}` })]).toEqual([full, 412]);
      expect(await status({ 'If-None-Match': `W/${etag}` })).toBe(304);
      expect(await status({ 'If-Range': `W/${etag}` })).toBe(200);
    }
  });

  it('distinguish the ETag of the JSON representation, and accept it for writes', async () => {
    const key = '/v1/keys/text';
    const json = { Accept: 'application/json' };
    await ask('PUT', key, 'plain');
    const [bytes, form] = [await ask('GET', key), await ask('GET', key, undefined, json)];
    const [tag, formTag] = [bytes, form].map(({ headers }) => headers.get('etag') as string) as [string, string];
    expect([bytes.text, form.text, tag === formTag]).toEqual(['plain', '"plain"', false]);
    expect(await statusOf('GET', key, undefined, { 'If-None-Match': formTag })).toBe(200);
    expect(await statusOf('GET', key, undefined, { ...json, 'If-None-Match': formTag })).toBe(304);
    expect(await statusOf('PUT', key, 'x', { 'If-None-Match': formTag })).toBe(412);
    expect(await statusOf('PUT', key, 'new', { 'If-Match': formTag })).toBe(204);
    expect(await statusOf('DELETE', key, undefined, { 'If-Match': formTag })).toBe(412);
  });

  it('are honored or refused by POST, never ignored', async () => {
    await ask('PUT', '/v1/keys/log', 'a');
    expect(await statusOf('POST', '/v1/keys/log:append', 'b', { 'If-Match': '"other"' })).toBe(400);
    expect(await statusOf('POST', '/v1/keys/fresh', 'b', { 'If-Match': '*' })).toBe(412);
    expect(await statusOf('POST', '/v1/keys/fresh', 'b', { 'If-None-Match': '*' })).toBe(201);
    expect(await statusOf('POST', '/v1/keys/fresh', 'b', { 'If-None-Match': '*' })).toBe(412);
    expect((await ask('GET', '/v1/keys/log')).text).toBe('a');
  });

  it.each(['/', '/docs', '/openapi.json'])('apply to %s', async (path) => {
    const etag = (await ask('GET', path)).headers.get('etag') as string;
    expect(await statusOf('GET', path, undefined, { 'If-None-Match': `"other", ${etag}` })).toBe(304);
    expect(await statusOf('GET', path, undefined, { 'If-Match': '"other"' })).toBe(412);
  });
});

describe('headers', () => {
  it('are the same for HEAD and GET', async () => {
    await ask('PUT', '/v1/keys/h?ttl=100', 'x');
    await ask('PUT', '/v1/keys/hl?ttl=100', LONG);
    const named = async (method: string, path: string) => {
      const { headers } = await ask(method, path);
      return [...headers.keys()].filter((name) => !/^(date|connection|keep-alive)$/.test(name));
    };
    const lengthOf = async (method: string, path: string) => (await ask(method, path)).headers.get('content-length');
    for (const path of ['/v1/keys/h', '/v1/keys/hl', '/v1/keys/none', '/v1/keys?count=1', '/docs', '/v1/cluster']) {
      expect(await named('HEAD', path), path).toEqual(await named('GET', path));
      expect(await lengthOf('HEAD', path), path).toBe(await lengthOf('GET', path));
    }
  });

  it('Accept with q=0 excludes a type, and Range applies to JSON', async () => {
    await ask('PUT', '/v1/keys/accepted', '[1,2]');
    const with_ = (Accept: string, more = {}) => ask('GET', '/v1/keys/accepted', undefined, { Accept, ...more });
    expect((await with_('application/octet-stream;q=0, */*')).headers.get('content-type')).toBe('application/json');
    expect((await with_('application/json;q=0, application/octet-stream;q=0')).status).toBe(406);
    const part = await with_('application/json', { Range: 'BYTES=1-99999999999999999999' });
    expect([part.status, part.text]).toEqual([206, '1,2]']);
  });

  it('a JSON media type strips the byte-order mark', async () => {
    const type = { 'Content-Type': 'application/json; charset="UTF-8"' };
    const marked = '\ufeff{"a":1}';
    // An ETag would claim that the body was stored unchanged.
    expect((await ask('PUT', '/v1/keys/marked', marked, type)).headers.get('etag')).toBeNull();
    expect((await ask('GET', '/v1/keys/marked')).bytes).toEqual(Buffer.from('{"a":1}'));
    await ask('PUT', '/v1/keys/marked', marked);
    expect((await ask('GET', '/v1/keys/marked', undefined, { Accept: 'application/json' })).text).toBe('{"a":1}');
    expect((await ask('POST', '/v1/commands', '\ufeff["EXISTS","marked"]', type)).text).toBe('{"result":1}\n');
    const patch = { 'Content-Type': 'application/merge-patch+json' };
    expect(await statusOf('PATCH', '/v1/keys/marked', '\ufeff{"b":2}', patch)).toBe(204);
    expect((await ask('GET', '/v1/keys/marked')).text).toBe('{"a":1,"b":2}');
  });

  it('Expect gets no 100 Continue if the request is refused', async () => {
    const head = (path: string, more: string) =>
      `PUT ${path} HTTP/1.1\r\nHost: localhost\r\n${more}Expect: 100-continue\r\nContent-Length: 2\r\n\r\n`;
    expect(await raw(head('/v1/keys/e', ''))).toMatch(/^HTTP\/1\.1 401 /);
    const login = 'Authorization: Bearer s3cret\r\n';
    expect(await raw(head('/v1/keys/e?x=1', login))).toMatch(/^HTTP\/1\.1 400 /);
    expect(await raw(`${head('/v1/keys/e', `${login}Connection: close\r\n`)}ok`)).toMatch(
      /^HTTP\/1\.1 100 [\s\S]*\r\n\r\nHTTP\/1\.1 201 /,
    );
  });

  it('errors carry WWW-Authenticate, Allow, Upgrade and standard titles', async () => {
    const { status, headers, text } = await http().ask('GET', '/v1/keys/a');
    expect([status, headers.get('www-authenticate')]).toEqual([401, expect.stringContaining('Bearer')]);
    expect(JSON.parse(text)).toMatchObject({ title: 'Unauthorized', detail: expect.stringContaining('password') });
    expect(JSON.parse((await ask('POST', '/v1/keys:batch', '{', { 'Content-Type': 'text/plain' })).text).title).toBe(
      'Unsupported Media Type',
    );
    for (const path of ['/v1/keys', '/v1/commands', '/dashboard/commands', '/docs']) {
      const [options, wrong] = [await ask('OPTIONS', path), await ask('PURGE', path)];
      expect([options.status, wrong.status, wrong.headers.get('allow')]).toEqual([
        204,
        405,
        options.headers.get('allow'),
      ]);
    }
    const upgrade = await ask('GET', '/v1/socket');
    expect([upgrade.status, upgrade.headers.get('upgrade')]).toEqual([426, 'websocket']);
  });
});

describe('targets and hosts', () => {
  it.each([
    ['OPTIONS / HTTP/1.0', 204],
    ['OPTIONS * HTTP/1.0', 204],
    ['GET /readyz HTTP/1.0', 200],
    ['HEAD /livez HTTP/1.0', 200],
    ['GET /v1/keys/a HTTP/1.0', 401],
    ['GET /livez HTTP/1.0\r\nHost: evil.example', 421],
  ])('answers a load balancer: %s', async (request, status) => {
    expect(await raw(`${request}\r\n\r\n`)).toMatch(new RegExp(`^HTTP/1\\.1 ${status} `));
  });

  it('prefers the host of an absolute-form target', async () => {
    const status = async (target: string, host: string, more = '') => {
      const text = await raw(`GET ${target} HTTP/1.1\r\nHost: ${host}\r\n${more}Connection: close\r\n\r\n`);
      return Number(text.slice(9, 12));
    };
    expect(await status('http://localhost:1/livez', 'evil.example')).toBe(200);
    expect(await status('http://evil.example/livez', 'localhost')).toBe(421);
    expect(await status('http://localhost@evil.example/livez', 'localhost')).toBe(421);
    expect(await status('http://localhost?x=1', 'localhost', 'Authorization: Bearer s3cret\r\n')).toBe(400);
    expect(await status('HTTP://me@localhost/v1/keys?count=1', 'x', 'Authorization: Bearer s3cret\r\n')).toBe(200);
  });
});
