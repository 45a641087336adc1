/** This thread's compiled scripts. The oldest are dropped when there are too many, and compiled again on demand. */
import { type Chunk, compile, LuaSyntaxError } from '../../lua/index.js';
import type { Code, ScriptHost } from './run.js';

const COUNT_MAX = 1000;
const BYTES_MAX = 64 * 1024 ** 2;

const compiled = new Map<string, { code: Code; readonly chunk: Chunk }>();
let totalBytes = 0;

/** Returns the chunk, or the error reply if the source is invalid. */
export function chunkOf(code: Code, host: Pick<ScriptHost, 'beforeCompile'>): Chunk | string {
  const known = compiled.get(code.sha);
  if (known?.code === code) return known.chunk;
  // SHA-1 has collisions, and replicas must not differ by what they have cached.
  if (known?.code.source === code.source) {
    known.code = code;
    return known.chunk;
  }
  const onSize = host.beforeCompile?.bind(host);
  try {
    return keep(code, compile(withoutShebang(code.source), '@user_script', { onSize, once: true }));
  } catch (error) {
    if (error instanceof LuaSyntaxError) return `ERR Error compiling script (new function): ${error.message}`;
    throw error;
  }
}

/** Keeps the line break, and so the line numbers. */
export function withoutShebang(source: string): string {
  return source.startsWith('#!') ? source.slice(source.indexOf('\n')) : source;
}

function keep(code: Code, chunk: Chunk): Chunk {
  drop(code.sha);
  for (const sha of compiled.keys()) {
    if (compiled.size < COUNT_MAX && totalBytes < BYTES_MAX) break;
    drop(sha);
  }
  compiled.set(code.sha, { code, chunk });
  totalBytes += chunk.bytes;
  return chunk;
}

function drop(sha: string): void {
  totalBytes -= compiled.get(sha)?.chunk.bytes ?? 0;
  compiled.delete(sha);
}
