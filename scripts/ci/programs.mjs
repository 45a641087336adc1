/** The programs that some tests need besides Node.js, and where they come from. */
import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Where `npm run peers` links its programs: outside of `node_modules`, which a clean installation removes. */
export const PEERS_BIN = join(import.meta.dirname, '../../.cache/peers/bin');

/** Where `npm run test:wine` installs Node.js for Windows. */
export const WINDOWS_NODE = join(import.meta.dirname, '../../.cache/wine/node/node.exe');

/** Where `npm run sites` unpacks MediaWiki. */
export const MEDIAWIKI = join(import.meta.dirname, '../../.cache/mediawiki');

/** By program. */
const DEBIAN_PACKAGES = {
  chromium: 'chromium',
  curl: 'curl',
  etcd: 'etcd-server',
  memcached: 'memcached',
  memccapable: 'libmemcached-tools',
  openssl: 'openssl',
};

const isOnPath = (program) => process.env.PATH.split(delimiter).some((folder) => existsSync(join(folder, program)));

export function missingDebianPackages() {
  return Object.entries(DEBIAN_PACKAGES).flatMap(([program, name]) => (isOnPath(program) ? [] : [name]));
}

/** What `npm run test:wine` needs and this machine lacks, or false. */
export function lacksForWine() {
  if (!isOnPath('wine')) return 'Wine (apt-get install wine wine64)';
  return !existsSync(WINDOWS_NODE) && !isOnPath('micromamba') && 'micromamba';
}

/** Makes an environment with one package of conda-forge, or exits. `options` are micromamba's. */
export function installFromConda(spec, prefix, ...options) {
  rmSync(prefix, { recursive: true, force: true });
  const args = ['create', '--yes', '--quiet', '--prefix', prefix, '--override-channels', '-c', 'conda-forge', spec];
  const { status, error } = spawnSync('micromamba', [...args, ...options], { stdio: ['ignore', 'inherit', 'inherit'] });
  if (status === 0) return;
  console.error(error?.code === 'ENOENT' ? 'micromamba is not installed' : `micromamba could not install ${spec}`);
  process.exit(1);
}
