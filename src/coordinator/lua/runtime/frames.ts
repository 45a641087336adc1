/**
 * The call stack, as far as error messages and the depth limit need it.
 *
 * A Lua function keeps its depth in a variable. Before it calls anything, it stores that depth in `stack.depth` and its
 * position in `positions`, so a return has nothing to undo. A native function has a frame only while it calls back.
 */

/** How the source refers to a value. */
export interface ValueName {
  readonly kind: 'local' | 'upvalue' | 'global' | 'field' | 'method';
  readonly name: string;
}

/** An operation in the source that can call or fail. */
export interface Site {
  readonly line: number;
  readonly kind: 'call' | 'tail call' | 'operator';
  readonly first: ValueName | undefined;
  readonly second: ValueName | undefined;
}

/** Describes the code that a call frame runs. */
export interface Code {
  /** The chunk's name as given, such as `@user_script`. */
  readonly source: string;
  /** The name as messages show it. */
  readonly shortSource: string;
  readonly sites: readonly Site[];
}

export const MAX_DEPTH = 20_000;
/** The limit on nested calls from native functions, metamethods and resumes. */
export const MAX_NATIVE_DEPTH = 200;

/** `base` is the depth below the first frame of the running coroutine. */
export const stack = { depth: 0, nativeDepth: 0, base: 0 };
/** By depth; undefined for a native function. */
export const frames: (Code | undefined)[] = [undefined];
/** By depth: an index into the frame's sites, complemented while the frame is a trampoline for tail calls. */
export const positions = new Int32Array(MAX_DEPTH + 2 * MAX_NATIVE_DEPTH);

export function siteAt(depth: number): Site | undefined {
  const position = positions[depth] as number;
  return frames[depth]?.sites[position < 0 ? ~position : position];
}

/** Whether Lua would have dropped this frame, for a tail call of another Lua function. */
export function isReplaced(depth: number): boolean {
  return depth < stack.depth && frames[depth + 1] !== undefined && siteAt(depth)?.kind === 'tail call';
}

/** The prefix `source:line: ` of a message, or nothing. Level 1 is the caller of the running native function. */
export function where(level: number): string {
  const depth = stack.depth + 1 - level;
  if (depth <= stack.base || isReplaced(depth)) return '';
  const site = siteAt(depth);
  return site === undefined ? '' : `${frames[depth]?.shortSource}:${site.line}: `;
}
