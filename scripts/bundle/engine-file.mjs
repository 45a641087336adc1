/**
 * The bundle's file with the engine. It is written apart from the others, so an edit of the engine needs no new bundle.
 *
 * The engine is compiled once per process. Its file has no function that would keep the source text alive, and `pop`
 * drops the last reference to the string, so neither stays in memory. Hexadecimal digits keep each byte whole, so the
 * package compresses them better than Base64.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const ENGINE_FILE = 'engine.js';

/** Returns an expression for the engine's bytes, given one for the file's exports. */
export const takeEngine = (exported) => `Buffer.from(${exported}.pop(), 'hex')`;

/** Leaves a current file alone, because servers may be starting from it. */
export function writeEngineFile(dist) {
  const file = join(dist, 'lib', ENGINE_FILE);
  const text = `module.exports = ["${readFileSync(join(dist, 'engine.wasm'), 'hex')}"];\n`;
  if (!existsSync(file) || readFileSync(file, 'utf8') !== text) writeFileSync(file, text);
}
