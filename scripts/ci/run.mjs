/** Runs commands so that none of their processes outlives them, or this one. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

export const ROOT = join(import.meta.dirname, '../../');
/** Time between SIGTERM and SIGKILL. */
const GRACE_MS = 5000;
const HAS_GROUPS = process.platform !== 'win32';

const running = new Set();

function signalGroup(child, name) {
  if (child.pid === undefined) return;
  try {
    process.kill(HAS_GROUPS ? -child.pid : child.pid, name);
  } catch {
    // The group has already exited.
  }
}

/** Runs a command in its own process group, which is killed afterwards or by `signal`. Resolves to true on success. */
export async function runInGroup(command, args, { env, signal, output = 'inherit' }) {
  if (signal.aborted) return false;
  const child = spawn(command, args, {
    cwd: ROOT,
    detached: HAS_GROUPS,
    env: { ...process.env, ...env },
    stdio: ['ignore', output, output],
  });
  running.add(child);
  const stop = () => {
    if (signal.reason.name === 'TimeoutError') console.log('stopped: no time is left');
    signalGroup(child, 'SIGTERM');
    setTimeout(signalGroup, GRACE_MS, child, 'SIGKILL').unref();
  };
  signal.addEventListener('abort', stop);
  try {
    const [code] = await once(child, 'exit');
    return code === 0;
  } catch (error) {
    console.log(error.message);
    return false;
  } finally {
    signal.removeEventListener('abort', stop);
    signalGroup(child, 'SIGKILL');
    running.delete(child);
  }
}

for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.on(name, () => {
    for (const child of running) signalGroup(child, 'SIGKILL');
    process.exit(130);
  });
}
