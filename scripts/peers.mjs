/**
 * `npm run peers`: installs Redis, Valkey, Bun, Deno and actionlint from conda-forge with micromamba, and links their
 * programs into one folder for the PATH. Each gets an environment of its own, because Valkey's package also has
 * programs with Redis's names.
 */
import { existsSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { installFromConda, PEERS_BIN } from './ci/programs.mjs';

const PACKAGES = {
  'redis-server=8.8': ['redis-server', 'redis-cli', 'redis-benchmark'],
  'valkey-server=9.1': ['valkey-server'],
  'bun=1.3': ['bun'],
  'deno=2.8': ['deno'],
  'actionlint=1.7': ['actionlint'],
};

mkdirSync(PEERS_BIN, { recursive: true });
for (const [spec, programs] of Object.entries(PACKAGES)) {
  const prefix = join(PEERS_BIN, '..', spec.replace('=', '-'));
  if (!programs.every((name) => existsSync(join(prefix, 'bin', name)))) installFromConda(spec, prefix);
  for (const name of programs) {
    rmSync(join(PEERS_BIN, name), { force: true });
    symlinkSync(join(prefix, 'bin', name), join(PEERS_BIN, name));
  }
}
console.log(`Redis, Valkey, Bun, Deno and actionlint are installed. To use them:\n  export PATH="${PEERS_BIN}:$PATH"`);
