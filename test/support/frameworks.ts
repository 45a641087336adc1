/** Projects that have the package and what `npm run frameworks` installs. `FRAMEWORKS` names another such folder. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from './free-port.js';
import { waitFor } from './wait.js';

export const pathOf = (path: string) => fileURLToPath(new URL(`../../${path}`, import.meta.url));

export const FRAMEWORKS = resolve(process.env.FRAMEWORKS ?? pathOf('.cache/frameworks'));
const NEXT = join(FRAMEWORKS, 'node_modules/next/dist/bin/next');
const LEFT_BY_USE = /^(node_modules|\.next|package-lock\.json|.*\.price)$/;

export const HAS_FRAMEWORKS = existsSync(NEXT);
/** For a build on a busy machine. */
export const NEXT_LIMIT_MS = 600_000;

type Env = Readonly<Record<string, string>>;

export function makeProject(parent = FRAMEWORKS): string {
  const folder = mkdtempSync(join(parent, 'project-'));
  for (const path of ['package.json', 'dist/lib'])
    cpSync(pathOf(path), join(folder, 'node_modules/ringshard', path), { recursive: true });
  return folder;
}

export class NextProcess {
  output = '';
  readonly child: ChildProcess;
  readonly ended: Promise<unknown>;
  readonly url: string;

  constructor(args: readonly string[], cwd: string, given: Env) {
    const env = { PATH: process.env.PATH, NO_COLOR: '1', NEXT_TELEMETRY_DISABLED: '1', ...given };
    this.url = `http://127.0.0.1:${given.PORT}`;
    // In a group of its own, with its workers.
    this.child = spawn(process.execPath, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'], detached: true });
    this.ended = once(this.child, 'close');
    for (const stream of [this.child.stdout, this.child.stderr]) stream?.on('data', (text) => (this.output += text));
  }

  /** A kept connection might be closed just as it is used again. */
  fetch(path: string, init: RequestInit = {}): Promise<Response> {
    return fetch(this.url + path, { ...init, headers: { connection: 'close', ...init.headers } });
  }

  /** The text of the page's `<output>`, or else all of it. For an error, its status. */
  async read(path: string, init?: RequestInit): Promise<string> {
    const response = await this.fetch(path, init);
    const text = await response.text();
    return response.ok ? (/<output>(.*?)<\/output>/.exec(text)?.[1] ?? text) : `status ${response.status}`;
  }

  async stop(): Promise<void> {
    if (this.child.exitCode === null && this.child.signalCode === null)
      process.kill(-(this.child.pid as number), 'SIGKILL');
    await this.ended;
  }
}

/** A copy of an application of this repository. */
export class NextApp {
  readonly #folder = makeProject();
  readonly #copies: string[] = [];
  readonly #processes: NextProcess[] = [];

  constructor(path: string) {
    cpSync(pathOf(path), this.#folder, { recursive: true, filter: (file) => !LEFT_BY_USE.test(basename(file)) });
    renameSync(join(this.#folder, 'next.config.mjs'), join(this.#folder, 'given.mjs'));
    // The packages are in the folder above. The experiments save CPU time, and a request to the registry.
    const config = `import given from './given.mjs';
      const experimental = { ...given.experimental, cpus: 1, agentUpgrade: false };
      experimental.turbopackMinify = experimental.turbopackSourceMaps = false;
      export default { ...given, experimental, outputFileTracingRoot: ${JSON.stringify(FRAMEWORKS)} };`;
    writeFileSync(join(this.#folder, 'next.config.mjs'), config);
  }

  /** `NEXT_BUNDLER=webpack` chooses the other one. */
  async build(env: Env = {}): Promise<void> {
    const build = this.#spawn([NEXT, 'build', `--${process.env.NEXT_BUNDLER ?? 'turbopack'}`], this.#folder, env);
    await build.ended;
    if (build.child.exitCode !== 0) throw new Error(`the build has failed:\n${build.output}`);
  }

  start(env: Env, command: 'start' | 'dev' = 'start'): Promise<NextProcess> {
    return this.#serve([NEXT, command, '-H', '127.0.0.1'], this.#folder, env);
  }

  /** Runs the standalone output as on another machine: with its own disk, and no packages but those in it. */
  deploy(env: Env): Promise<NextProcess> {
    const copy = mkdtempSync(join(tmpdir(), 'ringshard-next-'));
    this.#copies.push(copy);
    cpSync(join(this.#folder, '.next/standalone'), copy, { recursive: true, preserveTimestamps: true });
    return this.#serve(['server.js'], join(copy, basename(this.#folder)), { ...env, HOSTNAME: '127.0.0.1' });
  }

  async remove(): Promise<void> {
    await Promise.all(this.#processes.map((one) => one.stop()));
    for (const folder of [this.#folder, ...this.#copies])
      rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }

  #spawn(args: readonly string[], cwd: string, env: Env): NextProcess {
    const started = new NextProcess(args, cwd, env);
    this.#processes.push(started);
    return started;
  }

  async #serve(args: readonly string[], cwd: string, env: Env): Promise<NextProcess> {
    const started = this.#spawn(args, cwd, { ...env, PORT: String(await freePort()) });
    await waitFor(() => started.output.includes('Ready') || started.child.exitCode !== null, NEXT_LIMIT_MS);
    if (started.child.exitCode !== null) throw new Error(`Next.js has not started:\n${started.output}`);
    return started;
  }
}
