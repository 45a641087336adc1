/**
 * Collects the JavaScript of one function. Each Lua operation becomes a statement on temporaries, so the code nests no
 * deeper than Lua's syntax levels. Names in it:
 *
 *   c   the function's Code        d      its depth           va   its varargs        x   scratch
 *   t3  a temporary                v3     the local in slot 3                        h2  a hoisted function
 *   u1_3  the same, captured, of a function at level 1        w1   whether that function's variables are watched
 */
import type { Site, ValueName } from '../runtime/frames.js';
import type { Expression, FunctionBody } from '../syntax/tree.js';
import type { ChunkData } from './chunk-data.js';

/** `primitive` is nil or a short string; `results` is LuaResults. */
export type Type = 'any' | 'number' | 'boolean' | 'primitive' | 'results';

/**
 * When the code of a value may be evaluated:
 * - `stable`: at any time in the statement, any number of times;
 * - `local`: likewise, but a call may change it;
 * - `pending`: once, before anything else is emitted.
 */
type Form = 'stable' | 'local' | 'pending';

export interface Value {
  readonly code: string;
  readonly type: Type;
  readonly form: Form;
}

export function stable(code: string, type: Type = 'any'): Value {
  return { code, type, form: 'stable' };
}

export function pending(code: string, type: Type = 'any'): Value {
  return { code, type, form: 'pending' };
}

export const NIL = stable('void 0', 'primitive');

/** Truncates results to one value. */
export function single(value: Value): Value {
  return value.type === 'results' ? pending(`first(${value.code})`) : value;
}

/** The text of a string constant. */
export function textOf(expression: Expression | undefined): string | undefined {
  if (expression?.kind === 'parentheses') return textOf(expression.inner);
  return expression?.kind === 'constant' && typeof expression.value === 'string' ? expression.value : undefined;
}

export abstract class Writer {
  readonly chunk: ChunkData;
  readonly body: FunctionBody;
  readonly isGenerator: boolean;
  code = '';
  /** Temporaries in use. They are released by restoring an earlier value. */
  top = 0;
  /** The loops around the current statement. */
  loops = 0;
  /** The blocks around it, including the function's body. */
  blocks = 0;
  /** Names to declare with `var`. */
  readonly names = new Set<string>();
  /** By slot: the types of variables that are never assigned. */
  readonly types: Type[] = [];

  constructor(chunk: ChunkData, body: FunctionBody, isGenerator: boolean) {
    this.chunk = chunk;
    this.isGenerator = isGenerator;
    this.body = body;
  }

  /** Whether the current statement runs at most once a run, and sees only variables that are hoisted. */
  get isHoisting(): boolean {
    return this.chunk.mode.isHoisted && this.body.level === 0 && this.blocks <= 1 && this.loops === 0;
  }

  /** Emits the code that leads up to an expression's value, or to all its results. */
  abstract results(expression: Expression): Value;

  /** The code that creates an inner function. */
  abstract closure(body: FunctionBody): Value;

  value(expression: Expression): Value {
    return single(this.results(expression));
  }

  emit(code: string): void {
    this.code += code;
  }

  /** Evaluates a value into a new temporary. */
  store(value: Value): Value {
    const name = `t${this.top++}`;
    this.names.add(name);
    if (value.code !== name) this.code += `${name}=${value.code};`;
    return stable(name, value.type);
  }

  /** For an operand. As in Lua, a local is read when the operation runs, after the other operands. */
  operand(value: Value): Value {
    return value.form === 'pending' ? this.store(value) : value;
  }

  /** For an element of a list, which keeps the value that it has now. */
  hold(value: Value): Value {
    return value.form === 'stable' ? value : this.store(value);
  }

  /** A JavaScript condition for Lua's truth. */
  truth(value: Value): string {
    if (value.type === 'boolean') return value.code;
    if (value.form === 'pending') return `(x=${value.code})!==void 0&&x!==false`;
    return `${value.code}!==void 0&&${value.code}!==false`;
  }

  /** The arguments `depth, site` of a runtime function. */
  site(line: number, kind: Site['kind'], first?: ValueName, second?: ValueName): string {
    return `d,${this.chunk.sites.push({ line, kind, first, second }) - 1}`;
  }

  operatorSite(line: number, first?: Expression, second?: Expression): string {
    return this.site(line, 'operator', first && this.nameOf(first), second && this.nameOf(second));
  }

  nameOf(expression: Expression): ValueName | undefined {
    switch (expression.kind) {
      case 'variable':
        return { kind: expression.variable.owner === this.body ? 'local' : 'upvalue', name: expression.variable.name };
      case 'global':
        return { kind: 'global', name: expression.name };
      case 'index':
        return { kind: 'field', name: textOf(expression.key) ?? '?' };
      case 'parentheses':
        return this.nameOf(expression.inner);
      case 'binary': {
        // Lua names c in `a and b or c`, whichever value it was.
        const { operator, left, right } = expression;
        return operator === 'or' && left.kind === 'binary' && left.operator === 'and' ? this.nameOf(right) : undefined;
      }
      default:
        return undefined;
    }
  }
}
