/** Runs commands so that none of their processes outlives them, or this one. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../../', import.meta.url));
/** Time between SIGTERM and SIGKILL. */
const GRACE_MS = 5000;

const running = new Set();

/** Signals a command's process group. */
function signal(child, name) {
  if (child.pid === undefined) return;
  try {
    process.kill(-child.pid, name);
  } catch {
    // The group has already exited.
  }
}

/** Runs a command in its own process group, which is killed afterwards. Resolves to true on success. */
export async function runInGroup(command, args, { env, limitMs, output = 'inherit' }) {
  const child = spawn(command, args, {
    cwd: ROOT,
    detached: true,
    env: { ...process.env, ...env },
    stdio: ['ignore', output, output],
  });
  running.add(child);
  const stop = () => {
    console.log('stopped: no time is left');
    signal(child, 'SIGTERM');
    setTimeout(signal, GRACE_MS, child, 'SIGKILL').unref();
  };
  const timer = setTimeout(stop, Math.max(limitMs, 0));
  try {
    const [code] = await once(child, 'exit');
    return code === 0;
  } catch (error) {
    console.log(error.message);
    return false;
  } finally {
    clearTimeout(timer);
    signal(child, 'SIGKILL');
    running.delete(child);
  }
}

for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.on(name, () => {
    for (const child of running) signal(child, 'SIGKILL');
    process.exit(130);
  });
}
