/** Each tool, pointed at something that is not a Redis port, fails with one line and reports no success. */
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { ReplyParser } from '../../dist/acceptor/clients/in-process/reply-parser.js';
import { askChange } from '../../dist/cli/cluster/ask.js';
import { runCluster } from '../../dist/cli/cluster/main.js';
import { runScript } from '../../dist/cli/run-script/main.js';
import { Dialer } from '../../dist/cli/shared/dialer.js';
import { addressOf } from '../../dist/cli/transfer/address.js';
import { Link } from '../../dist/cli/transfer/link.js';
import { runTransfer } from '../../dist/cli/transfer/main.js';
import { freePort } from '../support/free-port.js';
import { type ServerProcess, startServer } from '../support/server-process.js';
import { useTls } from '../support/tls.js';

const CLUSTER =
  'status,status --json,wait --timeout 0,spread,drain a,drain a --undo,forget g,add b 127.0.0.1:1,remove a,recover,promote a,quorum 1,transfer a,snapshot';
const TOOLS = [
  ...CLUSTER.split(',').map((words) => `cluster ${words} --url BAD`),
  ...['export BAD ./out.rdb', 'backup BAD ./out', 'restore ./backup BAD', 'restore ./backup BAD --replace'],
  ...['import ./dump.rdb BAD', 'import BAD GOOD', 'import GOOD BAD', 'import --follow BAD GOOD'],
  'script run ./script.lua --url BAD',
];

const tls = useTls();
const dialer = new Dialer(undefined);
const ports = { http: 0, memcached: 0, peer: 0 };
const urlOf = (port: number) => `redis://127.0.0.1:${port}`;
let folder: string;
let server: ServerProcess;

async function run(line: string, bad = '') {
  const urls: Record<string, string> = { BAD: bad, GOOD: urlOf(server.port) };
  const [tool, ...args] = line
    .split(' ')
    .map((word) => (word.startsWith('./') ? join(folder, word) : (urls[word] ?? word)));
  const said = { out: '', error: '' };
  const output = { out: (text: string) => (said.out += text), error: (text: string) => (said.error += text) };
  const own = { cluster: runCluster, script: runScript }[tool as string];
  const code = await (own?.(args, {}, output) ?? runTransfer(tool as 'import', args, {}, output));
  return { code, ...said };
}

/** The tools that report a success, leave a file, or fail by an accident of JavaScript. */
async function faultsAt(url: string, tools = TOOLS): Promise<string[]> {
  const faults: string[] = [];
  for (const line of tools) {
    const { code, out, error } = await run(line, url);
    const isClear =
      /^ringshard \w+: [ -~]+\n$/.test(error) && !/undefined|NaN|JSON|iterable|not a function|of null/.test(error);
    if (code === 0 || out !== '' || !isClear || existsSync(join(folder, 'out.rdb')))
      faults.push(`${line}: ${code} ${out}${error}`);
  }
  return faults;
}

/** Resolves to the URL of a server that calls `answer` with the name of each command. */
async function mock(answer: (socket: Socket, name: string) => void): Promise<string> {
  const listener = createServer((socket) => {
    const reply = (words: unknown) => answer(socket, String((words as string[])[0]));
    const parser = new ReplyParser({ wantsBytes: () => false, reply, push: () => {} });
    socket.on('data', (chunk: Buffer) => parser.feed(chunk)).on('error', () => {});
  }).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  onTestFinished(() => void listener.close());
  return urlOf((listener.address() as AddressInfo).port);
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'ringshard-wrong-port-'));
  Object.assign(ports, { http: await freePort(), memcached: await freePort(), peer: await freePort() });
  const cluster = { 'cluster-enabled': 'yes', 'node-id': 'a', peers: `a=127.0.0.1:${ports.peer}` };
  server = await startServer({
    ...cluster,
    dir: folder,
    dbfilename: 'own.rdb',
    'http-port': ports.http,
    'memcached-port': ports.memcached,
  });
  writeFileSync(join(folder, 'script.lua'), "return redis.call('SET', KEYS[1], 1)");
  for (const line of [
    'cluster wait GOOD',
    'script run ./script.lua key --url GOOD',
    'export GOOD ./dump.rdb',
    'backup GOOD ./backup',
  ]) {
    expect(await run(line)).toMatchObject({ code: 0, error: '' });
  }
});

afterAll(async () => {
  await server.kill();
  rmSync(folder, { recursive: true });
});

it.each(['http', 'memcached', 'peer'] as const)('the %s port', async (name) => {
  expect(await faultsAt(urlOf(ports[name]))).toEqual([]);
  expect((await run('cluster remove a BAD', urlOf(ports[name]))).error).toContain('is this the Redis port');
});

it('a TLS port without TLS, and the reverse', async () => {
  expect(await faultsAt(String((await tls.start()).tlsUrl).replace('rediss', 'redis'))).toEqual([]);
  for (const port of [server.port, ports.http]) expect(await faultsAt(`rediss://127.0.0.1:${port}`)).toEqual([]);
});

it.each(['', '$5\r\nOK'])('a server that closes after %j', async (bytes) =>
  expect(await faultsAt(await mock((socket) => socket.end(bytes)))).toEqual([]),
);

it.each([
  '\0\x1b[2J',
  '$x\r\n',
  '$99999999999999999\r\n',
  '*1\r\n?\r\n',
  '+QUEUED\r\n',
  ':1\r\n',
  '$-1\r\n',
  '*0\r\n',
  '$2\r\n{}\r\n',
])('a server that answers everything but PING with %j', async (bytes) => {
  const url = await mock((socket, name) => socket.write(name === 'PING' ? '+PONG\r\n' : bytes));
  // A script may return anything.
  expect(
    await faultsAt(
      url,
      TOOLS.filter((line) => !line.startsWith('script ')),
    ),
  ).toEqual([]);
});

it.each(['+QUEUED', ':1', '$-1'])('a server that answers only SET with %j', async (reply) => {
  const replies: Record<string, string> = { PING: '+PONG', SELECT: '+OK', SET: reply };
  const url = await mock((socket, name) => socket.write(`${replies[name] ?? '-ERR unknown command'}\r\n`));
  const error = expect.stringContaining('unexpected reply to SET');
  expect(await run('import ./dump.rdb BAD --skip-evicted', url)).toEqual({ code: 1, out: '', error });
});

it('a silent server', async () => {
  const target = { ...addressOf(await mock(() => {})), dialer };
  await expect(askChange(target, ['RAFT', 'SNAPSHOT'], 20)).rejects.toThrow('no answer');
});

it("a callback's exception rejects the wait", () =>
  Link.use(addressOf(urlOf(server.port)), dialer, async (link) => {
    link.send(['PING'], () => {
      throw new Error('disk full');
    });
    await expect(link.answered()).rejects.toThrow('disk full');
  }));
