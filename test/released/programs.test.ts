/** Programs written against earlier releases must keep working unchanged. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const PROGRAMS = fileURLToPath(new URL('./programs/', import.meta.url));

it.each(readdirSync(PROGRAMS))('%s works', async (name) => {
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-released-'));
  // Its own process group lets the test kill any processes that the program leaves behind.
  const program = spawn(process.execPath, [join(PROGRAMS, name), ROOT], {
    cwd: folder,
    env: { ...process.env, TMPDIR: folder },
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  onTestFinished(() => {
    try {
      process.kill(-(program.pid as number), 'SIGKILL');
    } catch {
      // The group has already exited.
    }
    rmSync(folder, { recursive: true, force: true });
  });
  let said = '';
  for (const stream of [program.stdout, program.stderr]) stream.on('data', (text) => (said += text));
  const [code] = await once(program, 'close');
  expect({ code, said }).toEqual({ code: 0, said: expect.stringContaining('works') });
});
