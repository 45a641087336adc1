/** Runs a program that checks this build against a release, and takes the project's folder as its argument. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';

const ROOT = join(import.meta.dirname, '../..');
/** These programs start several clusters at once. The limit only catches hangs. */
export const CHECK_MS = 900_000;

export async function runCheck(
  file: URL,
  args: readonly string[] = [],
  env: NodeJS.ProcessEnv = {},
): Promise<{ code: number | null; said: string }> {
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-released-'));
  // Its own process group lets the test kill any processes that the program leaves behind.
  const program = spawn(process.execPath, [fileURLToPath(file), ROOT, ...args], {
    cwd: folder,
    env: { ...process.env, ...env, TMPDIR: folder },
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
  return { code, said };
}
