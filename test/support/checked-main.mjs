/** Starts the program like dist/main.js, but on the engine with assertions (see scripts/bundle/engine-file.mjs). */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

createRequire(import.meta.url)('../../dist/lib/engine.js').pop = () => {
  console.log('The engine has assertions');
  return readFileSync(new URL('../../dist/engine-checked.wasm', import.meta.url), 'hex');
};
await import('../../dist/main.js');
