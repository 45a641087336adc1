/** Runs a command in the foreground: it shares this process's standard streams, and gets its signals. */
import { once } from 'node:events';
import { constants } from 'node:os';
import { isatty } from 'node:tty';
import { spawn } from 'cross-spawn';

/** A terminal sends these to the command too. Many programs skip their clean-up when they get a second one. */
const KEYBOARD_SIGNALS: readonly NodeJS.Signals[] = ['SIGINT', 'SIGQUIT'];
const SIGNALS: readonly NodeJS.Signals[] = [...KEYBOARD_SIGNALS, 'SIGTERM', 'SIGHUP', 'SIGUSR2', 'SIGBREAK'];
/** Shells add this to the number of the signal that ended a command. */
const EXIT_SIGNAL = 128;

/**
 * Resolves to the exit code, or rejects if the command cannot start. The signal handlers stay afterwards, so that no
 * signal interrupts the server's last save.
 */
export async function runChild(
  [program, ...args]: readonly [string, ...string[]],
  variables: Readonly<Record<string, string>>,
): Promise<number> {
  const hasTerminal = [0, 1, 2].some((fd) => isatty(fd));
  // Before the command starts, or an early signal would end this process and leave the command running.
  for (const signal of SIGNALS) {
    process.on(signal, () => {
      // On Windows only the console sends signals, and to the command too. `kill` would throw, or end it abruptly.
      if (process.platform === 'win32') return;
      if (!hasTerminal || !KEYBOARD_SIGNALS.includes(signal)) child.kill(signal);
    });
  }
  const child = spawn(program, args, { stdio: 'inherit', env: { ...process.env, ...variables } });
  const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
  return code ?? EXIT_SIGNAL + constants.signals[signal];
}
