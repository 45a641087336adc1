/** The limit on open file descriptors and their current number. Node has no API for either. */
import { readdirSync, readFileSync } from 'node:fs';

const SHELL_TIMEOUT_MS = 2000;

/** A process may start many servers, and asks a shell only once. */
let asked: { readonly limit: number | undefined } | undefined;

/** Undefined if unlimited or unknown. Node has already raised the limit as far as the system allows. */
export function openFilesLimit(): number | undefined {
  try {
    return limitIn(readFileSync('/proc/self/limits', 'latin1'));
  } catch {
    asked ??= { limit: process.platform === 'win32' ? undefined : limitOfShell() };
    return asked.limit;
  }
}

/** Extracts the soft limit from the text of /proc/self/limits. */
export function limitIn(text: string): number | undefined {
  const limit = /^Max open files\s+(\d+)/m.exec(text)?.[1];
  return limit === undefined ? undefined : Number(limit);
}

/**
 * For systems without /proc, such as macOS. A shell inherits the limit. Node's diagnostic report has it too, but waits for
 * every thread, and for a name lookup of both ends of every socket.
 */
function limitOfShell(): number | undefined {
  try {
    // Loaded here, because Linux does not need it.
    const { execSync } = process.getBuiltinModule('node:child_process');
    return Number(String(execSync('ulimit -n', { stdio: 'pipe', timeout: SHELL_TIMEOUT_MS }))) || undefined;
  } catch {
    return undefined;
  }
}

/** The number of open descriptors, or undefined if unknown. */
export function openFiles(): number | undefined {
  try {
    return readdirSync('/dev/fd').length;
  } catch {
    return undefined;
  }
}
