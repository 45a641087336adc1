/**
 * Writes the package's further entry points, whose sources are in src/library/entries. Each joins a package of the
 * user's to the bundle, so it cannot be a part of it, and only loses its types here.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transform } from 'esbuild';

export async function writeEntries(from, lib) {
  for (const name of readdirSync(from).filter((name) => /\.[cm]ts$/.test(name))) {
    const isCommonJs = name.endsWith('.cts');
    const { code } = await transform(readFileSync(join(from, name), 'utf8'), { loader: 'ts' });
    const file = name.replace('.cts', '.js').replace('.mts', '.mjs');
    writeFileSync(join(lib, file), isCommonJs ? `'use strict';\n${code}` : code);
  }
  for (const name of readdirSync(join(from, 'types'))) {
    // The declarations of the other sources are copied to the folder `types`.
    const text = readFileSync(join(from, 'types', name), 'utf8');
    writeFileSync(
      join(lib, name),
      text.replaceAll("'../../../", "'./types/").replaceAll("'../../", "'./types/library/"),
    );
  }
}
