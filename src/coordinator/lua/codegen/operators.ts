/** Code for unary and binary operators: numbers in line, everything else through the runtime. */
import type { ArithmeticEvent } from '../runtime/operators.js';
import type { ArithmeticOperator, Expression, ExpressionOf } from '../syntax/tree.js';
import { peek } from './variables.js';
import { pending, type Value, type Writer } from './writer.js';

type Binary = ExpressionOf<'binary'>;

const EVENTS: Readonly<Record<ArithmeticOperator, ArithmeticEvent>> = {
  '+': '__add',
  '-': '__sub',
  '*': '__mul',
  '/': '__div',
  '%': '__mod',
  '^': '__pow',
};

/** The condition that both are numbers; empty if they always are. */
function areNumbers(a: Value, b: Value): string {
  const left = a.type === 'number' ? '' : `typeof ${a.code}==="number"`;
  const right = b.type === 'number' || b.code === a.code ? '' : `typeof ${b.code}==="number"`;
  return left !== '' && right !== '' ? `${left}&&${right}` : left + right;
}

export function unary(out: Writer, { operator, operand, line }: ExpressionOf<'unary'>): Value {
  if (operator === 'not') return pending(`!(${out.truth(out.value(operand))})`, 'boolean');
  const site = out.operatorSite(line, operand);
  if (operator === '#') {
    const subject = operand.kind === 'variable' ? peek(out, operand.variable) : out.value(operand);
    return pending(`lengthOf(${subject.code},${site})`);
  }
  const { code, type } = out.operand(out.value(operand));
  if (type === 'number') return pending(`-${code}`, 'number');
  return pending(`typeof ${code}==="number"?-${code}:arithmetic("__unm",${code},${code},${site})`);
}

/** Whether an expression has the form `x == ''` or `x ~= ''`, which loops use while they append to x. */
export function isEmptinessTest(node: Expression | undefined): boolean {
  if (node?.kind !== 'binary' || (node.operator !== '==' && node.operator !== '~=')) return false;
  return node.right.kind === 'constant' && node.right.value === '';
}

export function binary(out: Writer, node: Binary, left: Value): Value {
  const { operator } = node;
  if (operator === 'and' || operator === 'or') return logical(out, node, left);
  const a = operator === '..' ? out.hold(left) : out.operand(left);
  const b = out.operand(out.value(node.right));
  switch (operator) {
    case '..':
      return pending(`concat(${a.code},${b.code},${out.operatorSite(node.line, node.left, node.right)})`);
    case '==':
    case '~=':
      return equality(out, node, a, b);
    case '<':
    case '<=':
      return order(out, node, operator, a, b);
    case '>':
      return order(out, node, '<', b, a);
    case '>=':
      return order(out, node, '<=', b, a);
    default:
      return arithmetic(out, node, operator, a, b);
  }
}

function logical(out: Writer, node: Binary, left: Value): Value {
  const result = out.store(left);
  out.emit(node.operator === 'and' ? `if(${out.truth(result)}){` : `if(!(${out.truth(result)})){`);
  const right = out.value(node.right);
  out.emit(`${result.code}=${right.code}}`);
  return pending(result.code, left.type === right.type ? left.type : 'any');
}

function equality(out: Writer, node: Binary, a: Value, b: Value): Value {
  const isRaw = a.type !== 'any' || b.type !== 'any';
  const code = isRaw ? `${a.code}===${b.code}` : `equals(${a.code},${b.code},${out.operatorSite(node.line)})`;
  return pending(node.operator === '==' ? code : `!(${code})`, 'boolean');
}

function order(out: Writer, node: Binary, operator: '<' | '<=', a: Value, b: Value): Value {
  const guard = areNumbers(a, b);
  const fast = a.code + operator + b.code;
  if (guard === '') return pending(fast, 'boolean');
  const slow = `${operator === '<' ? 'less' : 'lessOrEqual'}(${a.code},${b.code},${out.operatorSite(node.line)})`;
  return pending(`${guard}?${fast}:${slow}`, 'boolean');
}

function onNumbers(operator: ArithmeticOperator, a: string, b: string): string {
  if (operator === '%') return `${a}-floor(${a}/${b})*${b}`;
  return operator === '^' ? `power(${a},${b})` : a + operator + b;
}

function arithmetic(out: Writer, node: Binary, operator: ArithmeticOperator, a: Value, b: Value): Value {
  const guard = areNumbers(a, b);
  const fast = onNumbers(operator, a.code, b.code);
  if (guard === '') return pending(fast, 'number');
  const site = out.operatorSite(node.line, node.left, node.right);
  return pending(`${guard}?${fast}:arithmetic("${EVENTS[operator]}",${a.code},${b.code},${site})`);
}
