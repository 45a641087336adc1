/** Resolves file paths given in options. A relative path is relative to `dir`, as in Redis. */
import { existsSync, mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { ConfigError } from './error.js';

/** Resolves the path of a file that the server reads. Throws if that exists only in the working directory. */
export function resolveOptionPath({ dir }: { readonly dir: string }, path: string): string {
  const [inDir, here] = [resolve(dir, path), resolve(path)];
  if (existsSync(inDir) || !existsSync(here)) return inDir;
  throw new ConfigError('CONFIG_FILE', `${inDir} does not exist, but ${here} does: a relative path starts at 'dir'`);
}

/** Resolves the path of a file that the server writes, creating `dir` if needed. '' (no file) is returned as is. */
export function resolveOutputPath({ dir }: { readonly dir: string }, path: string): string {
  if (path === '') return path;
  const place = resolve(dir, path);
  if (place !== resolve(path)) mkdirSync(dir, { recursive: true });
  return place;
}
