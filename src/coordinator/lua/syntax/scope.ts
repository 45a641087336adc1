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
  /** The variables in scope. A variable is declared before its initial value is parsed, and activated after it. */
  size = 0;
  readonly #lexer: Lexer;
  readonly #variables: Variable[] = [];
  /** The innermost variable of each name. All functions of a chunk share the map. */
  readonly #visible: Map<string, Variable | undefined>;

  constructor(lexer: Lexer, parent: Scope | undefined, line: number) {
    this.#lexer = lexer;
    this.parent = parent;
    this.#visible = parent === undefined ? new Map() : parent.#visible;
    this.body = {
      level: parent === undefined ? 0 : parent.body.level + 1,
      line,
      parameters: [],
      upvalues: new Set(),
      arg: undefined,
      usesVarargs: false,
      hasCalls: false,
      hasFunctions: false,
      tokens: 0,
      captured: 0,
      steps: 0,
      block: [],
    };
  }

  declare(name: string): Variable {
    const slot = this.#variables.length;
    if (slot >= MAX_LOCALS) this.failLimit(MAX_LOCALS, 'local variables');

    const variable = {
      name,
      slot,
      owner: this.body,
      hidden: undefined,
      isUsed: false,
      isCaptured: false,
      isAssigned: false,
      isAppended: false,
    };
    this.#variables.push(variable);
    return variable;
  }

  /** Brings the declared variables into scope. */
  activate(): void {
    while (this.size < this.#variables.length) {
      const variable = this.#variables[this.size++] as Variable;
      variable.hidden = this.#visible.get(variable.name);
      this.#visible.set(variable.name, variable);
    }
  }

  /** Ends the scope of all but the first `size` variables. */
  shrink(size: number): void {
    for (; this.size > size; this.size--) {
      const { name, hidden } = this.#variables.pop() as Variable;
      this.#visible.set(name, hidden);
    }
  }

  /** Undefined for a global. */
  resolve(name: string): Variable | undefined {
    const variable = this.#visible.get(name);
    if (variable !== undefined && variable.owner !== this.body) this.#capture(variable);
    return variable;
  }

  /** Makes it an upvalue of this function and of those between it and the owner. */
  #capture(variable: Variable): void {
    if (variable.owner === this.body || this.body.upvalues.has(variable)) return;
    (this.parent as Scope).#capture(variable);
    if (!variable.isCaptured) variable.owner.captured++;
    variable.isCaptured = true;
    if (this.body.upvalues.add(variable).size > MAX_UPVALUES) this.failLimit(MAX_UPVALUES, 'upvalues');
  }

  addTemporary(): void {
    if (this.size + ++this.temporaries >= MAX_REGISTERS) this.#lexer.failHere('function or expression too complex');
  }

  failLimit(limit: number, what: string): never {
    const subject = this.parent === undefined ? 'main function' : `function at line ${this.body.line}`;
    return this.#lexer.fail(`${subject} has more than ${limit} ${what}`);
  }
}
