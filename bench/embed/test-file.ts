/** The time of a whole Vitest run of small-tests.mjs, with the drop-in client or with ioredis-mock. */

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

export const pathOf = (relative: string): string => join(import.meta.dirname, relative);
const run = promisify(execFile);

export const DROP_IN = pathOf('../../dist/lib/ioredis.js');

/** Installs ioredis-mock in a project of its own, because it needs an older ioredis than ours. Returns its path. */
export async function installMock(): Promise<string> {
  const project = pathOf('../../.cache/ioredis-mock');
  const path = `${project}/node_modules/ioredis-mock`;
  const packages = ['ioredis-mock@8', 'ioredis@5'];
  if (!existsSync(path)) await run('npm', ['install', '--ignore-scripts', '--prefix', project, ...packages]);
  return path;
}

export async function testFileRound(client: string): Promise<{ readonly testFileMs: number }> {
  const args = [pathOf('../../node_modules/vitest/vitest.mjs'), 'run', '--root', pathOf('.'), '--no-cache'];
  const began = performance.now();
  await run(process.execPath, args, { env: { ...process.env, CLIENT_PATH: client } });
  return { testFileMs: performance.now() - began };
}
