/** A server in a process of its own, from dist/, on a free port of the loopback interface. */

import { join } from 'node:path';
import { Child } from './child.js';
import { withTick } from './cluster/tick.js';
import { CODE_CACHE } from './code-cache/index.js';
import { keepOutput } from './evidence.js';
import { IO_THREAD_VARIABLES } from './io-threads.js';
import { IS_TEST } from './platform.js';

const MAIN = join(import.meta.dirname, '../../dist/main.js');
export const CHECKED_MAIN = join(import.meta.dirname, 'checked-main.mjs');
const READY = /Ready to accept connections.* on 127\.0\.0\.\d:(\d+)/;

/** Options as on the command line, without the dashes. */
export type Options = Readonly<Record<string, string | number>>;

/** The executable that runs JavaScript, alone or with arguments. */
export type Runtime = string | readonly string[];

export interface Launch {
  /** Arguments before the options, such as a config file. */
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Default: the Node.js that runs the tests. */
  readonly node?: Runtime;
}

export class ServerProcess extends Child {
  port = 0;

  constructor(
    args: readonly string[],
    env: Readonly<Record<string, string>> = {},
    node: Runtime = process.execPath,
    main = MAIN,
  ) {
    const own = main === MAIN || main === CHECKED_MAIN ? IO_THREAD_VARIABLES : {};
    // A test that names a runtime, or sets NODE_OPTIONS, is about the start itself, and gets the one that users get.
    const cache = IS_TEST && node === process.execPath ? CODE_CACHE : {};
    const [program, ...words] = [node, main, args].flat();
    super(program as string, words, { env: { ...own, ...cache, ...env } });
    void this.exited.then(() => keepOutput(`process-${this.pid}.log`, `${args.join(' ')}\n${this.text}`));
  }

  async ready(): Promise<void> {
    await this.started(READY);
    this.port = Number(READY.exec(this.text)?.[1]);
  }
}

/** Runs the program until it ends by itself. */
export async function runProgram(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
  node?: Runtime,
): Promise<{ readonly code: number | null; readonly output: string; readonly errors: string }> {
  const server = new ServerProcess(args, env, node);
  const code = await server.exited;
  return { code, output: server.output, errors: server.errors };
}

/** Starts a server and waits until it is ready. The caller must kill it. */
export async function startServer(
  options: Options = {},
  { args = [], env = {}, node }: Launch = {},
): Promise<ServerProcess> {
  const hasDirectory = 'dir' in options || args.length !== 0 || 'RINGSHARD_DIR' in env;
  if (options.appendonly === 'yes' && !hasDirectory)
    throw new Error("Pass 'dir': a log in the checkout makes the servers of later tests warn");
  const off = { 'memcached-port': 0, 'http-port': 0 };
  const words = argumentsOf({ port: 0, bind: '127.0.0.1', ...off, shards: 1, ...withTick('cluster-tick', options) });
  const server = new ServerProcess([...args, ...words], env, node);
  await server.ready();
  return server;
}

export function argumentsOf(options: Options): string[] {
  return Object.entries(options).flatMap(([name, value]) => [`--${name}`, String(value)]);
}
