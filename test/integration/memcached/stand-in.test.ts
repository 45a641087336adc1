/** The wrapper that memcached's own tests start in place of memcached, and its clock control socket. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { waitFor } from '../../support/wait.js';

const PROGRAM = join(import.meta.dirname, '../../../scripts/memcached-stand-in.mjs');

function start(cwd: string, port: number): ChildProcess {
  const child = spawn(process.execPath, [PROGRAM, '-p', String(port)], { cwd, stdio: 'ignore' });
  onTestFinished(() => void child.kill('SIGKILL'));
  return child;
}

/** Advances the clock by a second. Returns false if the socket is not listening. */
async function moveClock(socketPath: string): Promise<boolean> {
  const socket = connect(socketPath);
  try {
    await once(socket, 'connect');
    socket.write('1\n');
    const [answer] = await once(socket, 'data');
    return String(answer) === 'OK\n';
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

it('starts despite a stale socket file, and removes it on SIGTERM', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'stand-in-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const port = await freePort();
  const clock = join(folder, `clock-${port}`);
  for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
    const child = start(folder, port);
    await waitFor(() => child.exitCode !== null || moveClock(clock));
    expect(child.exitCode).toBeNull();
    child.kill(signal);
    await once(child, 'exit');
    expect(existsSync(clock)).toBe(signal === 'SIGKILL');
  }
});
