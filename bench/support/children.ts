/** Tracks child processes so that none outlives the benchmark, even after an error or Ctrl-C. */
import { type ChildProcess, spawn } from 'node:child_process';
import { constants } from 'node:os';
import { basename } from 'node:path';

const running = new Set<ChildProcess>();
const atEnd: (() => void)[] = [];
let watching = false;

/** Kills `child` when this process exits. */
export function adopt<C extends ChildProcess>(child: C): C {
  installExitHooks();
  running.add(child);
  child.once('exit', () => running.delete(child));
  return child;
}

/** Runs `action` on exit, after the children have been sent SIGKILL. */
export function onEnd(action: () => void): void {
  installExitHooks();
  atEnd.push(action);
}

/** Sends SIGTERM, then SIGKILL after `graceMs`. Resolves when the child has exited. */
export async function stopChild(child: ChildProcess, graceMs = 5000): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const gone = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  child.kill('SIGTERM');
  const timer = setTimeout(() => child.kill('SIGKILL'), graceMs);
  await gone;
  clearTimeout(timer);
}

/** Runs a program and returns its stdout and stderr. Rejects if it fails or exceeds `limitMs`. */
export function outputOf(file: string, args: readonly string[], limitMs?: number): Promise<string> {
  const child = adopt(
    spawn(file, args, { stdio: ['ignore', 'pipe', 'pipe'], timeout: limitMs, killSignal: 'SIGKILL' }),
  );
  return new Promise((resolve, reject) => {
    let text = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk;
      });
    }
    child.once('error', reject);
    child.once('close', (code, signal) => {
      if (code === 0) resolve(text);
      else reject(new Error(`${basename(file)} has ended (${code ?? signal}): ${text.slice(-300)}`));
    });
  });
}

function installExitHooks(): void {
  if (watching) return;
  watching = true;
  process.on('exit', () => {
    for (const child of running) child.kill('SIGKILL');
    for (const action of atEnd) action();
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => process.exit(128 + constants.signals[signal]));
  }
}
