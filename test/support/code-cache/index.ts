/** The cache of compiled code for the servers that tests start (see preload.cjs). This is also a global set-up file. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

const pathOf = (name: string): string => join(import.meta.dirname, name);

/** The variables for a process that may use the cache, or whose children may. Other preloads would change its threads. */
export const CODE_CACHE: Readonly<Record<string, string>> =
  process.env.NODE_OPTIONS === undefined ? { NODE_OPTIONS: `--require ${JSON.stringify(pathOf('preload.cjs'))}` } : {};

/** In a process of its own, because it changes V8's flags. */
export function setup(): void {
  execFileSync(process.execPath, [pathOf('write.cjs')], { stdio: 'inherit' });
}
