/** Errors that Lua code can catch. Every other exception passes through pcall and coroutines to the host. */
import { flat } from './flat.js';
import { frames, siteAt, stack, where } from './frames.js';
import { allocate, step } from './meter.js';

/** Node.js cannot hold a string of 512 MiB. */
const MAX_STRING_LENGTH = 500 * 2 ** 20;
export const STRING_BYTES = 32;
const THROW_STEPS = 200;

/** A raised Lua error. It does not extend Error, which would capture a JavaScript stack trace. */
export class LuaError {
  /** The Lua value that was raised. */
  readonly value: unknown;
  /** The chunk of the innermost Lua function, such as `@user_script`; empty if there is none. */
  readonly source: string;
  /** The line in that chunk, or 0. */
  readonly line: number;

  constructor(value: unknown) {
    step(THROW_STEPS);
    if (typeof value === 'string') allocate(value.length);
    let depth = stack.depth;
    while (depth > 0 && frames[depth] === undefined) depth--;
    this.value = typeof value === 'string' ? flat(value) : value;
    this.source = frames[depth]?.source ?? '';
    this.line = siteAt(depth)?.line ?? 0;
  }
}

/** Raises a message with the caller's position, like luaL_error. */
export function raise(message: string): never {
  throw new LuaError(where(1) + message);
}

export function checkStringLength(length: number): void {
  if (length > MAX_STRING_LENGTH) throw new LuaError('not enough memory');
}

/** Charges a string before it is built, and refuses one that is too long. */
export function allocateString(length: number): void {
  checkStringLength(length);
  allocate(STRING_BYTES + length);
}
