/** Spawns servers on loopback and waits until they accept connections. */

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { fileOf, type RedisPeer } from '../../test/support/installed.js';
import { adopt, onEnd, stopChild } from './children.js';
import { canConnect, freePort } from './ports.js';

const READY = 'Ready to accept connections';
const POLL_MS = 20;
/** Generous, because the machine may be busy. It only catches hangs. */
const START_LIMIT_MS = 120_000;
/** Characters of a server's output that are kept for error messages. */
const TAIL_LENGTH = 2000;

export interface RunningServer {
  readonly name: string;
  readonly pid: number;
  /** The processes whose CPU time counts, if it has several. */
  readonly pids?: readonly number[];
  readonly port: number;
  /** Time from spawn to ready. */
  readonly readyMs: number;
  /** The tail of its stdout and stderr. */
  output(): string;
  stop(): Promise<void>;
}

export interface ServerCommand {
  readonly name: string;
  readonly file: string;
  /** `{port}` and `{port2}` are replaced by free ports, and `{dir}` by a temporary directory. */
  readonly args: readonly string[];
  /** The readiness check: a text in its output (by default Redis's ready line), or a successful connection. */
  readonly ready?: { readonly text: string } | 'connect';
}

/** Redis or Valkey with persistence off. */
export function redisCommand(peer: RedisPeer, options: readonly string[] = []): ServerCommand {
  const quiet = ['--save', '', '--appendonly', 'no', '--bind', '127.0.0.1', '--dir', '{dir}'];
  return { name: peer.name, file: fileOf(peer), args: ['--port', '{port}', ...quiet, ...options] };
}

/** The built entry point. */
export const MAIN = fileURLToPath(new URL('../../dist/main.js', import.meta.url));

/** `options` override the defaults here: as in redis-server, the last occurrence of an option wins. */
export function ringshardCommand(name: string, options: readonly string[], nodeOptions: readonly string[] = []) {
  const args = [...nodeOptions, MAIN, '--port', '{port}', '--bind', '127.0.0.1', '--memcached-port', '0', ...options];
  return { name, file: process.execPath, args } satisfies ServerCommand;
}

/** The same Redis, Valkey or ringshard, with a log that it syncs once a second. */
export function withLog(command: ServerCommand): ServerCommand {
  return { ...command, args: [...command.args, '--appendonly', 'yes', '--appendfsync', 'everysec'] };
}

/** memcached with a memory limit of `mebibytes` and values of up to 2 MiB. */
export function memcachedCommand(mebibytes: number): ServerCommand {
  // memcached refuses to run as root without `-u`.
  const user = process.getuid?.() === 0 ? ['-u', 'nobody'] : [];
  const args = ['-p', '{port}', '-U', '0', '-l', '127.0.0.1', '-m', String(mebibytes), '-I', '2m', ...user];
  return { name: 'memcached', file: 'memcached', args, ready: 'connect' };
}

/** etcd, which syncs every write. `peers` maps all node names to peer URLs. */
export function etcdCommand(name: string, peers: Readonly<Record<string, string>>): ServerCommand {
  const client = 'http://127.0.0.1:{port}';
  const peer = peers[name] as string;
  const cluster = Object.entries(peers).map((pair) => pair.join('='));
  const options = {
    name,
    'data-dir': '{dir}/data',
    'listen-client-urls': client,
    'advertise-client-urls': client,
    'listen-peer-urls': peer,
    'initial-advertise-peer-urls': peer,
    'initial-cluster': cluster.join(','),
    'initial-cluster-token': `bench-${process.pid}`,
  };
  const args = Object.entries(options).flatMap(([option, value]) => [`--${option}`, value]);
  return { name, file: 'etcd', args, ready: { text: 'ready to serve client requests' } };
}

export async function startServer(command: ServerCommand): Promise<RunningServer> {
  const port = await freePort();
  const port2 = await freePort();
  const directory = mkdtempSync(join(tmpdir(), 'ringshard-bench-'));
  const remove = () => rmSync(directory, { recursive: true, force: true });
  onEnd(remove);
  const args = command.args.map((arg) =>
    arg.replace('{port}', String(port)).replace('{port2}', String(port2)).replace('{dir}', directory),
  );
  const started = performance.now();
  const child = adopt(
    spawn(command.file, args, { cwd: directory, env: environment(), stdio: ['ignore', 'pipe', 'pipe'] }),
  );
  const tail = { text: '' };
  await waitUntilReady(child, command, port, tail);
  return {
    name: command.name,
    pid: child.pid as number,
    port,
    readyMs: performance.now() - started,
    output: () => tail.text,
    stop: async () => {
      await stopChild(child, 15_000);
      remove();
    },
  };
}

/** Runs a server for the duration of `use`. */
export async function withServer<T>(command: ServerCommand, use: (server: RunningServer) => Promise<T>): Promise<T> {
  const server = await startServer(command);
  return use(server).finally(() => server.stop());
}

/** Like `withServer` for several servers, which are started sequentially. */
export async function withServers<T>(
  commands: readonly ServerCommand[],
  use: (servers: readonly RunningServer[]) => Promise<T>,
): Promise<T> {
  const servers: RunningServer[] = [];
  try {
    for (const command of commands) servers.push(await startServer(command));
    return await use(servers);
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
  }
}

/** Drops variables that would change the server's configuration. */
function environment(): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !name.startsWith('RINGSHARD_') && name !== 'NODE_OPTIONS'),
  );
}

function waitUntilReady(
  child: ChildProcess,
  { name, ready = { text: READY } }: ServerCommand,
  port: number,
  tail: { text: string },
): Promise<void> {
  return new Promise((resolve, reject) => {
    const poll = ready === 'connect' ? setInterval(() => void tryConnect(), POLL_MS) : undefined;
    const settle = (done: () => void) => {
      clearTimeout(timer);
      clearInterval(poll);
      done();
    };
    const fail = (why: string) => {
      child.kill('SIGKILL');
      settle(() => reject(new Error(`${name} ${why}\n${tail.text}`.trimEnd())));
    };
    const timer = setTimeout(() => fail('did not start in time'), START_LIMIT_MS);
    const tryConnect = async () => {
      if (await canConnect(port)) settle(resolve);
    };
    const onText = (text: string) => {
      tail.text = (tail.text + text).slice(-TAIL_LENGTH);
      if (ready !== 'connect' && tail.text.includes(ready.text)) settle(resolve);
    };
    for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', onText);
    child.once('error', (error) => fail(`can't be started: ${error.message}`));
    child.once('exit', (code, signal) => {
      settle(() => reject(new Error(`${name} has ended (${code ?? signal})\n${tail.text}`.trimEnd())));
    });
  });
}
