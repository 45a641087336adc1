/** Starts the program like dist/main.js, but with all assertions, also in the engine (see scripts/bundle/engine-file.mjs). */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import './debug.cjs';

createRequire(import.meta.url)('../../dist/lib/engine.js').pop = () => {
  console.log('The engine has assertions');
  return readFileSync(new URL('../../dist/engine-checked.wasm', import.meta.url), 'hex');
};
await import('../../dist/main.js');
