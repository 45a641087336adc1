/** The host's way into Lua. */
import { longCalls } from './calls.js';
import { frames, stack } from './frames.js';
import { meter, type Supervisor, startMeter, UNSUPERVISED } from './meter.js';
import { type Realm, state } from './state.js';
import { watch } from './watch.js';

const KEPT_FRAMES = 8;
const LARGE_RUN_BYTES = 65_536;

/**
 * Starts a run, in which the host uses `call` or `protectedCall`. Runs do not nest, and `endRun` must follow however
 * the run ends.
 */
export function beginRun(realm: Realm, supervisor: Supervisor = UNSUPERVISED): void {
  state.run++;
  state.globals = realm.globals;
  state.stringMetatable = realm.stringMetatable;
  watch.changed = false;
  startMeter(supervisor);
}

/** Forgets the run, except for its counts and `watch.changed`. */
export function endRun(): void {
  meter.supervisor = UNSUPERVISED;
  watch.loading = false;
  watch.refusal = undefined;
  state.threadGlobals = undefined;
  state.coroutine = undefined;
  state.ids = undefined;
  state.partialText = '';
  state.clearVariables?.();
  state.clearVariables = undefined;
  // V8 keeps the last subject of a regular expression alive, which would count towards the next run's memory.
  if (meter.bytes > LARGE_RUN_BYTES) /^/.test('');
  stack.depth = 0;
  stack.nativeDepth = 0;
  stack.base = 0;
  if (longCalls.length > 0) longCalls.length = 0;
  if (frames.length > KEPT_FRAMES) frames.length = KEPT_FRAMES;
  for (let depth = 1; depth < frames.length; depth++) frames[depth] = undefined;
}
