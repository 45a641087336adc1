/** Resolves file paths given in options. A relative path is relative to `dir`, as in Redis. */
import { existsSync, mkdirSync } from 'node:fs';
import { resolve } from 'node:path';

/**
 * Resolves `path` against `dir`. If the file exists only in the working directory, that one is used, for compatibility
 * with versions that ignored `dir`.
 */
export function resolveOptionPath({ dir }: { readonly dir: string }, path: string, exists = existsSync): string {
  const [inDir, here] = [resolve(dir, path), resolve(path)];
  return inDir !== here && !exists(inDir) && exists(here) ? here : inDir;
}

/** Resolves the path of a file that the server writes, creating `dir` if needed. '' (no file) is returned as is. */
export function resolveOutputPath(config: { readonly dir: string }, path: string): string {
  if (path === '') return path;
  const place = resolveOptionPath(config, path);
  if (place !== resolve(path)) mkdirSync(config.dir, { recursive: true });
  return place;
}
