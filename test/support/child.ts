/** How tests, benchmarks and scripts launch a server. No child outlives this process, even after an error or Ctrl-C. */
import { type ChildProcess, type SpawnOptionsWithoutStdio, spawn } from 'node:child_process';
import { constants } from 'node:os';
import { basename } from 'node:path';
import { canConnect } from './free-port.js';
import { IS_TEST } from './platform.js';
import { sleep, soon } from './wait.js';

/** Generous, because the machine may be busy. It only catches hangs. */
const START_MS = 100_000;
const POLL_MS = 20;

const running = new Set<ChildProcess>();
const atEnd: (() => void)[] = [];
let isWatching = false;

function watchExit(): void {
  if (isWatching) return;
  isWatching = true;
  process.on('exit', () => {
    for (const child of running) child.kill('SIGKILL');
    for (const action of atEnd) action();
  });
  // Vitest ends its workers by a signal, and forbids process.exit in them.
  if (IS_TEST) return;
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => process.exit(128 + constants.signals[signal]));
  }
}

/** Kills `child` when this process exits. */
export function adopt<C extends ChildProcess>(child: C): C {
  watchExit();
  running.add(child);
  return child.once('close', () => running.delete(child));
}

/** Runs `action` on exit, after the children have been sent SIGKILL. */
export function onEnd(action: () => void): void {
  watchExit();
  atEnd.push(action);
}

/** Sends SIGTERM, then SIGKILL after `graceMs`. Resolves when the child has exited. */
export async function stopChild(child: ChildProcess, graceMs = 5000): Promise<void> {
  if (!child.kill('SIGTERM')) return;
  const timer = setTimeout(() => child.kill('SIGKILL'), graceMs);
  await new Promise((resolve) => child.once('exit', resolve));
  clearTimeout(timer);
}

export class Child {
  readonly child: ChildProcess;
  readonly exited: Promise<number | null>;
  /** stdout, stderr, and both in the order of their arrival. */
  output = '';
  errors = '';
  text = '';

  /** `env` adds to this process's environment, of which the variables that set server options are left out. */
  constructor(file: string, args: readonly string[], { env, ...options }: SpawnOptionsWithoutStdio = {}) {
    const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('RINGSHARD_'));
    const child = adopt(spawn(file, args, { ...options, env: { ...Object.fromEntries(inherited), ...env } }));
    const addTo = (stream: 'output' | 'errors') => (text: string | Error) => {
      this[stream] += text;
      this.text += text;
    };
    child.on('error', addTo('errors'));
    child.stdin.end();
    child.stdout.setEncoding('utf8').on('data', addTo('output'));
    child.stderr.setEncoding('utf8').on('data', addTo('errors'));
    this.child = child;
    this.exited = new Promise((resolve) => child.once('close', resolve));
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

  /** Waits until the text matches a pattern, or a port accepts connections. Kills a child that does not get so far. */
  async started(sign: RegExp | number, name = 'the server'): Promise<void> {
    const isUp = typeof sign === 'number' ? this.#listens(sign) : this.#prints(sign);
    if (await soon(isUp, START_MS).catch(() => false)) return;
    const why = this.hasExited ? `it has ended (${this.child.signalCode ?? this.child.exitCode})` : 'it hangs';
    await this.kill();
    throw new Error(`${name} did not start: ${why}\n${this.text}`);
  }

  async #listens(port: number): Promise<boolean> {
    while (!this.hasExited && !(await canConnect(port))) await sleep(POLL_MS);
    return !this.hasExited;
  }

  /** Does not poll, because benchmarks measure the time until a server is ready. */
  #prints(pattern: RegExp): Promise<boolean> {
    const streams = [this.child.stdout, this.child.stderr];
    return new Promise((resolve) => {
      const look = () => {
        if (!pattern.test(this.text)) return;
        for (const stream of streams) stream?.off('data', look);
        resolve(true);
      };
      for (const stream of streams) stream?.on('data', look);
      look();
      void this.exited.then(() => resolve(false));
    });
  }

  async kill(): Promise<void> {
    this.signal('SIGKILL');
    await this.exited;
  }
}

/** Runs a program and returns its stdout and stderr. Rejects if it fails or exceeds `limitMs`. */
export async function outputOf(file: string, args: readonly string[], limitMs?: number): Promise<string> {
  const program = new Child(file, args, { timeout: limitMs, killSignal: 'SIGKILL' });
  const code = await program.exited;
  if (code === 0) return program.text;
  throw new Error(`${basename(file)} has ended (${code ?? program.child.signalCode}): ${program.text.slice(-300)}`);
}
