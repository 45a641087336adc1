/** Upstash's REST protocol on the wire. Its clients are in test/ecosystem. */
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { createServer, type EmbeddedServer } from 'ringshard';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';

const READ_ONLY = 'only-reads';
const log: string[] = [];
let server: EmbeddedServer;

beforeAll(async () => {
  server = await createServer({
    ...{ upstashPort: 'any', upstashReadonlyToken: READ_ONLY, httpApi: 'off', httpBodyLimit: '1mb' },
    ...{ loglevel: 'debug', onLog: (line: string) => log.push(line) },
  });
  return () => server.close();
});

interface Sent {
  readonly token?: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** An array is sent as JSON. */
function send(path: string, body?: unknown[] | string | Buffer, sent: Sent = {}, to = server): Promise<Response> {
  const { token = to.upstashToken, method = body === undefined ? 'GET' : 'POST', headers } = sent;
  return fetch(to.upstashUrl + path, {
    method,
    headers: { ...(token === '' ? {} : { Authorization: `Bearer ${token}` }), ...headers },
    body: Array.isArray(body) ? JSON.stringify(body) : Buffer.isBuffer(body) ? new Uint8Array(body) : (body ?? null),
  });
}

async function ask(...request: Parameters<typeof send>): Promise<[number, unknown]> {
  const response = await send(...request);
  return [response.status, await response.json()];
}

const ok = (result: unknown) => [200, { result }];
const error = (pattern: RegExp) => ({ error: expect.stringMatching(pattern) });

/** Returns a function that reads until the stream contains `end`, or is closed. */
async function listen(path: string, sent?: Sent, to = server): Promise<(end?: string) => Promise<string>> {
  const response = await send(path, '[]', sent, to);
  expect(response.headers.get('content-type')).toMatch(/^text\/event-stream/);
  const reader = (response.body as ReadableStream).pipeThrough(new TextDecoderStream()).getReader();
  onTestFinished(() => reader.cancel().catch(() => {}));
  let text = '';
  return async (end) => {
    while (end === undefined || !text.includes(end)) {
      const { done, value } = await reader.read();
      if (done) break;
      text += value;
    }
    // Without heartbeats.
    return text.replace(/^:\n\n/gm, '');
  };
}

describe('commands', () => {
  it('come as JSON, and numbers keep their digits', async () => {
    expect(await ask('/', '["MSET","n",9007199254740992,"flag",true,"half","\\ud83d"]')).toEqual(ok('OK'));
    expect(await (await send('/', ['INCR', 'n'])).text()).toBe('{"result":9007199254740993}');
    expect(await ask('/', ['MGET', 'flag', 'half', 'none'])).toEqual(ok(['true', '\ufffd', null]));
    expect(await ask('/', ['INCR', 'flag'])).toEqual([400, error(/^ERR value is not an integer/)]);
  });

  it('come in the path, then the body, then the query', async () => {
    expect(await ask('/hset/a%2Fb/f/v')).toEqual(ok(1));
    expect(await ask('/', ['HGETALL', 'a/b'])).toEqual(ok(['f', 'v']));
    expect(await ask(`/set/p?EX=600&_token=${server.upstashToken}&NX`, 'text', { token: '' })).toEqual(ok('OK'));
    expect(await ask('/set/p?NX', 'other', { method: 'PUT' })).toEqual(ok(null));
    expect(await ask('/get/p/')).toEqual(ok('text'));
    expect(await ask('/persist/p')).toEqual(ok(1));
  });

  it('fail one by one in a pipeline', async () => {
    const commands = [['SET', 'c', 1], ['SELECT', 1], ['GET', null], [], ['NOPE'], ['UNLINK'], ['INCR', 'c']];
    const errors = [/^ERR select/, /^ERR an argument/, /^ERR empty/, /^ERR unknown/].map(error);
    expect(await ask('/pipeline', commands)).toEqual([
      200,
      [{ result: 'OK' }, ...errors, { result: 0 }, { result: 2 }],
    ]);
  });

  it('keep their order in a long pipeline', async () => {
    const replies = Array.from({ length: 2500 }, (_, i) => ({ result: i + 1 }));
    expect(await ask('/pipeline', Array(2500).fill(['INCR', 'long']))).toEqual([200, replies]);
  });

  it('run all or none in a transaction', async () => {
    const incr = ['INCR', 't'];
    for (const refused of [['GET'], ['WATCH', 't'], ['EXEC']])
      expect(await ask('/multi-exec', [incr, refused])).toEqual([400, error(/^ERR /)]);
    const replies = [{ result: 1 }, { result: 0 }, error(/^WRONGTYPE/), { result: 2 }];
    expect(await ask('/multi-exec', [incr, ['UNLINK'], ['LPOP', 't'], incr])).toEqual([200, replies]);
  });

  it('do not block, and do not count as local', async () => {
    expect(await ask('/blpop/none/0')).toEqual(ok(null));
    expect(await ask('/debug/sleep/0')).toEqual([400, error(/DEBUG command not allowed/)]);
  });
});

describe('responses', () => {
  const bytes = Buffer.from([0xff, 0, 13, 10]);
  const base64 = { headers: { 'Upstash-Encoding': 'base64' } };
  const resp2 = { headers: { 'Upstash-Response-Format': 'resp2' } };

  it('are in base64, except errors and the reply OK', async () => {
    expect(await ask('/set/bytes', bytes, base64)).toEqual(ok('OK'));
    expect(await ask('/get/bytes', undefined, base64)).toEqual(ok(bytes.toString('base64')));
    const script = "return {{redis.status_reply('OK')}, {}, 1}";
    expect(await ask('/', ['EVAL', script, 0], base64)).toEqual(ok([['T0s='], [], 1]));
    expect(await ask('/get', undefined, base64)).toEqual([400, error(/^ERR wrong number/)]);
  });

  it('are in RESP2, except those of transactions', async () => {
    await send('/set/raw', bytes);
    const response = await send('/pipeline', [['PING'], ['MGET', 'raw', 'none'], ['STRLEN', 'raw'], ['GET']], resp2);
    expect(Buffer.from(await response.arrayBuffer()).toString('latin1')).toBe(
      "+PONG\r\n*2\r\n$4\r\n\xff\0\r\n\r\n$-1\r\n:4\r\n-ERR wrong number of arguments for 'get' command\r\n",
    );
    expect(await ask('/multi-exec', [['PING']], resp2)).toEqual([200, [{ result: 'PONG' }]]);
    expect(await ask('/ping', '', { headers: { ...resp2.headers, ...base64.headers } })).toEqual([
      400,
      error(/base64/),
    ]);
  });

  it('may be long or deep', async () => {
    const value = 'é"'.repeat(100_000);
    await send('/', ['SET', 'large', value]);
    expect(await ask('/get/large')).toEqual(ok(value));
    const deep = await send('/', ['EVAL', 'local t = {} for i = 2, 7000 do t = {t} end return t', 0]);
    expect(await deep.text()).toBe(`{"result":${'['.repeat(7000)}${']'.repeat(7000)}}`);
  });

  it('have a new sync token after a write', async () => {
    const tokenOf = async (path: string) => (await send(path)).headers.get('upstash-sync-token');
    expect(await tokenOf('/get/s')).not.toBe(await tokenOf('/set/s/1'));
  });

  it.each<[string, number, ...Parameters<typeof send>]>([
    ['broken JSON', 400, '/', '["GET",'],
    ['no body', 400, '/'],
    ['an object', 400, '/', '{}'],
    ['a flat pipeline', 400, '/pipeline', ['GET', 'a']],
    ['deep nesting', 400, '/pipeline', '['.repeat(500_000)],
    ['invalid UTF-8', 400, '/', Buffer.from('["GET","\xff"]', 'latin1')],
    ['a bad escape', 400, '/get/%zz'],
    ['an unknown encoding', 400, '/ping', '', { headers: { 'Upstash-Encoding': 'hex' } }],
    ['no channel', 400, '/subscribe'],
    ['a token that is no base64', 401, '/ping', '', { token: '%%%' }],
    ['DELETE', 405, '/del/a', '', { method: 'DELETE' }],
    ['too many commands', 413, '/pipeline', Array(100_001).fill([])],
  ])('report %s', async (_, status, ...request) => {
    expect(await ask(...request)).toEqual([status, error(/^(ERR|WRONGPASS) /)]);
    expect(await ask('/ping')).toEqual(ok('PONG'));
  });

  it.each([
    ['any host name', { Host: 'redis:8079' }, 200, '{"result":"PONG"}'],
    ['an oversized body, before it is sent', { 'Content-Length': 2 ** 30 }, 413, '{"error":"ERR '],
  ])('answer %s', async (_, headers, status, start) => {
    const request = get(`${server.upstashUrl}/ping?_token=${server.upstashToken}`, { method: 'POST', headers });
    onTestFinished(() => void request.destroy());
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    expect([response.statusCode, (await response.toArray()).join('')]).toEqual([
      status,
      expect.stringContaining(start),
    ]);
  });
});

describe('tokens', () => {
  it('are required', async () => {
    for (const token of ['', 'wrong', btoa('default:any')])
      expect(await ask('/ping', '', { token })).toEqual([401, error(/^WRONGPASS/)]);
    await expect(createServer({ upstashPort: 'any', upstashToken: '' })).rejects.toThrow('needs an upstash-token');
  });

  it('may be read-only', async () => {
    const sent = { token: READ_ONLY };
    await send('/set/r/1');
    expect(await ask('/get/r', '', sent)).toEqual(ok('1'));
    expect(await ask('/', ['EVAL_RO', "return redis.call('get', 'r')", 0], sent)).toEqual(ok('1'));
    for (const path of ['/del/r', '/getex/r', '/keys/*', '/config/get/*', '/eval/return/0', '/publish/a/b'])
      expect(await ask(path, '', sent)).toEqual([400, error(/^NOPERM/)]);
    expect(await ask('/monitor', '', sent)).toEqual([403, error(/^NOPERM/)]);
  });

  it("have an ACL user's rights, as long as the user has the password", async () => {
    await send('/', ['ACL', 'SETUSER', 'a:pp', 'on', '>pä:ss', '~app:*', '&app', '+get', '+subscribe']);
    expect(await ask('/acl/resttoken/a:pp/wrong')).toEqual([400, error(/^ERR wrong password/)]);
    const [, body] = await ask('/', ['ACL', 'RESTTOKEN', 'a:pp', 'pä:ss']);
    const sent = { token: (body as { result: string }).result };
    expect(await ask('/get/app:1', '', sent)).toEqual(ok(null));
    expect(await ask('/get/other', '', sent)).toEqual([400, error(/^NOPERM/)]);
    for (const path of ['/subscribe/other', '/monitor'])
      expect(await ask(path, '', sent)).toEqual([403, error(/^NOPERM/)]);
    await send('/', ['ACL', 'SETUSER', 'a:pp', 'resetpass', '>new']);
    expect(await ask('/get/app:1', '', sent)).toEqual([401, error(/^WRONGPASS/)]);
  });

  it('can be replaced, and reach no log', async () => {
    const old = server.upstashToken;
    await send('/config/set/slowlog-log-slower-than/0');
    const read = await listen('/monitor');
    await read('OK');
    expect(await ask(`/config/set/upstash-token/new-token?_token=${old}`, '', { token: '' })).toEqual(ok('OK'));
    expect(await ask('/ping', '', { token: old })).toEqual([401, error(/^WRONGPASS/)]);
    await send('/echo/last');
    const logs = JSON.stringify([log, await read('last'), await ask('/slowlog/get/100'), await ask('/acl/log')]);
    expect(logs).toContain('upstash-token');
    for (const token of [old, 'new-token']) expect(logs).not.toContain(token);
  });
});

describe('event streams', () => {
  it('carry messages, whose further lines cannot pass for one', async () => {
    const read = await listen('/subscribe/a/b', { token: READ_ONLY });
    await send('/publish/b', 'one\nmessage,a,two\r\n end');
    expect(await read('end\n\n')).toBe(
      'data: subscribe,a,1\n\ndata: subscribe,b,2\n\ndata: message,b,one\ndata:message,a,two\ndata:  end\n\n',
    );
  });

  it("carry MONITOR's lines, and end with the server", async () => {
    const own = await createServer({ upstashPort: 'any' });
    onTestFinished(() => own.close());
    const read = await listen('/monitor', {}, own);
    await read('OK');
    await send('/get/k', undefined, {}, own);
    await read('"k"');
    await own.close();
    expect(await read()).toMatch(/^data: "OK"\n\ndata: \d+\.\d+ \[0 \S+\] "get" "k"\n\n$/);
  });
});
