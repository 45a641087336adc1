/** The coroutine library. A running coroutine's frames lie on top of its resumer's, and are saved when it yields. */

import { argumentError } from '../runtime/arguments.js';
import { enterNative, prepend, spread } from '../runtime/calls.js';
import { type Activation, type Closure, type DynamicFunction, drive, yieldFunction } from '../runtime/closures.js';
import { LuaError, raise } from '../runtime/errors.js';
import { type Code, frames, MAX_DEPTH, MAX_NATIVE_DEPTH, positions, stack } from '../runtime/frames.js';
import { allocate, step } from '../runtime/meter.js';
import { goDeep, SHALLOW_LARGE_DEPTH } from '../runtime/native-stack.js';
import { state } from '../runtime/state.js';
import type { LuaFunction, LuaOpaque, LuaResults, LuaTable, LuaValue } from '../runtime/table.js';
import { tableOf, toText } from '../runtime/values.js';
import { watch } from '../runtime/watch.js';

const COROUTINE_BYTES = 512;
const RESUME_STEPS = 8;

class Coroutine implements LuaOpaque {
  readonly type = 'thread';
  metatable: undefined;
  #status: 'suspended' | 'normal' | 'dead' = 'suspended';
  #globals = state.threadGlobals;
  /** The most that its saved frames have taken. */
  #chargedBytes = 0;
  readonly #main: DynamicFunction;
  readonly #isWatched = watch.loading;
  readonly #activations: Activation[] = [];
  readonly #frames: (Code | undefined)[] = [];
  readonly #positions: number[] = [];

  constructor(main: DynamicFunction) {
    allocate(COROUTINE_BYTES);
    this.#main = main;
  }

  get status(): string {
    return state.coroutine === this ? 'running' : this.#status;
  }

  /** Gives what the coroutine yields or returns, or its error. */
  resume(args: LuaValue[]): LuaResults | LuaError {
    const { depth, nativeDepth, base } = stack;
    const { coroutine, threadGlobals } = state;
    if (this.#status !== 'suspended') return new LuaError(`cannot resume ${this.status} coroutine`);
    if (nativeDepth + 1 >= MAX_NATIVE_DEPTH) return new LuaError('C stack overflow');
    if (depth + this.#activations.length >= MAX_DEPTH) return new LuaError('stack overflow');
    if (this.#isWatched) watch.changed = true;
    step(RESUME_STEPS + this.#activations.length);
    // A resumed frame may be large, and does not pass its own check again.
    if (nativeDepth > SHALLOW_LARGE_DEPTH) goDeep();
    this.#status = 'normal';
    state.coroutine = this;
    state.threadGlobals = this.#globals;
    stack.nativeDepth++;
    stack.base = enterNative();
    try {
      const results = this.#activations.length === 0 ? this.#start(args) : this.#continue(args);
      this.#save();
      return results;
    } catch (error) {
      this.#activations.length = 0;
      if (error instanceof LuaError) return error;
      throw error;
    } finally {
      this.#status = this.#activations.length === 0 ? 'dead' : 'suspended';
      state.coroutine = coroutine;
      state.threadGlobals = threadGlobals;
      stack.depth = depth;
      stack.nativeDepth = nativeDepth;
      stack.base = base;
    }
  }

  #start(args: LuaValue[]): LuaResults {
    const body = this.#main.closure?.body;
    if (body === undefined) return this.#main(...spread(args, stack.depth));
    this.#activations.push(body(...args));
    return drive(this.#activations, undefined, true);
  }

  #continue(args: LuaValue[]): LuaResults {
    for (let i = 0; i < this.#activations.length; i++) {
      frames[++stack.depth] = this.#frames[i];
      positions[stack.depth] = this.#positions[i] as number;
    }
    return drive(this.#activations, args, true);
  }

  #save(): void {
    const count = this.#activations.length;
    let bytes = 0;
    for (let i = 0; i < count; i++) {
      this.#frames[i] = frames[stack.base + 1 + i];
      bytes += (this.#frames[i] as Closure).frameBytes;
      this.#positions[i] = positions[stack.base + 1 + i] as number;
    }
    if (bytes > this.#chargedBytes) {
      allocate(bytes - this.#chargedBytes);
      this.#chargedBytes = bytes;
    }
    this.#globals = state.threadGlobals;
  }
}

function create(main: LuaValue): Coroutine {
  if (typeof main !== 'function' || !('closure' in main)) argumentError(1, 'Lua function expected');
  return new Coroutine(main as DynamicFunction);
}

function checkCoroutine(value: LuaValue): Coroutine {
  return value instanceof Coroutine ? value : argumentError(1, 'coroutine expected');
}

function resume(coroutine: LuaValue, ...args: LuaValue[]): LuaResults {
  const outcome = checkCoroutine(coroutine).resume(args);
  return outcome instanceof LuaError ? [false, outcome.value as LuaValue] : prepend(true, outcome);
}

function wrap(main: LuaValue): LuaFunction {
  const coroutine = create(main);
  return (...args) => {
    const outcome = coroutine.resume(args);
    if (!(outcome instanceof LuaError)) return outcome;
    const message = toText(outcome.value as LuaValue);
    if (message !== undefined) raise(message);
    throw new LuaError(outcome.value);
  };
}

export function coroutineLibrary(): LuaTable {
  return tableOf({
    create,
    resume,
    running: () => state.coroutine,
    status: (coroutine) => checkCoroutine(coroutine).status,
    wrap,
    yield: yieldFunction,
  });
}
