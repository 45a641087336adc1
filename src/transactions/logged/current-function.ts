/** A library may be replaced or deleted while a call of its function waits for the log. */
import { Failure } from '../../message/value.js';
import { NO_WRITES } from '../runner/flags.js';
import type { ScriptRun } from '../runner/run.js';
import type { Program, Scripts } from '../scripts/scripts.js';

const NO_FUNCTION = new Failure('ERR Function not found');

/** `flags` are those that the call was admitted with: one that was read-only stays so. */
export function currentFunction(scripts: Scripts, name: string, flags: number): Program | Failure {
  const found = scripts.findFunction(name);
  if (found === undefined) return NO_FUNCTION;
  return { code: found.code, functionName: found.functionName ?? name, flags: found.flags | (flags & NO_WRITES) };
}

/** Returns `run` itself unless it calls a function that has changed. */
export function currentRun(scripts: Scripts, run: ScriptRun): ScriptRun | Failure {
  if (run.functionName === undefined) return run;
  const program = currentFunction(scripts, run.functionName, run.flags);
  if (program instanceof Failure) return program;
  return program.code === run.code ? run : { ...run, ...program };
}
