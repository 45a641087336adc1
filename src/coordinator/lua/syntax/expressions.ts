/** The half of the parser that reads expressions. */
import type { Lexer } from './lexer.js';
import { Scope } from './scope.js';
import type { BinaryOperator, Expression, ExpressionOf, FunctionBody, TableItem, Target } from './tree.js';

export const MAX_LEVELS = 200;

const PRECEDENCE = new Map(
  ['or', 'and', '< <= > >= == ~=', '..', '+ -', '* / %', '', '^'].flatMap((operators, rank) =>
    operators.split(' ').map((operator) => [operator, rank + 1] as const),
  ),
);
const UNARY_PRECEDENCE = 7;

export abstract class ExpressionParser {
  protected readonly lexer: Lexer;
  protected readonly globals = new Set<string>();
  protected scope: Scope;
  /** The nesting of blocks and expressions. */
  protected levels = 0;

  constructor(lexer: Lexer) {
    this.lexer = lexer;
    this.scope = new Scope(lexer, undefined, 0);
  }

  protected abstract functionBody(line: number, isMethod: boolean): FunctionBody;

  protected descend(): void {
    if (++this.levels > MAX_LEVELS) this.lexer.fail('chunk has too many syntax levels');
  }

  /** Lua attributes the read of a global or field to the last token consumed when the value is needed, which is now. */
  protected needed(expression: Expression | undefined): void {
    if (expression?.kind === 'global' || expression?.kind === 'index') expression.line = this.lexer.lastLine;
  }

  /** Reads operators whose precedence is above `floor`. */
  protected expression(floor = 0): Expression {
    const { lexer } = this;
    this.descend();
    let left = this.#operand();
    for (let rank = PRECEDENCE.get(lexer.token) ?? 0; rank > floor; rank = PRECEDENCE.get(lexer.token) ?? 0) {
      const operator = lexer.token as BinaryOperator;
      lexer.next();
      this.needed(left);
      const right = this.expression(operator === '..' || operator === '^' ? rank - 1 : rank);
      left = { kind: 'binary', operator, left, right, line: lexer.lastLine };
    }
    this.levels--;
    return left;
  }

  protected expressionList(): Expression[] {
    const list = [this.expression()];
    while (this.lexer.accept(',')) {
      this.needed(list[list.length - 1]);
      this.scope.addTemporary();
      list.push(this.expression());
    }
    this.scope.temporaries -= list.length - 1;
    return list;
  }

  protected name(): Target {
    const name = this.lexer.expectName();
    const variable = this.scope.resolve(name);
    if (variable === undefined) {
      this.globals.add(name);
      return { kind: 'global', name, line: this.lexer.lastLine };
    }
    variable.isUsed = true;
    return { kind: 'variable', variable };
  }

  /** Reads a dot or colon and a name. */
  protected field(object: Expression): Target {
    this.lexer.next();
    const key: Expression = { kind: 'constant', value: this.lexer.expectName() };
    return { kind: 'index', object, key, line: this.lexer.lastLine };
  }

  /** A name or a parenthesised expression, with the indexes and calls after it. */
  protected suffixed(): Expression {
    const { lexer } = this;
    let result = lexer.token === '<name>' ? this.name() : this.#parenthesised();
    for (;;) {
      switch (lexer.token) {
        case '.':
          result = this.field(result);
          break;
        case '[':
          result = { kind: 'index', object: result, key: this.#bracketedKey(), line: lexer.lastLine };
          break;
        case ':':
          lexer.next();
          result = this.#call(result, { name: lexer.expectName(), line: lexer.lastLine });
          break;
        case '(':
        case '{':
        case '<string>':
          result = this.#call(result, undefined);
          break;
        default:
          return result;
      }
    }
  }

  #operand(): Expression {
    const { lexer } = this;
    const { token } = lexer;
    switch (token) {
      case '<name>':
        return this.suffixed();
      case '<string>':
        return this.#constant(lexer.text);
      case '<number>':
        return this.#constant(lexer.number);
      case 'nil':
        return this.#constant(undefined);
      case 'true':
      case 'false':
        return this.#constant(token === 'true');
      case '...':
        return this.#varargs();
      case '{':
        return this.#table();
      case 'function':
        lexer.next();
        return { kind: 'function', body: this.functionBody(lexer.line, false) };
      case 'not':
      case '-':
      case '#':
        lexer.next();
        return { kind: 'unary', operator: token, operand: this.expression(UNARY_PRECEDENCE), line: lexer.lastLine };
      default:
        return this.suffixed();
    }
  }

  #constant(value: ExpressionOf<'constant'>['value']): Expression {
    this.lexer.next();
    return { kind: 'constant', value };
  }

  #varargs(): Expression {
    const { body } = this.scope;
    if (body.level > 0 && body.arg === undefined) this.lexer.failHere("cannot use '...' outside a vararg function");
    body.usesVarargs = true;
    this.lexer.next();
    return { kind: 'varargs' };
  }

  #parenthesised(): Expression {
    const { line } = this.lexer;
    if (!this.lexer.accept('(')) this.lexer.failHere('unexpected symbol');
    const inner = this.expression();
    this.lexer.expectClosing(')', '(', line);
    this.needed(inner);
    return { kind: 'parentheses', inner };
  }

  #bracketedKey(): Expression {
    this.lexer.next();
    const key = this.expression();
    this.lexer.expect(']');
    return key;
  }

  #call(callee: Expression, method: ExpressionOf<'call'>['method']): Expression {
    const { line } = this.lexer;
    this.needed(callee);
    this.scope.body.hasCalls = true;
    this.scope.addTemporary();
    const args = this.#arguments();
    this.scope.temporaries--;
    return { kind: 'call', callee, method, args, line };
  }

  #arguments(): Expression[] {
    const { lexer } = this;
    const { token, line } = lexer;
    if (token === '{' || token === '<string>') return [this.#operand()];
    if (token !== '(') lexer.failHere('function arguments expected');
    if (line !== lexer.lastLine) lexer.failHere('ambiguous syntax (function call x new statement)');
    lexer.next();
    if (lexer.accept(')')) return [];
    const args = this.expressionList();
    lexer.expectClosing(')', '(', line);
    this.needed(args[args.length - 1]);
    return args;
  }

  #table(): Expression {
    const { lexer } = this;
    const { line } = lexer;
    const items: TableItem[] = [];
    let positional: Expression | undefined;
    lexer.next();
    while (lexer.token !== '}') {
      this.needed(positional);
      const key = this.#itemKey();
      if (key !== undefined) lexer.expect('=');
      const value = this.expression();
      items.push({ key, value, line: lexer.lastLine });
      positional = key === undefined ? value : undefined;
      if (!lexer.accept(',') && !lexer.accept(';')) break;
    }
    lexer.expectClosing('}', '{', line);
    this.needed(positional);
    return { kind: 'table', items };
  }

  #itemKey(): Expression | undefined {
    const { lexer } = this;
    if (lexer.token === '[') return this.#bracketedKey();
    return lexer.token === '<name>' && lexer.peek() === '=' ? this.#constant(lexer.text) : undefined;
  }
}
