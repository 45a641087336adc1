/**
 * A newcomer's path through the README and the first guides: their examples run as they are written, on free ports and
 * in a directory of their own. What needs root or the registry is left out; the systemd unit's command line runs instead.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePort } from '../support/free-port.js';
import { isInstalled } from '../support/installed.js';
import { waitFor } from '../support/wait.js';

const ROOT = join(import.meta.dirname, '../../');
const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');
const PAGES = ['README.md', 'docs/guide/start.md', 'docs/guide/load.md', 'docs/reference/forming-a-cluster.md']
  .map(read)
  .join('\n');
const PORT = /\b(6379|8080|11211|1?70\d\d)\b/g;
const READY = 'Ready to accept connections';

const ports = new Map<string, number>();
const onFreePorts = (text: string) => text.replace(PORT, (port) => String(ports.get(port)));
/** The default peer port, the client port plus 10000, may be taken. */
const withPeerPorts = (script: string) => script.replace(/--port (\d+)/g, '$& --cluster-port 1$1');
const shells: { readonly child: ChildProcess; readonly closed: Promise<unknown> }[] = [];
let folder: string;

/** The first block of a language after `marker`. */
function block(marker: string, language = 'sh'): string {
  expect(PAGES).toContain(marker);
  const blocks = [...PAGES.slice(PAGES.indexOf(marker)).matchAll(/^```(\w*)\n(.*?)^```/gms)];
  return blocks.find((found) => found[1] === language)?.[2] as string;
}

