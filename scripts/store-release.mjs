/** `npm run store-release`: archives data in each of this build's stored formats, for later compatibility tests. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { storeAll } from '../test/released/store.ts';

const ROOT = join(import.meta.dirname, '../');

const commit = execFileSync('git', ['rev-parse', '--short', 'HEAD'], { cwd: ROOT, encoding: 'utf8' }).trim();
const archive = join(ROOT, 'test/released/stored', `${commit}.tar.gz`);
if (existsSync(archive)) {
  console.error(`${relative(ROOT, archive)} already exists, and archives are never changed`);
  process.exit(1);
}
const folder = mkdtempSync(join(tmpdir(), 'ringshard-store-'));
try {
  await storeAll(folder);
  execFileSync('tar', ['czf', archive, '-C', folder, '.']);
  console.log(`written: ${relative(ROOT, archive)}`);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
