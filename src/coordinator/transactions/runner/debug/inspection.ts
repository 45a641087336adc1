/** The debugger's commands that look into a stopped script: `print`, `eval` and `trace`. */
import {
  type Chunk,
  compile,
  first,
  LuaError,
  LuaSyntaxError,
  LuaTable,
  type LuaValue,
  protectedCall,
  raise,
  toText,
} from '../../../lua/index.js';
import { frames, siteAt, stack } from '../../../lua/runtime/frames.js';
import type { Listing } from './listing.js';
import type { Output } from './output.js';
import { showValue } from './show.js';

export type Variables = ReadonlyMap<string, LuaValue>;

export const CHUNK_NAME = '@user_script';
/** Statements after which code counts as endless. Unlike a time, this is the same in a replay. */
export const STATEMENTS_MAX = 1_000_000;

/** The depths of the script's active functions, innermost first. */
export function scriptDepths(): number[] {
  return Array.from({ length: stack.depth }, (_, i) => stack.depth - i).filter(
    (depth) => frames[depth]?.source === CHUNK_NAME,
  );
}

export function printAll(output: Output, variables: Variables): void {
  for (const [name, value] of variables) output.addValue(`<value> ${name} = `, showValue(value));
  if (variables.size === 0) output.add('No local variables in the current context.');
}

/** Prints the variable of the first scope that has it. */
export function print(output: Output, scopes: readonly Variables[], name: string): void {
  const scope = scopes.find((variables) => variables.has(name));
  if (scope === undefined) output.add('No such variable.');
  else output.addValue('<value> ', showValue(scope.get(name)));
}

export function trace(output: Output, listing: Listing): void {
  const depths = scriptDepths();
  for (const [i, depth] of depths.entries()) {
    const caller = siteAt(depth - 1);
    const name = i === depths.length - 1 ? 'top level' : caller?.kind === 'operator' ? undefined : caller?.first?.name;
    output.add(`${i === 0 ? 'In' : 'From'} ${name ?? '?'}:`);
    listing.show(siteAt(depth)?.line ?? 0);
  }
}

/** Runs an expression or statements with copies of the variables. `onStatement` may raise an error. */
export function evaluate(output: Output, variables: Variables, code: string, onStatement: () => void): void {
  const names = [...new Set(code.match(/\w+/g))].filter((word) => variables.has(word));
  const head = names.length === 0 ? '' : `local ${names} = ...; `;
  const expression = tryCompile(`${head}return ${code}`, onStatement);
  const chunk = expression instanceof LuaError ? tryCompile(head + code, onStatement) : expression;
  const results =
    chunk instanceof LuaError
      ? chunk
      : protectedCall(
          chunk.load(),
          names.map((name) => variables.get(name)),
        );
  if (results instanceof LuaError) {
    const error = results.value as LuaValue;
    output.add(`<error> ${toText(error instanceof LuaTable ? error.get('err') : error) ?? 'unknown error'}`);
  } else {
    output.addValue('<retval> ', showValue(first(results)));
  }
}

/** Returns a hook that raises an error once it has been called STATEMENTS_MAX times. */
export function statementLimit(): () => void {
  let left = STATEMENTS_MAX;
  return () => {
    if (--left < 0) raise('timeout reached, infinite loop?');
  };
}

function tryCompile(source: string, debug: () => void): Chunk | LuaError {
  try {
    return compile(source, '@ldb_eval', { debug });
  } catch (error) {
    if (error instanceof LuaSyntaxError) return new LuaError(error.message);
    throw error;
  }
}
