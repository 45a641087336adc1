/**
 * This thread's loaded libraries. Every call sees its library as it was after loading: a call that changed one of its
 * tables or variables makes the next call load it again. So no result depends on the thread, the node, a restart or an
 * aborted run. For the same reason, loading does not count towards a call's limits.
 */
import { bytesUsed, type Chunk, type LuaFunction } from '../../../lua/index.js';
import type { Code, ScriptHost } from '../run.js';
import { compileLibrary, loadLibrary } from './loading.js';
import type { Registration } from './registration.js';

interface Instance {
  code: Code;
  readonly chunk: Chunk;
  /** Undefined once a call has changed them. */
  functions: ReadonlyMap<string, Registration> | undefined;
  /** An estimate of its memory. */
  readonly bytes: number;
}

/** Beyond this, the oldest instances are dropped. That also frees those of deleted libraries. */
const BYTES_MAX = 64 * 1024 ** 2;
const INSTANCE_BYTES = 16 * 1024;

const instances = new Map<string, Instance>();
let totalBytes = 0;

/** The library is known to load, and to register `name`. Call outside a run. */
export function functionOf(code: Code, name: string, host: ScriptHost): LuaFunction {
  const known = instances.get(code.sha);
  // SHA-1 has collisions.
  const instance = known?.code.source === code.source ? known : create(code, host);
  // With the same string object, the next comparison of the sources is one of addresses.
  instance.code = code;
  instance.functions ??= load(instance.chunk, host);
  return (instance.functions.get(name) as Registration).callback;
}

/** Call after a run that has changed its library, however it ended. */
export function discardState({ sha }: Code): void {
  (instances.get(sha) as Instance).functions = undefined;
}

/** The host judges steps like bytes to compile: it moves the call to a script thread if there are many. */
function load(chunk: Chunk, host: ScriptHost): ReadonlyMap<string, Registration> {
  return loadLibrary(chunk, {
    progress: (steps) => host.beforeCompile?.(steps),
    beforeDeepCall: () => host.beforeDeepCall?.(),
  });
}

function create(code: Code, host: ScriptHost): Instance {
  const chunk = compileLibrary(code.source, (size) => host.beforeCompile?.(size));
  const functions = load(chunk, host);
  const bytes = INSTANCE_BYTES + chunk.bytes + bytesUsed();
  drop(code.sha);
  for (const sha of instances.keys()) {
    if (totalBytes < BYTES_MAX) break;
    drop(sha);
  }
  const instance = { code, chunk, functions, bytes };
  instances.set(code.sha, instance);
  totalBytes += bytes;
  return instance;
}

function drop(sha: string): void {
  totalBytes -= instances.get(sha)?.bytes ?? 0;
  instances.delete(sha);
}
