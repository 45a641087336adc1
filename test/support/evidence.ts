/**
 * If the variable EVIDENCE names a folder, as under `npm run soak`, temporary directories are moved there instead of
 * being removed, and so is the output of servers. A test cleans up before its failure is known, so this keeps all.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';

const { EVIDENCE } = process.env;

export function keepOutput(name: string, text: string): void {
  if (EVIDENCE !== undefined) fs.writeFileSync(join(EVIDENCE, name), text);
}

/** Returns whether `path` was a temporary directory, and is gone now. */
function keepDirectory(path: string, under: string): boolean {
  const kept = join(under, basename(path));
  if (dirname(path) !== tmpdir() || !fs.existsSync(path) || fs.existsSync(kept)) return false;
  fs.renameSync(path, kept);
  return true;
}

if (EVIDENCE !== undefined) {
  const [{ rmSync }, { rm }] = [fs, fs.promises];
  fs.rmSync = (path, options) => (keepDirectory(String(path), EVIDENCE) ? undefined : rmSync(path, options));
  fs.promises.rm = async (path, options) => (keepDirectory(String(path), EVIDENCE) ? undefined : rm(path, options));
  syncBuiltinESMExports();
}
