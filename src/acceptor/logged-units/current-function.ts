/** A library may be replaced or deleted while a call of its function waits for the log. */
import { Failure } from '../../message/value.js';
import { NO_WRITES } from '../../script/flags.js';
import type { Program, Scripts } from '../scripts/scripts.js';

const NO_FUNCTION = new Failure('ERR Function not found');

/** `flags` are those that the call was admitted with: one that was read-only stays so. */
export function currentFunction(scripts: Scripts, name: string, flags: number): Program | Failure {
  const found = scripts.findFunction(name);
  if (found === undefined) return NO_FUNCTION;
  return { code: found.code, functionName: found.functionName ?? name, flags: found.flags | (flags & NO_WRITES) };
}
