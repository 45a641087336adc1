/** A server in a process of its own, from dist/, on a free port of the loopback interface. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { CODE_CACHE } from './code-cache/index.js';
import { keepOutput } from './evidence.js';
import { IO_THREAD_VARIABLES } from './io-threads.js';
import { waitFor } from './wait.js';

const MAIN = fileURLToPath(new URL('../../dist/main.js', import.meta.url));
export const CHECKED_MAIN = fileURLToPath(new URL('./checked-main.mjs', import.meta.url));
const READY = /Ready to accept connections.* on 127\.0\.0\.\d:(\d+)/;
const START_MS = 100_000;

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

const running = new Set<ChildProcess>();
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

export class ServerProcess {
  readonly child: ChildProcess;
  readonly exited: Promise<number | null>;
  /** stdout and stderr so far. */
  output = '';
  errors = '';
  port = 0;

  constructor(
    args: readonly string[],
    env: Readonly<Record<string, string>> = {},
    node: Runtime = process.execPath,
    main = MAIN,
  ) {
    const own = main === MAIN || main === CHECKED_MAIN ? IO_THREAD_VARIABLES : {};
    // A test that names a runtime, or sets NODE_OPTIONS, is about the start itself, and gets the one that users get.
    const cache = node === process.execPath ? CODE_CACHE : {};
    const [program, ...words] = [node, main, args].flat();
    this.child = spawn(program as string, words, {
      env: { ...cleanEnvironment(), ...own, ...cache, ...env },
      stdio: 'pipe',
    });
    running.add(this.child);
    this.child.stdin?.end();
    this.child.stdout?.on('data', (text: Buffer) => {
      this.output += text.toString();
    });
    this.child.stderr?.on('data', (text: Buffer) => {
      this.errors += text.toString();
    });
    this.exited = once(this.child, 'close').then(([code]) => {
      running.delete(this.child);
      keepOutput(`process-${this.pid}.log`, `${args.join(' ')}\n${this.output}${this.errors}`);
      return code as number | null;
    });
  }

  get pid(): number {
    return this.child.pid as number;
  }

  get hasExited(): boolean {
    return !running.has(this.child);
  }

  signal(signal: NodeJS.Signals): void {
    this.child.kill(signal);
  }

  async ready(): Promise<void> {
    await waitFor(() => this.hasExited || READY.test(this.output), START_MS);
    const port = READY.exec(this.output)?.[1];
    if (port === undefined) throw new Error(`the server did not start: ${this.output}${this.errors}`);
    this.port = Number(port);
  }

  async kill(): Promise<void> {
    if (!this.hasExited) this.child.kill('SIGKILL');
    await this.exited;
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
  const off = { 'memcached-port': 0, 'http-port': 0 };
  const given = Object.entries({ port: 0, bind: '127.0.0.1', ...off, shards: 1, ...options });
  const words = given.flatMap(([name, value]) => [`--${name}`, String(value)]);
  const server = new ServerProcess([...args, ...words], env, node);
  try {
    await server.ready();
  } catch (error) {
    await server.kill();
    throw error;
  }
  return server;
}

/** The environment without the variables that set server options. */
function cleanEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('RINGSHARD_')));
}
