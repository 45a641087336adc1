/** Code that reads and writes table entries and globals. */
import type { Expression, ExpressionOf } from '../syntax/tree.js';
import { pending, stable, textOf, type Value, type Writer } from './writer.js';

const SHORT_FUNCTION_STEPS = 10;

/** The name of a Field, or an evaluated key. */
export type Key = string | Value;

export function namedKey(out: Writer, name: string): Key {
  return out.chunk.field(name) ?? stable(out.chunk.string(name));
}

export function keyOf(out: Writer, key: Expression): Key {
  return out.chunk.field(textOf(key)) ?? out.operand(out.value(key));
}

export function globalsOf(out: Writer): Value {
  return stable(out.chunk.mode.isDynamic ? 'c.globals' : 'state.globals');
}

export function readGlobal(out: Writer, { name, line }: ExpressionOf<'global'>): Value {
  const key = namedKey(out, name);
  const site = out.operatorSite(line);
  if (typeof key === 'string' && !out.chunk.mode.isDynamic) return pending(`getGlobal(${key},${site})`);
  return readEntry(out, globalsOf(out), key, site);
}

export function readEntry(out: Writer, object: Value, key: Key, site: string): Value {
  if (typeof key === 'string') {
    const lookup = `getField(${object.code},${key},${site})`;
    if (!isLikelyHot(out)) return pending(lookup);
    return pending(`${hasField(object, key)}&&(x=(${object.code}).values[x])!==void 0?x:${lookup}`);
  }
  const general = `getIndex(${object.code},${key.code},${site})`;
  if (out.loops === 0 || key.type !== 'number') return pending(general);
  return pending(`${hasElement(object, key)}&&(x=x[${key.code}-1])!==void 0?x:${general}`);
}

/** Fields are accessed in line only in loops and short functions, because more code takes longer to compile. */
function isLikelyHot({ loops, body }: Writer): boolean {
  return loops > 0 || (body.level > 0 && body.steps <= SHORT_FUNCTION_STEPS);
}

/** The condition that a Field's hint, which is left in x, is right. */
function hasField({ code: table }: Value, field: string): string {
  return `${table} instanceof LuaTable&&(x=${field}.hint)<(${table}).keys.length&&(${table}).keys[x]===${field}.key`;
}

/** The condition that a number is within a table's array, which is left in x. In line, V8 specialises it per site. */
function hasElement({ code: table }: Value, { code: key }: Value): string {
  return `${table} instanceof LuaTable&&(${key}|0)===${key}&&${key}>0&&${key}<=(x=(${table}).array).length`;
}

export function writeEntry(out: Writer, object: Value, key: Key, value: Value, site: string): void {
  const { code } = out.operand(value);
  if (typeof key === 'string') {
    if (isLikelyHot(out)) {
      const entry = `(${object.code}).values[x]`;
      out.emit(`if(${hasField(object, key)}&&(${object.code}).guard===0&&${entry}!==void 0)${entry}=${code};else `);
    }
    out.emit(`setField(${object.code},${key},${code},${site});`);
    return;
  }
  if (out.loops > 0 && key.type === 'number') {
    const element = `x[${key.code}-1]`;
    const isReplaceable = `(${object.code}).guard===0&&${element}!==void 0&&${code}!==void 0`;
    out.emit(`if(${hasElement(object, key)}&&${isReplaceable})${element}=${code};else `);
  }
  out.emit(`setIndex(${object.code},${key.code},${code},${site});`);
}