/** Starts a shell in a process group of its own, so that its background jobs can be ended with it. */
function start(script: string, variables: Record<string, string> = {}) {
  // Without its scripts `npm start` does not build, which would disturb other tests.
  const env = {
    PATH: process.env.PATH,
    HOME: folder,
    npm_config_ignore_scripts: 'true',
    npm_config_update_notifier: 'false',
    ...variables,
  };
  const child = spawn('bash', ['-e', '-c', `ringshard() { node dist/main.js "$@"; }\n${script}`], {
    cwd: folder,
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const shell = { child, output: '', errors: '', exited: once(child, 'exit'), closed: once(child, 'close') };
  child.stdout.on('data', (text) => {
    shell.output += text;
  });
  child.stderr.on('data', (text) => {
    shell.errors += text;
  });
  shells.push(shell);
  return shell;
}

function endGroup({ pid }: ChildProcess): void {
  try {
    process.kill(-(pid as number), 'SIGKILL');
  } catch {
    // All its processes have ended.
  }
}

async function run(script: string, variables?: Record<string, string>): Promise<string> {
  const shell = start(onFreePorts(script), variables);
  const [code] = await shell.exited;
  endGroup(shell.child);
  await shell.closed;
  expect(code, shell.output + shell.errors).toBe(0);
  return shell.output;
}

async function serve(script: string, variables?: Record<string, string>) {
  const shell = start(script, variables);
  await waitFor(() => shell.output.includes(READY) || shell.child.exitCode !== null);
  expect(shell.output + shell.errors).toContain(READY);
  return shell;
}

const runProgram = (text: string) => run(`node --input-type=module <<'END'\n${text}END`);

describe.skipIf(!['redis-cli', 'curl'].every(isInstalled))('the README and the first guides', () => {
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ringshard-readme-'));
    for (const name of ['dist', 'node_modules']) symlinkSync(join(ROOT, name), join(folder, name));
    copyFileSync(join(ROOT, 'package.json'), join(folder, 'package.json'));
    for (const port of new Set(withPeerPorts(PAGES).match(PORT))) ports.set(port, await freePort());
    const line = /^npm ci && (npm start.*?) +#/.exec(block('# ringshard'))?.[1] as string;
    const variables = { RINGSHARD_PORT: '6379', RINGSHARD_HTTP_PORT: '8080', RINGSHARD_MEMCACHED_PORT: '11211' };
    await serve(line, JSON.parse(onFreePorts(JSON.stringify(variables))));
  });
  afterAll(async () => {
    for (const { child } of shells) endGroup(child);
    await Promise.all(shells.map(({ closed }) => closed));
    rmSync(folder, { recursive: true });
  });

  it('serves the first commands, the first program and the pages that it links to', async () => {
    // Not every machine has nc. Bash can open the connection too.
    const script = block('## Clients').replace(/(.*) \| nc (\S+) (\d+)/, 'exec 3<>/dev/tcp/$2/$3; $1 >&3; cat <&3');
    expect(await run(script)).toBe('OK\nhello\n2\n2\nVALUE greeting 0 5\r\nhello\r\nEND\r\n');
    expect(await runProgram(block('## Clients', 'js'))).toBe('hello\n');
    expect(await run(block('## HTTP'))).toBe(block('## HTTP', ''));
    const links = PAGES.match(/(?<=[(<])http:\/\/localhost:8080[\w/]*/g) ?? [];
    expect(links.length).toBeGreaterThan(2);
    for (const link of links) expect((await fetch(onFreePorts(link))).status, link).toBe(200);
  });

  it.concurrent('runs a server in a test', async () => {
    expect(await runProgram(block('Or start one yourself', 'js'))).toBe('null\n');
  });

  it.skipIf(!isInstalled('redis-server'))('compares a recording on Redis and ringshard', async () => {
    const [record, start, replay] = PAGES.slice(PAGES.indexOf('## Would it help me?')).match(
      /(?<=```sh\n)[^`]*/g,
    ) as string[];
    const [copy, monitor] = (record as string).replaceAll('-h cache.example', '-p 6379').split('\n');
    const script = `redis-cli -p 6379 SET copied 1; ${copy}
${monitor} &
until grep -qs copied traffic.txt; do redis-cli -p 6379 MGET absent copied; sleep 0.1; done; kill $!
${start}
until redis-cli -p 7021 PING && redis-cli -p 7022 PING; do sleep 0.1; done
${replay}`;
    const output = await run(script, { RINGSHARD_HTTP_PORT: '0', RINGSHARD_MEMCACHED_PORT: '0' });
    expect(output).toMatch(/^misses +50\.0 % +50\.0 %/m);
    expect(output).toMatch(/^resident memory +[\d.]+ MiB +[\d.]+ MiB/m);
  });

  it.each(['A cache', 'A store'])('%s starts on three nodes with one list', async (kind) => {
    const title = `## ${kind} on three nodes`;
    const output = await run(withPeerPorts(block(title)), { RINGSHARD_HTTP_PORT: '0', RINGSHARD_MEMCACHED_PORT: '0' });
    const shown = block(title, '').replaceAll('"', '').split('\n');
    expect(output.split('\n')).toEqual(expect.arrayContaining(shown));
  });

  it.concurrent('starts a group with peers', async () => {
    expect(await run(block('## A group with `peers`'))).toMatch(/^OK\n(.*\n)*hello\n(.*\n)*.*leader/m);
  });

  it.concurrent('grows a cluster', async () => {
    expect(await run(withPeerPorts(block('## One node first')))).toMatch(/^OK$/m);
  });

  it.concurrent('writes a load report', async () => {
    await run(block('# Load tests').replace('--duration 10s', '--duration 100ms --keys 1000'));
    expect(readFileSync(join(folder, 'report.html'), 'utf8')).toContain('Load test of');
  });

  it.concurrent("keeps data over a restart with the systemd unit's command and configuration", async () => {
    const copied = block('**As a store**').match(/examples\/\S+/g) ?? [];
    const [conf, unit] = copied.map(read) as [string, string];
    const [port, httpPort] = [await freePort(), await freePort()];
    const state = `/var/lib/${/^StateDirectory=(.*)/m.exec(unit)?.[1]}`;
    expect(conf).toContain(`\ndir ${state}\n`);
    const local = conf.replace(state, mkdtempSync(join(folder, 'state-')));
    writeFileSync(
      join(folder, 'ringshard.conf'),
      `${local.replace('port 6379', `port ${port}`)}http-port ${httpPort}\n`,
    );
    const command = `exec ${/^ExecStart=(.*)/m.exec(unit)?.[1]}`
      .replace('/usr/local/bin/ringshard', 'node dist/main.js')
      .replace('/etc/', './');
    const first = await serve(command);
    const ask = (words: string) => run('redis-cli -p $PORT $WORDS', { PORT: `${port}`, WORDS: words });
    expect(await ask('set kept yes')).toBe('OK\n');
    first.child.kill('SIGHUP');
    first.child.kill('SIGTERM');
    expect(await first.exited).toEqual([0, null]);
    expect(first.output).not.toMatch(/\d # /);
    await serve(command);
    await waitFor(async () => (await ask('get kept')) === 'yes\n');
  });
});
