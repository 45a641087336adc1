/** Code for the heads of `for` loops. Each opens a block and gives the values of the loop's variables. */
import type { Expression, StatementOf } from '../syntax/tree.js';
import { adjusted } from './lists.js';
import { NIL, pending, stable, type Value, type Writer } from './writer.js';

export function numericFor(out: Writer, { bounds, line }: StatementOf<'for'>): Value[] {
  const values = bounds.map((bound, i) => (i > 0 && isNumeral(bound) ? out.value(bound) : out.store(out.value(bound))));
  const [counter, limit, step] = values.map(({ code, type }, i) => {
    if (type !== 'number') out.emit(`${code}=loopBound(${code},${i},${out.operatorSite(line)});`);
    return code;
  });
  const condition = step === '1' ? `${counter}<=${limit}` : `0<${step}?${counter}<=${limit}:${limit}<=${counter}`;
  // Lua subtracts the step before the first iteration adds it, which can round.
  out.emit(`for(${counter}=${counter}-${step}+${step};${condition};${counter}+=${step}){`);
  return [stable(counter as string, 'number')];
}

function isNumeral(expression: Expression): boolean {
  return expression.kind === 'constant' && typeof expression.value === 'number';
}

/** The source suggests which standard iterator to expect; the code checks it and otherwise calls the iterator. */
export function genericFor(out: Writer, { variables, values, line }: StatementOf<'for in'>): Value[] {
  const [iterator, subject, control] = adjusted(out, values, 3).map(({ code }) => code);
  const head = values[0];
  const isIpairs = head?.kind === 'call' && out.nameOf(head.callee)?.name === 'ipairs';
  const expected = isIpairs ? `nextElement&&${control}===0` : `next&&${control}===void 0`;
  const isStandard = out.store(pending(`${iterator}===${expected}&&${subject} instanceof LuaTable`)).code;
  const cursor = out.store(stable('0')).code;
  const others = variables.slice(1).map(() => out.store(NIL).code);
  const value = others[0] ?? 'x';
  const walk = isIpairs
    ? `if((${value}=${subject}.get(${control}=++${cursor}))===void 0)break`
    : `if((${cursor}=${subject}.advance(${cursor}))===0)break;` +
      `${control}=${subject}.keyAt(${cursor});${value}=${subject}.valueAt(${cursor})`;
  const site = out.site(line, 'call', { kind: 'local', name: '(for generator)' });
  out.emit(`for(;;){if(${isStandard}){${walk}}else{x=iterate(${iterator},${subject},${control},${site});`);
  out.emit(`if((${control}=first(x))===void 0)break;${others.map((name, i) => `${name}=nth(x,${i + 1})`)}}`);
  return [control as string, ...others].map((name) => stable(name));
}
