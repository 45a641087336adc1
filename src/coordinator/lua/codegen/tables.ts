/** Code for table constructors. */
import { isMultiple, type TableItem } from '../syntax/tree.js';
import { keyOf, writeEntry } from './access.js';
import { addTo, arrayOf, type List } from './lists.js';
import { pending, textOf, type Value, type Writer } from './writer.js';

/** Lua stores positional items in batches, which decides whether they overwrite items with the same explicit key. */
const BATCH = 50;
/** A constructor is built item by item if it would raise the number of temporaries above this. */
const MAX_TEMPORARIES = 200;

export function table(out: Writer, items: readonly TableItem[]): Value {
  if (items.length === 0) return pending('new LuaTable');
  const keys = items.filter((item) => item.key !== undefined).map((item) => textOf(item.key));
  const last = items.at(-1) as TableItem;
  const isOpen = last.key === undefined && isMultiple(last.value);
  const elements = items.length - keys.length - Number(isOpen);
  const temporaries = items.filter((item) => item.value.kind !== 'constant').length;
  if (out.top + temporaries > MAX_TEMPORARIES || keys.includes(undefined) || new Set(keys).size < keys.length) {
    const result = out.store(pending('new LuaTable'));
    out.emit(`${result.code}.reserve(${roundSize(elements)},${keys.length});`);
    fill(out, result, items, isOpen);
    return pending(result.code);
  }
  const result = literal(out, items);
  if (roundSize(elements) === elements) return result;
  return pending(`(x=${result.code},x.reserve(${roundSize(elements)},0),x)`);
}

/** Lua rounds the size up to four significant bits, which shows in `#` if there are holes. */
function roundSize(size: number): number {
  const unit = 1 << Math.max(0, 28 - Math.clz32(size));
  return Math.ceil(size / unit) * unit;
}

/** For items whose keys, if any, are distinct string constants. */
function literal(out: Writer, items: readonly TableItem[]): Value {
  const list: List = { fixed: [], rest: undefined };
  const keys: string[] = [];
  const values: string[] = [];
  for (const item of items) {
    const { key, value } = item;
    if (key === undefined) addTo(out, list, value, item === items.at(-1));
    else if (value.kind !== 'constant' || value.value !== undefined) {
      keys.push(textOf(key) as string);
      values.push(out.hold(out.value(value)).code);
    }
  }
  const array = list.fixed.length === 0 && list.rest === undefined ? 'void 0' : arrayOf(list);
  return pending(`new LuaTable(${array}${keys.length === 0 ? '' : `,${out.chunk.keyList(keys)},[${values}]`})`);
}

function fill(out: Writer, result: Value, items: readonly TableItem[], isOpen: boolean): void {
  const batch = out.store(pending('[]')).code;
  const { top } = out;
  let count = 0;
  for (const item of items) {
    if (item.key !== undefined) {
      writeEntry(out, result, keyOf(out, item.key), out.value(item.value), out.operatorSite(item.line));
    } else if (isOpen && item === items.at(-1)) {
      out.emit(`join(${batch},${out.results(item.value).code});`);
    } else {
      out.emit(`${batch}.push(${out.value(item.value).code});`);
      if (++count % BATCH === 0) out.emit(`setItems(${result.code},${count - BATCH},${batch});${batch}=[];`);
    }
    out.top = top;
  }
  out.emit(`setItems(${result.code},${count - (count % BATCH)},${batch});`);
}
