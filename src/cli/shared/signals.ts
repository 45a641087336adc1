/** The signals that ask a command to stop, and those that must not harm it. */
import { performance } from 'node:perf_hooks';
import { mayGetSignalsOfNpm } from '../npm-start.js';

/** npm passes a signal on within this time. */
const FORWARDED_MS = 1000;

/**
 * Windows sends SIGBREAK for Ctrl-Break, and SIGHUP when the console is closed, some seconds before it ends the process
 * regardless. Elsewhere SIGHUP asks a server to reload.
 */
export const STOP_SIGNALS: readonly NodeJS.Signals[] =
  process.platform === 'win32' ? ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK'] : ['SIGINT', 'SIGTERM'];

/**
 * These signals mean nothing here, but people send them to make a daemon reopen its log. Without a listener, SIGUSR1
 * opens Node's debugger, which asks for no password, and the others end the process.
 */
const IGNORED_SIGNALS: readonly NodeJS.Signals[] = ['SIGUSR1', 'SIGUSR2', 'SIGALRM', 'SIGVTALRM', 'SIGIO', 'SIGSTKFLT'];

export function ignoreStraySignals(): void {
  for (const signal of IGNORED_SIGNALS) process.on(signal, () => {});
}

/**
 * Calls `handler` once for each request to stop. A terminal or systemd signals both npm and this process, which then gets
 * npm's copy too. Returns a function that removes the handler.
 */
export function onStopSignal(handler: (signal: NodeJS.Signals) => void, signals = STOP_SIGNALS): () => void {
  let awaitsCopy: { readonly signal: NodeJS.Signals; readonly since: number } | undefined;
  const listener = (signal: NodeJS.Signals): void => {
    const now = performance.now();
    const isCopy = awaitsCopy?.signal === signal && now - awaitsCopy.since < FORWARDED_MS;
    awaitsCopy = !isCopy && mayGetSignalsOfNpm() ? { signal, since: now } : undefined;
    if (!isCopy) handler(signal);
  };
  for (const signal of signals) process.on(signal, listener);
  return () => {
    for (const signal of signals) process.off(signal, listener);
  };
}

/** A signal that stops the process calls `cleanUp` first. Returns a function that removes the handler. */
export function beforeStopSignal(cleanUp: () => void): () => void {
  return onStopSignal((signal) => {
    cleanUp();
    raise(signal);
  });
}

/** Ends this process as if it had not handled one of those signals. Only PID 1 survives this. */
export function raise(signal: NodeJS.Signals): void {
  // Windows cannot send SIGHUP or SIGBREAK.
  const sent = signal === 'SIGINT' ? signal : 'SIGTERM';
  process.removeAllListeners(sent);
  process.kill(process.pid, sent);
}
