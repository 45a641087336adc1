/** What the rules of hashes and sets share. */
import { bulkBytes, elementsOf } from '../../support/resp.js';
import { array, bulk, type Choice, type Expected, integer } from './reply.js';
import { key, type Rule } from './rule.js';
import type { DictType, Element, Elements, Model } from './state.js';

export function textsOf(args: readonly Buffer[]): string[] {
  return args.map((arg) => arg.toString('latin1'));
}

/** A rule that reads its first key. `words` are the arguments after it. */
export function reading(type: DictType, read: (elements: Elements, words: string[], model: Model) => Expected): Rule {
  return (model, args) => read(model.elementsOf(key(args), type), textsOf(args.slice(1)), model);
}

/** Like `reading`, with a copy of the elements that is stored afterwards. */
export function editing(
  type: DictType,
  edit: (elements: Map<string, Element>, words: string[], model: Model) => Expected,
): Rule {
  return (model, args) => {
    const elements = new Map(model.elementsOf(key(args), type));
    const reply = edit(elements, textsOf(args.slice(1)), model);
    model.putElements(key(args), type, elements, model.get(key(args))?.expiry);
    return reply;
  };
}

export function remove(elements: Map<string, Element>, names: readonly string[]): Buffer {
  return integer(names.filter((name) => elements.delete(name)).length);
}

/** The strings of a reply, with nested arrays flattened. */
export function stringsIn(reply: Buffer): string[] {
  if (reply.toString('latin1', 0, 1) === '$') return [bulkBytes(reply).toString('latin1')];
  if (reply.toString('latin1', 0, 1) === ',') return [reply.toString('latin1', 1, reply.length - 2)];
  return elementsOf(reply).flatMap(stringsIn);
}

function pair(name: string, value: string): string {
  return `${name.length}:${name}${value}`;
}

/** One string per element, for comparisons. */
export function rowsOf(elements: Elements, withValues = false): string[] {
  return [...elements].map(([name, { value }]) => (withValues ? pair(name, value) : name));
}

/** A reply that starts with `head`, and whose rows after it pass `accepts`. */
function rowsReply(head: string, withValues: boolean, accepts: (rows: string[]) => boolean): Choice {
  return {
    text: `${JSON.stringify(head)} and the model's elements`,
    accepts: (reply) => {
      if (reply.toString('latin1', 0, head.length + 2) !== `${head}\r\n`) return false;
      const strings = stringsIn(reply.subarray(head.lastIndexOf('\n') + 1));
      if (!withValues) return accepts(strings);
      return accepts(strings.flatMap((name, i) => (i % 2 === 0 ? [pair(name, strings[i + 1] as string)] : [])));
    },
  };
}

export function inAnyOrder(head: string, rows: readonly string[], withValues = false): Choice {
  const sorted = rows.toSorted();
  return rowsReply(head, withValues, (found) => found.sort().every((row, i) => row === sorted[i]));
}

/** HSCAN or SSCAN with a COUNT that covers the whole value. */
export function wholeScan(elements: Elements, withValues: boolean): Choice {
  const head = `*2\r\n${bulk('0')}*${elements.size * (withValues ? 2 : 1)}`;
  return inAnyOrder(head, rowsOf(elements, withValues), withValues);
}

/** HRANDFIELD and SRANDMEMBER. `kind` is the type byte of an aggregate reply. */
export function sample(elements: Elements, [count, option]: readonly string[], model: Model, kind = '*'): Expected {
  if (count === undefined) {
    if (elements.size === 0) return model.nil;
    return { text: 'an element', accepts: (reply) => rowsOf(elements).some((name) => bulk(name).equals(reply)) };
  }
  const mayRepeat = Number(count) < 0;
  if (mayRepeat && elements.size === 0) return array([]);
  const withValues = option !== undefined;
  const size = mayRepeat ? -Number(count) : Math.min(Number(count), elements.size);
  const rows = new Set(rowsOf(elements, withValues));
  return rowsReply(
    `${kind}${withValues && model.protocol === 2 ? 2 * size : size}`,
    withValues,
    (found) => (mayRepeat ? found.length : new Set(found).size) === size && found.every((row) => rows.has(row)),
  );
}
