/**
 * Functions of dynamic chunks, which can use coroutines and environments. Such a function has a generator form if it
 * contains a call. That form hands calls of other generators to `drive`, so a coroutine's whole stack is an array.
 * Innermost functions also have the ordinary, faster form, for use where nothing can yield.
 */
import { callHandler, locate, spread, TRAMPOLINE_DEPTH } from './calls.js';
import { LuaError } from './errors.js';
import { type Code, frames, positions, siteAt, stack } from './frames.js';
import { allocate, step } from './meter.js';
import { state } from './state.js';
import type { LuaFunction, LuaResults, LuaTable, LuaValue } from './table.js';
import { NONE } from './values.js';
import { watch } from './watch.js';

export type Activation = Generator<undefined, LuaResults, LuaResults>;
type Body = (...args: LuaValue[]) => Activation;

const CLOSURE_BYTES = 512;
/** A suspended call is charged by the length of its function, which bounds its variables and temporaries. */
const FRAME_BYTES = { least: 512, perToken: 2, most: 4096 };
const CALL_STEPS = 4;

export class Closure implements Code {
  readonly source: string;
  readonly shortSource: string;
  readonly sites: Code['sites'];
  readonly frameBytes: number;
  readonly isWatched = watch.loading;
  /** Undefined stands for the globals of the current run. */
  environment: LuaTable | undefined;
  body: Body | undefined;
  hasDirectForm = false;
  value: LuaFunction | undefined;

  constructor(parent: Code, tokens: number) {
    allocate(CLOSURE_BYTES);
    this.source = parent.source;
    this.shortSource = parent.shortSource;
    this.sites = parent.sites;
    this.frameBytes = Math.min(FRAME_BYTES.least + FRAME_BYTES.perToken * tokens, FRAME_BYTES.most);
    this.environment = parent instanceof Closure ? parent.environment : state.threadGlobals;
  }

  get globals(): LuaTable {
    return this.environment ?? state.globals;
  }
}

export type DynamicFunction = LuaFunction & { closure?: Closure };

/** Creates a function from one or both of its forms. */
export function dynamicFunction(
  parent: Code,
  tokens: number,
  direct: ((closure: Closure) => LuaFunction) | undefined,
  resumable: ((closure: Closure) => Body) | undefined,
): LuaFunction {
  const closure = new Closure(parent, tokens);
  const body = resumable?.(closure);
  const result: DynamicFunction =
    direct?.(closure) ?? ((...args) => drive([(body as Body)(...args)], undefined, false));
  closure.body = body;
  closure.hasDirectForm = direct !== undefined;
  closure.value = result;
  result.closure = closure;
  return result;
}

/** `coroutine.yield`. Where a yield is possible, `startCall` recognises this function and does not call it. */
export function yieldFunction(): never {
  throw new LuaError('attempt to yield across metamethod/C-call boundary');
}

/** Tells a generator to suspend itself; `drive` resumes it with the results of the call. */
export const SUSPEND: LuaValue[] = [];
/** What the suspending generator wants: a callee to be run, or values to be yielded. */
let request: Activation | LuaValue[] = NONE;

export function startCall(value: LuaValue, args: LuaValue[], depth: number, site: number): LuaResults {
  locate(depth, site);
  if (typeof value !== 'function') return startCall(callHandler(value), [value, ...args], depth, site);
  const { closure } = value as DynamicFunction;
  // A tail call stays with `drive`, which can drop the caller.
  const isDirect = closure?.hasDirectForm && state.coroutine === undefined && siteAt(depth)?.kind === 'call';
  const body = isDirect ? undefined : closure?.body;
  spread(args, depth);
  if (body === undefined && value !== yieldFunction) return value(...args);
  step(CALL_STEPS);
  request = body === undefined ? args : body(...args);
  return SUSPEND;
}

/** Each generator function has its own prototype, so looking `next` up every time would be slow. */
const resumeActivation: Activation['next'] = function* () {}.prototype.next;

/**
 * Runs the last activation, and its callers after it, until none is left or one yields. `stack.depth` is that of the
 * activation if it is suspended, and that of its caller if it is new.
 */
export function drive(activations: Activation[], input: LuaResults, canYield: boolean): LuaResults {
  let results = input;
  const base = canYield ? stack.base : stack.depth;
  while (activations.length > 0) {
    const outcome = resumeActivation.call(activations[activations.length - 1], results);
    if (outcome.done) {
      activations.pop();
      stack.depth = base + activations.length;
      results = outcome.value;
      continue;
    }
    const wanted = request;
    request = NONE;
    if (Array.isArray(wanted)) return canYield ? wanted : yieldFunction();
    if (activations.length > TRAMPOLINE_DEPTH) dropTailCaller(activations);
    activations.push(wanted);
  }
  return results;
}

/** Keeps one frame of a chain of tail calls, as error levels count it. */
function dropTailCaller(activations: Activation[]): void {
  const { depth } = stack;
  if (siteAt(depth)?.kind !== 'tail call' || siteAt(depth - 1)?.kind !== 'tail call') return;
  activations.pop();
  frames[depth - 1] = frames[depth];
  locate(depth - 1, positions[depth] as number);
}
