/** The syntax tree, with names resolved. A `line` is the line that Lua reports when the node's operation fails. */

export interface Variable {
  readonly name: string;
  /** The number of its function's variables that were in scope at its declaration. */
  readonly slot: number;
  readonly owner: FunctionBody;
  /** The variable of the same name that it hides while it is in scope. */
  hidden: Variable | undefined;
  isUsed: boolean;
  /** Whether an inner function uses it. */
  isCaptured: boolean;
  /** Whether it is assigned after its declaration. */
  isAssigned: boolean;
  /** Whether there is a statement `v = v .. x`. */
  isAppended: boolean;
}

export interface FunctionBody {
  /** The number of functions around it. */
  readonly level: number;
  readonly line: number;
  readonly parameters: Variable[];
  readonly upvalues: Set<Variable>;
  /** The implicit variable `arg` of a function declared with `...`. */
  arg: Variable | undefined;
  usesVarargs: boolean;
  hasCalls: boolean;
  hasFunctions: boolean;
  /** The function's length in tokens, including inner functions. */
  tokens: number;
  /** The number of its variables that inner functions use. */
  captured: number;
  /** The steps that are charged for each call. */
  steps: number;
  block: Statement[];
}

export type ArithmeticOperator = '+' | '-' | '*' | '/' | '%' | '^';
export type BinaryOperator = ArithmeticOperator | '..' | '==' | '~=' | '<' | '<=' | '>' | '>=' | 'and' | 'or';

/** An item without a key is positional. */
export interface TableItem {
  readonly key: Expression | undefined;
  readonly value: Expression;
  readonly line: number;
}

export type Expression =
  | { kind: 'constant'; value: undefined | boolean | number | string }
  | { kind: 'varargs' }
  | { kind: 'variable'; variable: Variable }
  | { kind: 'global'; name: string; line: number }
  | { kind: 'index'; object: Expression; key: Expression; line: number }
  | { kind: 'call'; callee: Expression; method: Method | undefined; args: Expression[]; line: number }
  | { kind: 'function'; body: FunctionBody }
  | { kind: 'table'; items: TableItem[] }
  | { kind: 'parentheses'; inner: Expression }
  | { kind: 'unary'; operator: '-' | '#' | 'not'; operand: Expression; line: number }
  | { kind: 'binary'; operator: BinaryOperator; left: Expression; right: Expression; line: number };

interface Method {
  readonly name: string;
  readonly line: number;
}

export type ExpressionOf<Kind extends Expression['kind']> = Extract<Expression, { kind: Kind }>;
export type Target = ExpressionOf<'variable' | 'global' | 'index'>;

export interface Branch {
  readonly condition: Expression;
  readonly block: Statement[];
}

export interface Loop {
  readonly block: Statement[];
  /** The steps that are charged for each iteration. */
  readonly steps: number;
}

export type Statement = { startLine: number } & (
  | { kind: 'local'; variables: Variable[]; values: Expression[] }
  | { kind: 'local function'; variable: Variable; body: FunctionBody }
  | { kind: 'assign'; targets: Target[]; values: Expression[]; line: number }
  | { kind: 'call'; call: ExpressionOf<'call'> }
  | { kind: 'do'; block: Statement[] }
  | { kind: 'if'; branches: Branch[]; otherwise: Statement[] }
  | { kind: 'while'; condition: Expression; loop: Loop }
  | { kind: 'repeat'; loop: Loop; condition: Expression }
  | { kind: 'for'; variable: Variable; bounds: [Expression, Expression, Expression]; loop: Loop; line: number }
  | { kind: 'for in'; variables: Variable[]; values: Expression[]; loop: Loop; line: number }
  | { kind: 'return'; values: Expression[] }
  | { kind: 'break' }
);

export type StatementOf<Kind extends Statement['kind']> = Extract<Statement, { kind: Kind }>;

export interface Program {
  readonly main: FunctionBody;
  readonly globals: ReadonlySet<string>;
}

/** Whether an expression at the end of a list gives any number of values. */
export function isMultiple(expression: Expression | undefined): boolean {
  return expression?.kind === 'call' || expression?.kind === 'varargs';
}

/** The `v .. x` of a statement `v = v .. x`. */
export function appendOf(targets: Target[], values: Expression[]): ExpressionOf<'binary'> | undefined {
  const target = targets[0];
  const value = values[0];
  if (targets.length > 1 || values.length > 1 || target?.kind !== 'variable') return undefined;
  if (value?.kind !== 'binary' || value.operator !== '..') return undefined;
  return value.left.kind === 'variable' && value.left.variable === target.variable ? value : undefined;
}
