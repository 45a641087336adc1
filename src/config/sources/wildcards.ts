/** Expands wildcards in a path (`conf.d/*.conf`), as a shell does. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isGlob, matchesGlob } from '../../base/glob.js';

/** The matching paths, sorted by name. A path without wildcards is returned as is, even if it does not exist. */
export function expandWildcards(path: string): readonly string[] {
  const parts = path.split('/');
  const first = parts.findIndex(isGlob);
  if (first < 0) return [path];
  const folder = parts.slice(0, first).join('/') || (first === 0 ? '' : '/');
  const rest = parts.slice(first + 1);
  return (
    namesIn(folder)
      .filter((name) => matchesGlob(parts[first] as string, name))
      // A name that begins with a dot is hidden from wildcards.
      .filter((name) => !name.startsWith('.') || parts[first]?.startsWith('.'))
      .flatMap((name) => (rest.length === 0 ? [join(folder, name)] : expandWildcards(join(folder, name, ...rest))))
  );
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder || '.').sort();
  } catch {
    return [];
  }
}
