/** Code for functions, blocks and control flow. */
import { SHALLOW_LARGE_DEPTH, SMALL_FRAME_VARIABLES } from '../runtime/native-stack.js';
import type { Expression, FunctionBody, Loop, Statement, StatementOf, Variable } from '../syntax/tree.js';
import { assignment } from './assignments.js';
import type { ChunkData } from './chunk-data.js';
import { expression } from './expressions.js';
import { adjusted, arrayOf, call, listOf } from './lists.js';
import { genericFor, numericFor } from './loops.js';
import { declare, identifier } from './variables.js';
import { NIL, pending, type Value, Writer } from './writer.js';

const FUNCTION_BYTES = 96;
const UPVALUE_BYTES = 16;
/** In V8 a function also keeps alive the variables that its siblings capture. They share the charge. */
const CAPTURED_BYTES = 2;
const LARGE_FRAME_GUARD = `if(d>${SHALLOW_LARGE_DEPTH})goDeep();`;

/** A JavaScript expression that creates the function. */
export function generate(chunk: ChunkData, body: FunctionBody): string {
  const form = (isGenerator: boolean): string => new FunctionWriter(chunk, body, isGenerator).generate();
  if (!chunk.mode.isDynamic) return form(false);
  // Two forms of a function with inner functions would double the code at every level.
  const direct =
    body.hasCalls && (body.hasFunctions || body.level === 0) ? 'void 0' : `function(c){return ${form(false)}}`;
  const resumable = body.hasCalls ? `function(c){return ${form(true)}}` : 'void 0';
  return `dynamicFunction(c,${body.tokens},${direct},${resumable})`;
}

class FunctionWriter extends Writer {
  /** The variables in scope, for the debugger. */
  readonly #visible: Variable[] = [];
  #labels = 0;

  generate(): string {
    const { body } = this;
    const parameters = body.parameters.map(identifier);
    if (body.usesVarargs || body.arg?.isUsed) parameters.push('...va');
    if (this.chunk.mode.isWatched) this.emit(`var w${body.level}=watch.loading;`);
    this.#declare(body.parameters, []);
    if (body.arg?.isUsed) {
      this.#declare([body.arg], [body.usesVarargs ? NIL : pending('new LuaTable(va,["n"],[va.length])')]);
    }
    this.#block(body.block);
    const guard = this.names.size + parameters.length > SMALL_FRAME_VARIABLES ? LARGE_FRAME_GUARD : '';
    const entry = `var d=enter(c,${body.steps}),${['x', ...this.names]};${guard}`;
    return `function${this.isGenerator ? '*' : ''}(${parameters}){${entry}${this.code}return NONE}`;
  }

  results(node: Expression): Value {
    return expression(this, node);
  }

  closure(body: FunctionBody): Value {
    this.emit(
      `allocate(${FUNCTION_BYTES + UPVALUE_BYTES * body.upvalues.size + CAPTURED_BYTES * this.body.captured});`,
    );
    const code = generate(this.chunk, body);
    return pending(this.isHoisting ? this.chunk.hoistFunction(code) : code);
  }

  #declare(variables: readonly Variable[], values: readonly Value[]): void {
    for (let i = 0; i < variables.length; i++) declare(this, variables[i] as Variable, values[i]);
    if (this.chunk.mode.isDebugged) this.#visible.push(...variables);
  }

  #block(statements: readonly Statement[]): void {
    const { top } = this;
    const visible = this.#visible.length;
    this.blocks++;
    for (let i = 0; i < statements.length; i++) {
      const statement = statements[i] as Statement;
      this.#debugHook(statement.startLine);
      this.#statement(statement);
      this.top = top;
    }
    this.blocks--;
    if (this.#visible.length > visible) this.#visible.length = visible;
  }

  #debugHook(line: number): void {
    if (!this.chunk.mode.isDebugged) return;
    const variables = [...this.body.upvalues, ...this.#visible];
    const names = this.chunk.constant(variables.map(({ name }) => name));
    this.emit(`locate(${this.operatorSite(line)});debug(${line},d,${names},[${variables.map(identifier)}]);`);
  }

  #statement(node: Statement): void {
    switch (node.kind) {
      case 'local':
        this.#local(node);
        break;
      case 'local function':
        this.#declare([node.variable], [this.closure(node.body)]);
        break;
      case 'assign':
        assignment(this, node);
        break;
      case 'call':
        this.emit(`${this.results(node.call).code};`);
        break;
      case 'if':
        this.#if(node);
        break;
      case 'return':
        this.emit(`return ${this.#returned(node.values)};`);
        break;
      case 'break':
        this.emit('break;');
        break;
      case 'do':
        this.emit('{');
        this.#block(node.block);
        this.emit('}');
        break;
      case 'for':
        this.#forBody(node.loop, [node.variable], numericFor(this, node));
        break;
      case 'for in':
        this.#forBody(node.loop, node.variables, genericFor(this, node));
        break;
      default:
        this.#conditionalLoop(node);
    }
  }

  #local({ variables, values }: StatementOf<'local'>): void {
    const isSingle = variables.length === 1 && values.length === 1;
    this.#declare(
      variables,
      isSingle ? [this.value(values[0] as Expression)] : adjusted(this, values, variables.length),
    );
  }

  #returned(values: readonly Expression[]): string {
    const head = values[0];
    if (head === undefined) return 'NONE';
    if (values.length > 1) return arrayOf(listOf(this, values));
    return (head.kind === 'call' ? call(this, head, this.value(head.callee), 'tail call') : this.results(head)).code;
  }

  /** Branches leave a labelled block, because a long chain of `else if` would nest too deeply for V8's parser. */
  #if({ branches, otherwise }: StatementOf<'if'>): void {
    const label = branches.length > 1 ? `b${this.#labels++}` : undefined;
    if (label !== undefined) this.emit(`${label}:{`);
    for (const { condition, block } of branches) {
      this.emit(`if(${this.truth(this.value(condition))}){`);
      this.#block(block);
      this.emit(label === undefined ? '}' : `break ${label}}`);
    }
    if (otherwise.length > 0) {
      this.emit('else{');
      this.#block(otherwise);
      this.emit('}');
    }
    if (label !== undefined) this.emit('}');
  }

  #beginIteration(loop: Loop): void {
    this.loops++;
    this.emit(`if((meter.fuel-=${loop.steps})<0)refuel();`);
  }

  #endIteration(): void {
    this.loops--;
    this.emit('}');
  }

  #forBody(loop: Loop, variables: readonly Variable[], values: readonly Value[]): void {
    const visible = this.#visible.length;
    this.#beginIteration(loop);
    this.#declare(variables, values);
    this.#block(loop.block);
    this.#endIteration();
    this.#visible.length = visible;
  }

  #conditionalLoop({ kind, condition, loop, startLine }: StatementOf<'while' | 'repeat'>): void {
    this.emit('for(;;){');
    this.#beginIteration(loop);
    if (kind === 'while') this.emit(`if(!(${this.truth(this.value(condition))}))break;`);
    this.#block(loop.block);
    // The debugger can then interrupt even an empty loop.
    if (loop.block.length === 0) this.#debugHook(startLine);
    if (kind === 'repeat') this.emit(`if(${this.truth(this.value(condition))})break;`);
    this.#endIteration();
  }
}
