/**
 * Parses statements and functions. It also prices them for the meter, by their tokens, so that step counts stay the
 * same when the generated code changes.
 */
import { ExpressionParser, MAX_LEVELS } from './expressions.js';
import { Lexer, type SizeHook } from './lexer.js';
import { Scope } from './scope.js';
import {
  appendOf,
  type Branch,
  type Expression,
  type FunctionBody,
  type Loop,
  type Program,
  type Statement,
  type Target,
  type Variable,
} from './tree.js';

const BLOCK_ENDS = new Set(['end', 'else', 'elseif', 'until', '<eof>']);
const TOKENS_PER_STEP = 8;
/** A `for` loop has this many hidden variables, which count towards the limit. */
const CONTROL_VARIABLES = 3;

/** Throws a LuaSyntaxError. */
export function parse(source: string, chunkName: string, onSize?: SizeHook): Program {
  return new Parser(new Lexer(source, chunkName, onSize)).program();
}

class Parser extends ExpressionParser {
  /** Tokens that belong to finished loops and functions. */
  #priced = 0;

  program(): Program {
    const main = this.scope.body;
    main.block = this.#statements();
    if (this.lexer.token !== '<eof>') this.lexer.expect('<eof>');
    main.tokens = this.lexer.count;
    main.steps = this.#price(0);
    return { main, globals: this.globals };
  }

  protected functionBody(line: number, isMethod: boolean): FunctionBody {
    const { lexer, scope: outer } = this;
    const start = this.#unpriced();
    const firstToken = lexer.count;
    const scope = new Scope(lexer, outer, line);
    const { body } = scope;
    outer.body.hasFunctions = true;
    this.scope = scope;
    lexer.expect('(');
    if (isMethod) body.parameters.push(scope.declare('self'));
    for (let more = lexer.token !== ')'; more; more = body.arg === undefined && lexer.accept(',')) {
      if (lexer.token === '<name>') body.parameters.push(scope.declare(lexer.expectName()));
      else if (lexer.accept('...')) body.arg = scope.declare('arg');
      else lexer.failHere("<name> or '...' expected");
    }
    scope.activate();
    lexer.expect(')');
    body.block = this.#statements();
    lexer.expectClosing('end', 'function', line);
    body.steps = this.#price(start);
    body.tokens = lexer.count - firstToken;
    scope.shrink(0);
    this.scope = outer;
    return body;
  }

