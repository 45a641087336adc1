/** Each output of the build has a stamp with the fingerprint of its sources, and is skipped while that is current. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';

/** How far an engine is optimized. Each variant can stand in for those before it. */
const VARIANTS = ['development', 'quick', 'full'];

function filesIn(path) {
  if (!statSync(path).isDirectory()) return [path];
  // Editors keep their swap and lock files under hidden names.
  const names = readdirSync(path).filter((name) => !name.startsWith('.'));
  return names.sort().flatMap((name) => filesIn(`${path}/${name}`));
}

export function fingerprint(inputs, suits = () => true) {
  const hash = createHash('sha256');
  for (const file of inputs.flatMap(filesIn).filter(suits)) hash.update(file).update(readFileSync(file));
  return hash.digest('hex');
}

/** Runs `make` unless the file `stamp` names the same sources, and this variant or a better one. */
export async function update(stamp, sources, variant, make) {
  const [madeFrom, madeAs] = existsSync(stamp) ? readFileSync(stamp, 'utf8').split(' ') : [];
  if (madeFrom === sources && VARIANTS.indexOf(madeAs) >= VARIANTS.indexOf(variant)) return;
  // An interrupted step must not leave its output under the earlier stamp.
  rmSync(stamp, { force: true });
  await make();
  writeFileSync(stamp, `${sources} ${variant}`);
}
