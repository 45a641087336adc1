/** The engine build with assertions, compiled once per process. */
import { readFileSync } from 'node:fs';

let compiled: WebAssembly.Module | undefined;

export function compileEngine(): WebAssembly.Module {
  compiled ??= new WebAssembly.Module(readFileSync(new URL('../../dist/engine-checked.wasm', import.meta.url)));
  return compiled;
}
