/** Code that reads and writes table entries and globals. */
import type { Expression, ExpressionOf } from '../syntax/tree.js';
import { pending, stable, textOf, type Value, type Writer } from './writer.js';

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
  if (typeof key === 'string') return pending(`getField(${object.code},${key},${site})`);
  return pending(`getIndex(${object.code},${key.code},${site})`);
}

export function writeEntry(out: Writer, object: Value, key: Key, value: Value, site: string): void {
  const { code } = out.operand(value);
  if (typeof key === 'string') out.emit(`setField(${object.code},${key},${code},${site});`);
  else out.emit(`setIndex(${object.code},${key.code},${code},${site});`);
}
