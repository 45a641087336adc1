/** Other languages' clients from Debian, as their users run them. `npm run sites` installs them. */
import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Diskless } from '../../support/diskless.js';
import { pathOf } from '../../support/frameworks.js';
import { freePort } from '../../support/free-port.js';
import { startServer } from '../../support/server-process.js';
import { LONG } from './deploy.js';

/** Another Python on the PATH would not see Debian's packages. */
const PYTHON = '/usr/bin/python3';
const PAIRS = 5000;
/** A leaked socket would soon use this up. */
const OPTIONS = { maxmemory: '256mb', 'http-max-connections': 20 };

const works = (program: string, ...args: string[]) => spawnSync(program, args).status === 0;
const fixture = (name: string) => pathOf(`test/fixtures/clients/${name}`);

async function linesOf(program: string, ...args: (string | number)[]): Promise<string[]> {
  const { stdout } = await promisify(execFile)(program, args.map(String), LONG);
  return stdout.trim().split('\n');
}

async function oneServer() {
  const http = await freePort();
  const server = await startServer({ ...OPTIONS, 'http-port': http }, { args: ['cache'] });
  return { client: server.port, http, end: () => server.kill() };
}

async function threeNodes() {
  const cluster = await Diskless.make(3, 1, OPTIONS);
  for (const node of cluster.nodes) node.command = ['cache'];
  await (await cluster.heal()).settle();
  const { client = 0, http = 0 } = cluster.nodes[0]?.ports ?? {};
  return { client, http, end: () => cluster.end() };
}

describe.each([
  ['ringshard cache', oneServer],
  ['three nodes', threeNodes],
])('%s', LONG, (_, start) => {
  let server: Awaited<ReturnType<typeof start>>;
  const url = () => `http://127.0.0.1:${server.http}`;
  beforeAll(async () => {
    server = await start();
  }, LONG.timeout);
  afterAll(() => server?.end());

  it.skipIf(!works(PYTHON, '-c', 'import redis'))('completes the long pipelines of redis-py', async () => {
    const lines = await linesOf(PYTHON, fixture('pipelines.py'), server.client, 300_000, PAIRS);
    expect(lines).toEqual(['300000', `${PAIRS}`, `${PAIRS}`]);
  });

  it.skipIf(!works('php', '--ri', 'redis'))('completes a long pipeline of phpredis', async () => {
    expect(await linesOf('php', fixture('pipelines.php'), server.client, PAIRS)).toEqual([`${PAIRS}`]);
  });

  it.skipIf(!works('ruby', '-e', 'require "redis"'))('completes a long pipeline of redis-rb', async () => {
    expect(await linesOf('ruby', fixture('pipelines.rb'), server.client, PAIRS)).toEqual([`${PAIRS}`]);
  });

  it.skipIf(!works('javac', '-version'))("serves Java's HttpClient", async () => {
    expect(await linesOf('java', fixture('Requests.java'), url(), 200)).toEqual(['200']);
    expect((await fetch(`${url()}/livez`)).status).toBe(200);
  });

  it.skipIf(!works('curl', '--http2', '--version'))('serves curl --http2 on one connection', async () => {
    const request = ['--http2', '--silent', '--write-out', ' %{http_code} %{num_connects}\n', `${url()}/v1/keys/curl`];
    const lines = await linesOf('curl', '-X', 'PUT', '--data-binary', 'value', ...request, '--next', ...request);
    expect(lines).toEqual(['201 1', 'value 200 0']);
  });
});
