/** Code for expressions. */
import type { Expression, ExpressionOf } from '../syntax/tree.js';
import { keyOf, readEntry, readGlobal } from './access.js';
import { call } from './lists.js';
import { binary, isEmptinessTest, unary } from './operators.js';
import { table } from './tables.js';
import { peek, read } from './variables.js';
import { NIL, single, stable, type Value, type Writer } from './writer.js';

/** An expression that begins with another. The parser puts no limit on chains of them, such as `a + b + c`. */
type Link = ExpressionOf<'binary' | 'index' | 'call'>;

/** Comparing longer strings costs steps. */
const SHORT_STRING = 255;

/** Leaves no temporary in use: a value that refers to any is pending. */
export function expression(out: Writer, root: Expression): Value {
  const { top } = out;
  const links: Link[] = [];
  let node = root;
  while (node.kind === 'binary' || node.kind === 'index' || node.kind === 'call') {
    links.push(node);
    if (node.kind === 'binary') node = node.left;
    else node = node.kind === 'index' ? node.object : node.callee;
  }
  let link = links.pop();
  let value = node.kind === 'variable' && isEmptinessTest(link) ? peek(out, node.variable) : start(out, node);
  for (out.top = top; link !== undefined; link = links.pop()) {
    value = extend(out, link, single(value));
    out.top = top;
  }
  return value;
}

function extend(out: Writer, link: Link, head: Value): Value {
  if (link.kind === 'binary') return binary(out, link, head);
  if (link.kind === 'call') return call(out, link, head, 'call');
  return readEntry(out, out.operand(head), keyOf(out, link.key), out.operatorSite(link.line, link.object));
}

function start(out: Writer, node: Exclude<Expression, Link>): Value {
  switch (node.kind) {
    case 'variable':
      return read(out, node.variable);
    case 'constant':
      return constant(out, node);
    case 'global':
      return readGlobal(out, node);
    case 'varargs':
      return stable('va', 'results');
    case 'function':
      return out.closure(node.body);
    case 'table':
      return table(out, node.items);
    case 'parentheses':
      return out.value(node.inner);
    case 'unary':
      return unary(out, node);
  }
}

function constant(out: Writer, { value }: ExpressionOf<'constant'>): Value {
  if (typeof value === 'string')
    return stable(out.chunk.string(value), value.length > SHORT_STRING ? 'any' : 'primitive');
  return value === undefined ? NIL : stable(String(value), typeof value === 'number' ? 'number' : 'boolean');
}
