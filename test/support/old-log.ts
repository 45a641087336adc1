/** Logs that were recorded at feature levels which no server writes any more. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

/** Puts `test/fixtures/<name>.log.gz` into the data directory `dir`, and returns that. */
export function withOldLog(dir: string, name: string): string {
  const log = gunzipSync(readFileSync(join(import.meta.dirname, `../fixtures/${name}.log.gz`)));
  mkdirSync(join(dir, 'appendonlydir'));
  writeFileSync(join(dir, 'appendonlydir/000000000001.log'), log);
  return dir;
}
