/** Bun and Deno, which `npm run peers` installs. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

/** Keeps them off the network. */
const QUIET = ['DENO_NO_UPDATE_CHECK=1', 'DO_NOT_TRACK=1', 'BUN_ENABLE_CRASH_REPORTING=0'];
/** Deno's caches of compiled code would otherwise be shared with all checkouts on the machine. */
const DENO_DIR = join(import.meta.dirname, '../../.cache/deno');

export interface OtherRuntime {
  readonly name: string;
  /** The words before a script's path. */
  readonly command: readonly string[];
  readonly isInstalled: boolean;
}

function runtime(name: string, ...flags: readonly string[]): OtherRuntime {
  const program = [...QUIET, `DENO_DIR=${DENO_DIR}`, process.env[name.toUpperCase()] || name.toLowerCase()];
  const isInstalled = spawnSync('env', [...program, '--version']).status === 0;
  return { name, command: ['env', ...program, ...flags], isInstalled };
}

export const BUN = runtime('Bun', '--no-install');
export const DENO = runtime('Deno', 'run', '--allow-all', '--no-lock', '--cached-only');
