/** Spawns servers on loopback and waits until they accept connections. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child, onEnd, stopChild } from '../../test/support/child.js';
import { freePort } from '../../test/support/free-port.js';
import { fileOf, type RedisPeer } from '../../test/support/installed.js';

const READY = /Ready to accept connections/;
/** Characters of a server's output that are shown in error messages. */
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
  /** The readiness check: a pattern in its output (by default Redis's ready line), or a successful connection. */
  readonly ready?: RegExp | 'connect';
}

export const flagsOf = (options: object): string[] =>
  Object.entries(options).flatMap(([name, value]) => [`--${name}`, `${value}`]);

/** Redis or Valkey with persistence off. */
export function redisCommand(peer: RedisPeer, options: readonly string[] = []): ServerCommand {
  const quiet = ['--save', '', '--appendonly', 'no', '--bind', '127.0.0.1', '--dir', '{dir}'];
  return { name: peer.name, file: fileOf(peer), args: ['--port', '{port}', ...quiet, ...options] };
}

/** The built entry point. */
export const MAIN = join(import.meta.dirname, '../../dist/main.js');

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
  return { name, file: 'etcd', args: flagsOf(options), ready: /ready to serve client requests/ };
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
  const server = new Child(command.file, args, { cwd: directory, env: { NODE_OPTIONS: undefined } });
  await server.started(command.ready === 'connect' ? port : (command.ready ?? READY), command.name);
  return {
    name: command.name,
    pid: server.pid,
    port,
    readyMs: performance.now() - started,
    output: () => server.text.slice(-TAIL_LENGTH),
    stop: async () => {
      await stopChild(server.child, 15_000);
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
