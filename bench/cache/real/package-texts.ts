/** Real values for the real cache: the JSON and HTML files of the installed packages. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The value of `--values` that asks for them. */
export const PACKAGES = 'packages';

const MODULES = join(import.meta.dirname, '../../../node_modules');

/** Joins the files in a temporary folder, which is removed at exit. Returns that. */
export function writePackageTexts(): string {
  const files = readdirSync(MODULES, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /\.(json|html)$/.test(entry.name))
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => !path.slice(MODULES.length).includes('/.'))
    .sort();
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-values-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, 'texts'), Buffer.concat(files.map((path) => readFileSync(path))));
  return folder;
}
