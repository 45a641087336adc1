/** Code for assignments, in Lua's order: the targets' tables and keys, the values, then the stores from the right. */
import { appendOf, type Expression, type StatementOf, type Target } from '../syntax/tree.js';
import { globalsOf, keyOf, namedKey, writeEntry } from './access.js';
import { adjusted } from './lists.js';
import { peek, read, unpaidFlag, write } from './variables.js';
import { pending, type Value, type Writer } from './writer.js';

type Assignment = StatementOf<'assign'>;
type Store = (value: Value) => void;

export function assignment(out: Writer, statement: Assignment): void {
  if (tryAppend(out, statement)) return;
  const { targets, values } = statement;
  const stores = targets.map((target) => prepare(out, target, statement));
  const isSingle = targets.length === 1 && values.length === 1;
  const results = isSingle ? [out.value(values[0] as Expression)] : adjusted(out, values, targets.length);
  for (let i = stores.length - 1; i >= 0; i--) (stores[i] as Store)(results[i] as Value);
}

function prepare(out: Writer, target: Target, { targets, line }: Assignment): Store {
  if (target.kind === 'variable') return (value) => write(out, target.variable, value);
  if (target.kind === 'global') {
    return (value) => writeEntry(out, globalsOf(out), namedKey(out, target.name), value, out.operatorSite(line));
  }
  // In `t[i], i = 1, 2` the store to i comes first, and must not change the key.
  const protect = (value: Value): Value =>
    targets.some((other) => other.kind === 'variable' && read(out, other.variable).code === value.code)
      ? out.store(value)
      : out.operand(value);
  const object = protect(out.value(target.object));
  const key = keyOf(out, target.key);
  const heldKey = typeof key === 'string' ? key : protect(key);
  return (value) => writeEntry(out, object, heldKey, value, out.operatorSite(line, target.object));
}

function tryAppend(out: Writer, { targets, values }: Assignment): boolean {
  const node = appendOf(targets, values);
  if (node?.left.kind !== 'variable') return false;
  const { variable } = node.left;
  const flag = unpaidFlag(out, variable);
  if (flag === undefined) return false;
  const left = out.hold(peek(out, variable));
  const right = out.value(node.right);
  const site = out.operatorSite(node.line, node.left, node.right);
  write(out, variable, pending(`append(${left.code},${right.code},${site})`));
  out.emit(`${flag}=true;`);
  return true;
}
