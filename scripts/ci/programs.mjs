/** The programs that some tests need besides Node.js, and where they come from. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Where `npm run peers` links its programs: outside of `node_modules`, which a clean installation removes. */
export const PEERS_BIN = fileURLToPath(new URL('../../.cache/peers/bin', import.meta.url));

/** By program. */
const DEBIAN_PACKAGES = {
  chromium: 'chromium',
  curl: 'curl',
  etcd: 'etcd-server',
  memcached: 'memcached',
  memccapable: 'libmemcached-tools',
  openssl: 'openssl',
};

export function missingDebianPackages() {
  const isOnPath = (program) => process.env.PATH.split(delimiter).some((folder) => existsSync(join(folder, program)));
  return Object.entries(DEBIAN_PACKAGES).flatMap(([program, name]) => (isOnPath(program) ? [] : [name]));
}