  #unpriced(): number {
    return this.lexer.count - this.#priced;
  }

  /** The steps for the tokens since `start`, without those of inner loops and functions. */
  #price(start: number): number {
    const tokens = this.#unpriced() - start;
    this.#priced += tokens;
    return 1 + Math.floor(tokens / TOKENS_PER_STEP);
  }

  #statements(): Statement[] {
    const statements: Statement[] = [];
    this.descend();
    while (!BLOCK_ENDS.has(this.lexer.token)) {
      const statement = this.#statement();
      statements.push(statement);
      this.lexer.accept(';');
      if (statement.kind === 'return' || statement.kind === 'break') break;
    }
    this.levels--;
    return statements;
  }

  #block(): Statement[] {
    const { size } = this.scope;
    const block = this.#statements();
    this.scope.shrink(size);
    return block;
  }

  #statement(): Statement {
    const { lexer } = this;
    const startLine = lexer.line;
    if (lexer.token === '<name>') return this.#callOrAssignment(startLine);
    if (lexer.accept('local')) return this.#local(startLine);
    if (lexer.accept('if')) return this.#if(startLine);
    if (lexer.accept('return')) {
      const values = BLOCK_ENDS.has(lexer.token) || lexer.token === ';' ? [] : this.expressionList();
      return { kind: 'return', startLine, values };
    }
    if (lexer.accept('for')) return this.#for(startLine);
    if (lexer.accept('while')) return this.#while(startLine);
    if (lexer.accept('repeat')) return this.#repeat(startLine);
    if (lexer.accept('function')) return this.#function(startLine);
    if (lexer.accept('do')) {
      const block = this.#block();
      lexer.expectClosing('end', 'do', startLine);
      return { kind: 'do', startLine, block };
    }
    if (!lexer.accept('break')) return this.#callOrAssignment(startLine);
    if (this.scope.loops === 0) lexer.failHere('no loop to break');
    return { kind: 'break', startLine };
  }

  #local(startLine: number): Statement {
    const { lexer, scope } = this;
    if (lexer.accept('function')) {
      const variable = scope.declare(lexer.expectName());
      scope.activate();
      return { kind: 'local function', startLine, variable, body: this.functionBody(lexer.line, false) };
    }
    const variables = this.#declarations(lexer.expectName());
    const values = lexer.accept('=') ? this.expressionList() : [];
    scope.activate();
    return { kind: 'local', startLine, variables, values };
  }

  #declarations(firstName: string): Variable[] {
    const variables = [this.scope.declare(firstName)];
    while (this.lexer.accept(',')) variables.push(this.scope.declare(this.lexer.expectName()));
    return variables;
  }

  #if(startLine: number): Statement {
    const { lexer } = this;
    const branches: Branch[] = [];
    do {
      const condition = this.expression();
      lexer.expect('then');
      branches.push({ condition, block: this.#block() });
    } while (lexer.accept('elseif'));
    const otherwise = lexer.accept('else') ? this.#block() : [];
    lexer.expectClosing('end', 'if', startLine);
    return { kind: 'if', startLine, branches, otherwise };
  }

  /** Reads from `do` to `end`. Each iteration pays for the tokens since `start`. */
  #loop(keyword: string, startLine: number, start: number): Loop {
    this.lexer.expect('do');
    this.scope.activate();
    this.scope.loops++;
    const block = this.#block();
    this.scope.loops--;
    this.lexer.expectClosing('end', keyword, startLine);
    return { block, steps: this.#price(start) };
  }

  #while(startLine: number): Statement {
    const start = this.#unpriced();
    return { kind: 'while', startLine, condition: this.expression(), loop: this.#loop('while', startLine, start) };
  }

  #repeat(startLine: number): Statement {
    const start = this.#unpriced();
    const { size } = this.scope;
    this.scope.loops++;
    const block = this.#statements();
    this.scope.loops--;
    this.lexer.expectClosing('until', 'repeat', startLine);
    const condition = this.expression();
    this.scope.shrink(size);
    return { kind: 'repeat', startLine, condition, loop: { block, steps: this.#price(start) } };
  }

  #for(startLine: number): Statement {
    const { lexer, scope } = this;
    const { size } = scope;
    const name = lexer.expectName();
    const { token } = lexer;
    if (token !== '=' && token !== ',' && token !== 'in') lexer.failHere("'=' or 'in' expected");
    for (let i = 0; i < CONTROL_VARIABLES; i++) scope.declare('');
    const statement = token === '=' ? this.#numericFor(startLine, name) : this.#genericFor(startLine, name);
    scope.shrink(size);
    return statement;
  }

  #numericFor(startLine: number, name: string): Statement {
    const { lexer } = this;
    const variable = this.scope.declare(name);
    lexer.next();
    const from = this.expression();
    lexer.expect(',');
    const to = this.expression();
    const by: Expression = lexer.accept(',') ? this.expression() : { kind: 'constant', value: 1 };
    const { line } = lexer;
    const loop = this.#loop('for', startLine, this.#unpriced());
    return { kind: 'for', startLine, variable, bounds: [from, to, by], loop, line };
  }

  #genericFor(startLine: number, name: string): Statement {
    const variables = this.#declarations(name);
    this.lexer.expect('in');
    const { line } = this.lexer;
    const values = this.expressionList();
    return { kind: 'for in', startLine, variables, values, loop: this.#loop('for', startLine, this.#unpriced()), line };
  }

  #function(startLine: number): Statement {
    let target = this.name();
    while (this.lexer.token === '.') target = this.field(target);
    const isMethod = this.lexer.token === ':';
    if (isMethod) target = this.field(target);
    const values: Expression[] = [{ kind: 'function', body: this.functionBody(startLine, isMethod) }];
    return { kind: 'assign', startLine, targets: [this.#target(target)], values, line: startLine };
  }

  #callOrAssignment(startLine: number): Statement {
    const { lexer } = this;
    const head = this.suffixed();
    if (head.kind === 'call') return { kind: 'call', startLine, call: head };
    const targets = [this.#target(head)];
    while (lexer.accept(',')) {
      const target = this.suffixed();
      const limit = MAX_LEVELS - this.levels;
      if (targets.length > limit) this.scope.failLimit(limit, 'variables in assignment');
      targets.push(this.#target(target));
    }
    lexer.expect('=');
    const values = this.expressionList();
    if (head.kind === 'variable' && appendOf(targets, values) !== undefined) head.variable.isAppended = true;
    return { kind: 'assign', startLine, targets, values, line: lexer.lastLine };
  }

  #target(expression: Expression): Target {
    if (expression.kind === 'global' || expression.kind === 'index') return expression;
    if (expression.kind !== 'variable') return this.lexer.failHere('syntax error');
    expression.variable.isAssigned = true;
    return expression;
  }
}
