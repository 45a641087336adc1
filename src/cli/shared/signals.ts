/** The signals that ask a command to stop. */

/**
 * Windows sends SIGBREAK for Ctrl-Break, and SIGHUP when the console is closed, some seconds before it ends the process
 * regardless. Elsewhere SIGHUP asks a server to reload.
 */
export const STOP_SIGNALS: readonly NodeJS.Signals[] =
  process.platform === 'win32' ? ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK'] : ['SIGINT', 'SIGTERM'];

/** Ends this process as if it had not handled one of those signals. Only PID 1 survives this. */
export function raise(signal: NodeJS.Signals): void {
  // Windows cannot send SIGHUP or SIGBREAK.
  const sent = signal === 'SIGINT' ? signal : 'SIGTERM';
  process.removeAllListeners(sent);
  process.kill(process.pid, sent);
}
