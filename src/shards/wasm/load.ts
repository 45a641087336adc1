/** Reads and compiles the engine's module, which the build puts beside the program. */

import { readFileSync } from 'node:fs';

const compiled = new Map<boolean, WebAssembly.Module>();

/** All servers of a process share one module. `checked` is the build with assertions, for tests. */
export function compileEngine(checked = false): WebAssembly.Module {
  let module = compiled.get(checked);
  if (module === undefined) {
    module = new WebAssembly.Module(
      checked
        ? readFileSync(new URL('../../engine-checked.wasm', import.meta.url))
        : readFileSync(new URL('../../engine.wasm', import.meta.url)),
    );
    compiled.set(checked, module);
  }
  return module;
}
