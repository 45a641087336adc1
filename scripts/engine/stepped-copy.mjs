/** Writes the second copy of the JSON sources, which is compiled as coroutines (src/engine/type/json/mode.ts). */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

const ORIGINAL = 'src/engine/type/json/';
/** As deep as the original, so that the relative imports of other folders stay valid. */
export const STEPPED_COPY = 'src/engine/generated/json/';

const REPLACED = {
  'mode.ts': 'export const IS_STEPPED: bool = true;\n',
  'budgets.ts': 'export * from "../../type/json/budgets";\n',
};

function sourcesIn(folder) {
  return existsSync(folder) ? readdirSync(folder, { recursive: true }).filter((name) => name.endsWith('.ts')) : [];
}

/** Leaves current files alone, because another build may be reading them. */
export function writeSteppedCopy() {
  const names = sourcesIn(ORIGINAL);
  for (const name of sourcesIn(STEPPED_COPY)) if (!names.includes(name)) rmSync(STEPPED_COPY + name);
  for (const name of names) {
    const file = STEPPED_COPY + name;
    const text = REPLACED[name] ?? readFileSync(ORIGINAL + name, 'utf8');
    if (existsSync(file) && readFileSync(file, 'utf8') === text) continue;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
}
