/**
 * Recovers the engine's function names, which the shipped module lacks, by rebuilding it with debug information. The
 * names apply only if both code sections are identical.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { codeOf, functionNames } from './wasm-sections.js';

const ROOT = new URL('../../', import.meta.url);
const PREFIX = 'src/engine/';

/** Returns names by function index, or none if dist is out of date. Builds into `directory`. */
export function engineNames(directory: string): ReadonlyMap<number, string> {
  const file = join(directory, 'engine-names.wasm');
  const compiler = fileURLToPath(new URL('node_modules/assemblyscript/bin/asc.js', ROOT));
  const args = [compiler, '--config', 'asconfig.json', '--target', 'release', '--debug', '--outFile', file];
  execFileSync(process.execPath, args, { cwd: fileURLToPath(ROOT), stdio: 'pipe' });
  const named = readFileSync(file);
  const shipped = readFileSync(new URL('dist/engine.wasm', ROOT));
  if (!Buffer.from(codeOf(named)).equals(codeOf(shipped))) return new Map();
  return new Map([...functionNames(named)].map(([index, name]) => [index, name.replace(PREFIX, '')]));
}
