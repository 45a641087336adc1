/** Values and replies as the debugger shows them. No metamethod runs. */
import { LuaTable, type LuaValue, step, toText, typeName } from '../../../lua/index.js';

/** Text in pieces, so that a huge or cyclic table costs only as much as is shown. */
export type Text = Generator<string, void, void>;

const DEPTH_MAX = 10;
const PIECE_BYTES = 256;
const ESCAPES: Readonly<Record<string, string>> = { '"': '\\"', '\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t' };

export function* entriesOf(table: LuaTable): Generator<[LuaValue, LuaValue]> {
  for (let at = table.advance(0); at !== 0; at = table.advance(at)) {
    step(1);
    yield [table.keyAt(at), table.valueAt(at)];
  }
}

export function* showAll<T>(items: Iterable<T>, separator: string, show: (item: T) => Iterable<string>): Text {
  let before = '';
  for (const item of items) {
    yield before;
    yield* show(item);
    before = separator;
  }
}

export function* showValue(value: LuaValue, depth = 0): Text {
  if (depth === DEPTH_MAX) yield '<max recursion level reached! Nested table?>';
  else if (typeof value === 'string') yield* quote(value);
  else if (value instanceof LuaTable) yield* showTable(value, depth + 1);
  else if (typeof value === 'object' || typeof value === 'function') yield `<${typeName(value)}>`;
  else yield toText(value) ?? String(value ?? 'nil');
}

function* quote(text: string): Text {
  const escaped = (char: string): string => ESCAPES[char] ?? `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`;
  yield '"';
  for (let at = 0; at < text.length; at += PIECE_BYTES)
    yield text.slice(at, at + PIECE_BYTES).replace(/["\\]|[^ -~]/g, escaped);
  yield '"';
}

function isSequence(table: LuaTable): boolean {
  let count = 0;
  for (const [key] of entriesOf(table)) if (key !== ++count) return false;
  return true;
}

function* showTable(table: LuaTable, depth: number): Text {
  const hasKeys = !isSequence(table);
  yield '{';
  yield* showAll(entriesOf(table), '; ', function* ([key, value]) {
    if (hasKeys) {
      yield '[';
      yield* showValue(key, depth);
      yield ']=';
    }
    yield* showValue(value, depth);
  });
  yield '}';
}

/** The types that only RESP3 has are shown as the tables that the script gets. */
export function* showReply(reply: LuaValue): Text {
  if (reply === false) yield 'NULL';
  else if (!(reply instanceof LuaTable)) yield* showValue(reply);
  else if (reply.get('ok') !== undefined) yield* quote(`+${reply.get('ok')}`);
  else if (reply.get('err') !== undefined) yield* quote(`-${reply.get('err')}`);
  else if (!isSequence(reply)) yield* showValue(reply);
  else {
    yield '[';
    yield* showAll(entriesOf(reply), ',', ([, item]) => showReply(item));
    yield ']';
  }
}
