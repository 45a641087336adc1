/** The variables of a function that is being parsed, and Lua's limits on them. */
import type { Lexer } from './lexer.js';
import type { FunctionBody, Variable } from './tree.js';

const MAX_LOCALS = 200;
const MAX_UPVALUES = 60;
const MAX_REGISTERS = 250;

export class Scope {
  readonly body: FunctionBody;
  readonly parent: Scope | undefined;
  /** The loops around the current statement. */
  loops = 0;
  /** Values of unfinished lists, for which Lua would need registers. */
  temporaries = 0;
  readonly #lexer: Lexer;
  readonly #variables: Variable[] = [];
  /** The names of the variables that are in scope. A variable is declared before its initial value is parsed. */
  readonly #names: string[] = [];

  constructor(lexer: Lexer, parent: Scope | undefined, line: number) {
    this.#lexer = lexer;
    this.parent = parent;
    this.body = {
      level: parent === undefined ? 0 : parent.body.level + 1,
      line,
      parameters: [],
      upvalues: new Set(),
      arg: undefined,
      usesVarargs: false,
      hasCalls: false,
      hasFunctions: false,
      steps: 0,
      block: [],
    };
  }

  get size(): number {
    return this.#names.length;
  }

  declare(name: string): Variable {
    const slot = this.#variables.length;
    if (slot >= MAX_LOCALS) this.failLimit(MAX_LOCALS, 'local variables');
    const owner = this.body;
    const variable = { name, slot, owner, isUsed: false, isCaptured: false, isAssigned: false, isAppended: false };
    this.#variables.push(variable);
    return variable;
  }

  /** Brings the declared variables into scope. */
  activate(): void {
    for (let i = this.size; i < this.#variables.length; i++) this.#names.push((this.#variables[i] as Variable).name);
  }

  /** Ends the scope of all but the first `size` variables. */
  shrink(size: number): void {
    while (this.#names.length > size) {
      this.#names.pop();
      this.#variables.pop();
    }
  }

  /** Undefined for a global. */
  resolve(name: string): Variable | undefined {
    const slot = this.#names.lastIndexOf(name);
    if (slot >= 0) return this.#variables[slot];
    const variable = this.parent?.resolve(name);
    if (variable === undefined) return undefined;
    variable.isCaptured = true;
    if (this.body.upvalues.add(variable).size > MAX_UPVALUES) this.failLimit(MAX_UPVALUES, 'upvalues');
    return variable;
  }

  addTemporary(): void {
    if (this.size + ++this.temporaries >= MAX_REGISTERS) this.#lexer.failHere('function or expression too complex');
  }

  failLimit(limit: number, what: string): never {
    const subject = this.parent === undefined ? 'main function' : `function at line ${this.body.line}`;
    return this.#lexer.fail(`${subject} has more than ${limit} ${what}`);
  }
}
