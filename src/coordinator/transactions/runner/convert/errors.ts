/** Errors as scripts see them: tables with the field `err`. */
import { allocateString, flat, LuaError, LuaTable } from '../../../lua/index.js';
import { untilNul } from './text.js';

/** Marks an error that the statistics have counted. Scripts can see the field, so it has Redis's name. */
export const COUNTED = 'ignore_error_stats_update';

const KEYS = ['err'];
const COUNTED_KEYS = ['err', COUNTED];

export function errorTable(text: string): LuaTable {
  allocateString(text.length);
  return new LuaTable(undefined, KEYS, [flat(text)]);
}

/** The error of a command that failed or was refused. */
export function commandError(text: string): LuaTable {
  allocateString(text.length);
  return new LuaTable(undefined, COUNTED_KEYS, [flat(text), true]);
}

/** Raises an error of the `redis` library. */
export function fail(message: string): never {
  throw new LuaError(errorTable(`ERR ${message}`));
}

/** The first word of an error is its code, so a single word gets ERR. */
export function withCode(error: string): string {
  const text = untilNul(error);
  const space = text.indexOf(' ');
  return `${space < 0 ? 'ERR' : text.slice(0, space)} ${trimLineEnds(text.slice(space + 1))}`;
}

export function trimLineEnds(text: string): string {
  let start = 0;
  let end = text.length;
  while (end > 0 && '\r\n'.includes(text.charAt(end - 1))) end--;
  while (start < end && '\r\n'.includes(text.charAt(start))) start++;
  return text.slice(start, end);
}
