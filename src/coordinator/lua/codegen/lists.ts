/** Code for lists of expressions, and for calls. */
import { type Expression, type ExpressionOf, isMultiple } from '../syntax/tree.js';
import { namedKey, readEntry } from './access.js';
import { NIL, pending, single, type Value, type Writer } from './writer.js';

/** Evaluated values, followed by any number of results. */
export interface List {
  readonly fixed: string[];
  rest: string | undefined;
}

export function listOf(out: Writer, expressions: readonly Expression[]): List {
  const list: List = { fixed: [], rest: undefined };
  for (let i = 0; i < expressions.length; i++) {
    addTo(out, list, expressions[i] as Expression, i === expressions.length - 1);
  }
  return list;
}

export function addTo(out: Writer, list: List, expression: Expression, isLast: boolean): void {
  if (isLast && isMultiple(expression)) list.rest = out.hold(out.results(expression)).code;
  else list.fixed.push(out.hold(out.value(expression)).code);
}

/** The code for a new array of a list's values. */
export function arrayOf({ fixed, rest }: List): string {
  if (rest === undefined) return `[${fixed}]`;
  return fixed.length === 1 ? `prepend(${fixed},${rest})` : `join([${fixed}],${rest})`;
}

/** Evaluates all expressions and gives exactly `count` values, each in a temporary of its own. */
export function adjusted(out: Writer, expressions: readonly Expression[], count: number): Value[] {
  const values: Value[] = [];
  for (const expression of expressions) {
    if (values.length === expressions.length - 1 && isMultiple(expression)) {
      const results = out.hold(out.results(expression));
      values.push(out.store(single(results)));
      for (let i = 1; values.length < count; i++) values.push(out.store(pending(`nth(${results.code},${i})`)));
    } else values.push(out.store(out.value(expression)));
  }
  while (values.length < count) values.push(out.store(NIL));
  return values.slice(0, count);
}

/** `head` is the value of the callee, or of the object in a method call. */
export function call(out: Writer, node: ExpressionOf<'call'>, head: Value, kind: 'call' | 'tail call'): Value {
  const { method } = node;
  const object = out.hold(head);
  let target = object;
  if (method !== undefined) {
    target = out.store(readEntry(out, object, namedKey(out, method.name), out.operatorSite(method.line, node.callee)));
  }
  const args = listOf(out, node.args);
  if (method !== undefined) args.fixed.unshift(object.code);
  const site = out.site(node.line, kind, method ? { kind: 'method', name: method.name } : out.nameOf(node.callee));
  if (out.isGenerator) {
    // A coroutine may be resumed at another depth.
    out.emit(`if((x=startCall(${target.code},${arrayOf(args)},${site}))===SUSPEND){x=yield;d=stack.depth}`);
    return pending('x', 'results');
  }
  const callee = `${kind === 'call' ? 'callee' : 'tailCallee'}(${target.code},${site})`;
  if (args.rest === undefined) return pending(`${callee}(${args.fixed})`, 'results');
  const start = args.fixed.length === 0 ? '' : `${args.fixed},`;
  const { rest } = args;
  return pending(`(x=${callee},isArray(${rest})?x(${start}...spread(${rest},d)):x(${start}${rest}))`, 'results');
}
