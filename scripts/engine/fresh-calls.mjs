/**
 * Asyncify makes each statement ask whether its function is being resumed, although nearly all calls are fresh ones.
 * So a hot function gets a twin for resuming, and loses those questions itself.
 */
import binaryen from 'assemblyscript/binaryen';

const STATE = '__asyncify_state';
const REWINDING = 2;
/** A constant with the state of a fresh call. */
const NORMAL = 'asyncifyNormal';
/** A question below any other field stays, which only costs time. */
const CHILDREN = ['children', 'operands', 'body', 'condition', 'ifTrue', 'ifFalse', 'left', 'right', 'value'];
const LEAVES = [binaryen.ConstId, binaryen.NopId, binaryen.UnreachableId];
const CLEANING = ['precompute', 'optimize-instructions', 'vacuum', 'merge-blocks', 'simplify-locals', 'vacuum'];

const is = (expression, id) => Boolean(expression) && binaryen.getExpressionId(expression) === id;

/** The operand that an expression compares with 0 or REWINDING. The check for a pause after each call is neither. */
function askedIn({ id, op, value, left, right, condition }) {
  if (id === binaryen.UnaryId && op === binaryen.EqZInt32) return value;
  const isComparison = id === binaryen.BinaryId && op === binaryen.EqInt32 && is(right, binaryen.ConstId);
  return isComparison && binaryen.Const.getValueI32(right) === REWINDING ? left : condition;
}

function assumeFresh(expression) {
  if (!expression || LEAVES.some((id) => is(expression, id))) return;
  const info = binaryen.getExpressionInfo(expression);
  const asked = askedIn(info);
  if (is(asked, binaryen.GlobalGetId) && binaryen.GlobalGet.getName(asked) === STATE)
    binaryen.GlobalGet.setName(asked, NORMAL);
  for (const child of CHILDREN.flatMap((field) => info[field])) assumeFresh(child);
}

export function speedUpFreshCalls(module, names) {
  module.addGlobal(NORMAL, binaryen.i32, false, module.i32.const(0));
  for (const name of names) {
    const own = module.getFunction(name);
    const { params, results, vars, body } = binaryen.getFunctionInfo(own);
    module.addFunction(`${name}~resumed`, params, results, vars, module.copyExpression(body));
    assumeFresh(body);
    const args = binaryen.expandType(params).map((type, i) => module.local.get(i, type));
    const resume = module.call(`${name}~resumed`, args, results);
    binaryen.Function.setBody(own, module.if(module.global.get(STATE, binaryen.i32), resume, body));
    module.runPassesOnFunction(own, [...CLEANING, ...CLEANING]);
  }
}
