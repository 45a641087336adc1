/**
 * `npm run audit`: runs `npm audit` on exactly the versions in the build's SBOM. In the project itself it would report
 * the tools and test clients too, or with `--omit=dev` nothing. So it gets a lock file with only the bundled libraries.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { spawnSync } from 'cross-spawn';

const { components } = JSON.parse(readFileSync(new URL('../dist/lib/sbom.cdx.json', import.meta.url), 'utf8'));
const dependencies = {};
const packages = { '': { dependencies } };
for (const { name, version } of components) {
  // An alias, since two versions of a library may be bundled.
  const alias = `${name}-${version}`;
  dependencies[alias] = `npm:${name}@${version}`;
  packages[`node_modules/${alias}`] = { name, version };
}

const folder = mkdtempSync(join(tmpdir(), 'ringshard-audit-'));
try {
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ dependencies }));
  writeFileSync(join(folder, 'package-lock.json'), JSON.stringify({ lockfileVersion: 3, packages }));
  console.log(`Auditing ${components.length} bundled libraries.`);
  process.exitCode = spawnSync('npm', ['audit', '--prefix', folder], { stdio: 'inherit' }).status ?? 1;
} finally {
  rmSync(folder, { recursive: true, force: true });
}
