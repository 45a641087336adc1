/** The JSON commands, with well-formed paths, options and indexes, and within the limits. */
import { isLegacy, onlyName, type Place, rootOf, segmentsOf, select } from './json-path.js';
import {
  areEqual,
  fitsInteger,
  isNumber,
  JSON_TYPE,
  type Json,
  JsonDocument,
  jsonText,
  parseJson,
} from './json-value.js';
import { fitsI64 } from './parse.js';
import { array, bulk, error, integer, OK, simple } from './reply.js';
import { key, type Rule, type Rules } from './rule.js';
import { scoreReply } from './sorted-set.js';
import type { Model } from './state.js';

type Args = readonly Buffer[];

/** Ends a rule with an error, and without a change. */
class Refusal extends Error {}

const NO_KEY = "ERR could not perform this operation on a key that doesn't exist";
const NO_PATH = 'ERR Path does not exist';
const NO_ARRAY = `${NO_PATH} or not an array`;
const NO_OBJECT = `${NO_PATH} or not an object`;
const NOT_AT_ROOT = 'ERR new objects must be created at the root';
const INVALID = 'ERR invalid JSON';
const expected = (type: string): string => `WRONGTYPE wrong type of path value - expected ${type}`;

function refuse(message: string): never {
  throw new Refusal(message);
}

const utf8 = (text: string): Buffer => bulk(Buffer.from(text));
const pathOf = (args: Args, i = 1): string => args[i]?.toString() ?? '.';
const isRoot = (path: string): boolean => path === '$' || path === '.';
const clamp = (index: number, length: number): number =>
  index < 0 ? Math.max(length + index, 0) : Math.min(index, length - 1);

function parse(arg: Buffer | undefined): Json {
  const value = parseJson(String(arg));
  return value === undefined ? refuse(INVALID) : value;
}

/** An array with the key's value; empty if the key is missing. */
function stored(model: Model, name: string): Json[] {
  const document = model.treeOf<JsonDocument>(name, JSON_TYPE);
  return document === undefined ? [] : [document.value];
}

const draftOf = (model: Model, name: string): Json[] => structuredClone(stored(model, name));
const save = (model: Model, name: string, [value]: Json[]): void =>
  model.putTree(name, new JsonDocument(value as Json));
const placesIn = (holder: Json[], path: string): Place[] => select(segmentsOf(path), rootOf(holder));

function put({ parent, name }: Pick<Place, 'parent' | 'name'>, value: Json): void {
  if (Array.isArray(parent)) parent[name as number] = structuredClone(value);
  else parent.set(name as string, structuredClone(value));
}

/** Each place once, in their order. */
function distinct(places: readonly Place[]): Place[] {
  const seen = new Map<Place['parent'], Set<Place['name']>>();
  return places.filter(({ parent, name }) => {
    const names = seen.get(parent) ?? new Set();
    seen.set(parent, names);
    return names.size !== names.add(name).size;
  });
}

/** Without those that are inside another. */
function outermost(places: readonly Place[]): Place[] {
  const containers = new Set(places.map(({ value }) => value));
  const isInside = ({ outer }: Place): boolean =>
    outer !== undefined && (containers.has(outer.value) || isInside(outer));
  return distinct(places).filter((place) => !isInside(place));
}

function staticNames(path: string): (string | number)[] {
  return segmentsOf(path).map((segment) => onlyName(segment) ?? refuse('ERR wrong static path'));
}

function add(holder: Json[], path: string, value: Json): boolean {
  const name = staticNames(path).at(-1);
  if (typeof name !== 'string') refuse('ERR array index out of range');
  const parent = select(segmentsOf(path).slice(0, -1), rootOf(holder))[0]?.value;
  if (parent instanceof Map) put({ parent, name }, value);
  return parent instanceof Map;
}

function set(holder: Json[], path: string, value: Json, condition?: string): boolean {
  if (holder.length === 0 && !isRoot(path)) return condition === 'XX' ? false : refuse(NOT_AT_ROOT);
  if (holder.length === 0) return condition !== 'XX' && holder.push(value) !== 0;
  const places = placesIn(holder, path);
  if (places.length === 0) return condition !== 'XX' && add(holder, path, value);
  if (condition === 'NX') staticNames(path);
  else for (const place of places) put(place, value);
  return condition !== 'NX';
}

function merged(target: Json | undefined, patch: Json): Json {
  if (!(patch instanceof Map)) return patch;
  const result = target instanceof Map ? target : new Map<string, Json>();
  for (const [name, value] of patch) {
    if (value === null) result.delete(name);
    else result.set(name, merged(result.get(name), value));
  }
  return result;
}

function selectedText(holder: Json[], path: string, onlyFirst: boolean): Json {
  const values = placesIn(holder, path).map(({ value }) => value);
  if (onlyFirst && values.length === 0) refuse(NO_PATH);
  return onlyFirst ? (values[0] as Json) : values;
}

/** The errors for a missing key with a JSONPath, and with a legacy path for no match and another type. */
interface Errors {
  readonly noKey?: string;
  readonly noMatch?: string;
  readonly otherType?: string;
}

function inspect(describe: (value: Json, model: Model, args: Args) => Buffer | undefined, errors: Errors): Rule {
  return (model, args) => {
    const [holder, path] = [stored(model, key(args)), pathOf(args)];
    const failure = (message?: string): Buffer => (message === undefined ? model.nil : refuse(message));
    if (holder.length === 0) return failure(isLegacy(path) ? undefined : errors.noKey);
    const replies = placesIn(holder, path).map(({ value }) => describe(value, model, args));
    if (!isLegacy(path)) return array(replies.map((reply) => reply ?? model.nil));
    return replies.length === 0 ? failure(errors.noMatch) : (replies[0] ?? failure(errors.otherType));
  };
}

/** `plan` returns the reply for a place and the change to make, or undefined if it has another type. */
type Plan = (place: Place) => readonly [reply: Buffer, change: () => unknown] | undefined;

/** All replies are of the unchanged document, and a place that is selected twice changes once. */
function changeAll(model: Model, name: string, path: string, planOf: () => Plan): (Buffer | undefined)[] {
  const holder = draftOf(model, name);
  if (holder.length === 0) refuse(NO_KEY);
  const [places, plan] = [placesIn(holder, path), planOf()];
  const plans = new Map(places.map((place) => [place, plan(place)]));
  for (const place of distinct(places)) plans.get(place)?.[1]();
  save(model, name, holder);
  return places.map((place) => plans.get(place)?.[0]);
}

function change(model: Model, args: Args, noMatch: string, planOf: () => Plan, path = pathOf(args)): Buffer {
  const replies = changeAll(model, key(args), path, planOf);
  if (isLegacy(path)) return replies.findLast((reply) => reply !== undefined) ?? refuse(noMatch);
  return array(replies.map((reply) => reply ?? model.nil));
}

function changeArrays(model: Model, args: Args, plan: (elements: Json[]) => ReturnType<Plan>): Buffer {
  return change(
    model,
    args,
    NO_ARRAY,
    () =>
      ({ value }) =>
        Array.isArray(value) ? plan(value) : undefined,
  );
}

function insert(model: Model, args: Args, index: number | undefined, added: readonly Json[]): Buffer {
  return changeArrays(model, args, (elements) => {
    const { length } = elements;
    if (index !== undefined && Math.abs(index) > length) refuse('ERR index out of bounds');
    return [integer(length + added.length), () => elements.splice(index ?? length, 0, ...structuredClone(added))];
  });
}

function numberReply(model: Model, value: bigint | number): Buffer {
  if (Object.is(value, -0)) return model.protocol === 3 ? Buffer.from(',-0\r\n') : bulk('-0');
  return typeof value === 'bigint' && fitsI64(value) ? integer(value) : scoreReply(model, Number(value));
}

export function calculated(a: bigint | number, b: bigint | number, multiplies: boolean): bigint | number {
  if (typeof a === 'bigint' && typeof b === 'bigint') {
    const exact = multiplies ? a * b : a + b;
    if (fitsInteger(exact) || (fitsI64(a) && fitsI64(b))) return exact;
  }
  return multiplies ? Number(a) * Number(b) : Number(a) + Number(b);
}

function calculate(multiplies: boolean): Rule {
  return (model, args) => {
    const replies = changeAll(model, key(args), pathOf(args), () => {
      const operand = parse(args[2]);
      if (!isNumber(operand)) refuse('ERR bad input number');
      return (place) => {
        if (!isNumber(place.value)) return undefined;
        const result = calculated(place.value, operand, multiplies);
        if (typeof result === 'bigint' && !fitsInteger(result)) refuse('ERR numeric overflow');
        if (!Number.isFinite(Number(result))) refuse('ERR result is not a number');
        return [
          model.protocol === 3 ? numberReply(model, result) : Buffer.from(jsonText(result)),
          () => put(place, result),
        ];
      };
    });
    if (model.protocol === 3) return array(replies.map((reply) => reply ?? model.nil));
    if (!isLegacy(pathOf(args))) return bulk(`[${replies.map((reply) => reply ?? 'null').join(',')}]`);
    return bulk(replies.findLast(Boolean) ?? refuse(`${NO_PATH} or does not contains a number`));
  };
}

function typeName(value: Json): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value === 'bigint' ? 'integer' : typeof value;
}

function respOf(value: Json, model: Model): Buffer {
  if (value === null) return model.nil;
  if (isNumber(value)) return numberReply(model, value);
  if (typeof value !== 'object') return typeof value === 'string' ? utf8(value) : simple(`${value}`);
  const parts = Array.isArray(value) ? value : [...value].flat();
  return array([simple(Array.isArray(value) ? '[' : '{'), ...parts.map((part) => respOf(part, model))]);
}

const sizeOf = (value: Json): number | undefined =>
  Array.isArray(value) ? value.length : value instanceof Map ? value.size : undefined;

const del: Rule = (model, args) => {
  const holder = draftOf(model, key(args));
  const places = holder.length === 0 ? [] : outermost(placesIn(holder, pathOf(args)));
  for (const { parent, name } of places.toSorted((a, b) => (Number(b.name) || 0) - (Number(a.name) || 0))) {
    if (Array.isArray(parent)) parent.splice(name as number, 1);
    else parent.delete(name as string);
  }
  if (places.length !== 0 && !sizeOf(holder[0] ?? null)) model.putTree(key(args), undefined);
  else if (places.length !== 0) save(model, key(args), holder);
  return integer(places.length);
};

const types = inspect((value) => bulk(typeName(value)), {});
const sizes = inspect((value) => integer(Buffer.byteLength(jsonText(value))), { noMatch: NO_PATH });

const RULES: Rules = {
  'json.set': (model, args) => {
    const holder = draftOf(model, key(args));
    if (!set(holder, pathOf(args), parse(args[2]), args[3]?.toString())) return model.nil;
    save(model, key(args), holder);
    return OK;
  },
  'json.mset': (model, args) => {
    const drafts = new Map<string, Json[]>();
    for (let i = 0; i < args.length; i += 3) {
      const holder = drafts.get(key(args, i)) ?? draftOf(model, key(args, i));
      drafts.set(key(args, i), holder);
      if (holder.length === 0 && !isRoot(pathOf(args, i + 1))) refuse(NOT_AT_ROOT);
      set(holder, pathOf(args, i + 1), parse(args[i + 2]));
    }
    for (const [name, holder] of drafts) save(model, name, holder);
    return OK;
  },
  'json.merge': (model, args) => {
    const [holder, patch] = [draftOf(model, key(args)), parse(args[2])];
    const places = holder.length === 0 ? [] : placesIn(holder, pathOf(args));
    if (places.length === 0 && !set(holder, pathOf(args), patch)) return model.nil;
    for (const place of places) put(place, merged(place.value, patch));
    save(model, key(args), holder);
    return OK;
  },
  'json.get': (model, args) => {
    const holder = stored(model, key(args));
    const words = args.slice(1).map(String);
    const layout: Record<string, string> = {};
    while (/^(INDENT|NEWLINE|SPACE)$/.test(words[0] ?? '')) layout[words.shift() as string] = words.shift() as string;
    if (holder.length === 0) return model.nil;
    const paths = words.length === 0 ? ['.'] : words;
    const found = new Map(paths.map((path) => [path, selectedText(holder, path, paths.every(isLegacy))]));
    return utf8(jsonText(paths.length === 1 ? ([...found.values()][0] as Json) : found, layout));
  },
  'json.mget': (model, args) => {
    const path = pathOf(args, args.length - 1);
    const replies = args.slice(0, -1).map((_, i) => {
      const tree = model.peek(key(args, i))?.tree;
      if (!(tree instanceof JsonDocument) || (isLegacy(path) && placesIn([tree.value], path).length === 0))
        return model.nil;
      return utf8(jsonText(selectedText([tree.value], path, isLegacy(path))));
    });
    return array(replies);
  },
  'json.del': del,
  'json.forget': del,
  'json.clear': (model, args) => {
    const holder = draftOf(model, key(args));
    if (holder.length === 0) refuse(NO_KEY);
    const isFilled = ({ value }: Place): boolean => Boolean(isNumber(value) ? value : sizeOf(value));
    const places = outermost(placesIn(holder, pathOf(args)).filter(isFilled));
    for (const place of places) put(place, isNumber(place.value) ? 0n : Array.isArray(place.value) ? [] : new Map());
    save(model, key(args), holder);
    return integer(places.length);
  },
  'json.type': (model, args) => (model.protocol === 3 ? array([types(model, args) as Buffer]) : types(model, args)),
  'json.toggle': (model, args) =>
    change(model, args, `${NO_PATH} or not a bool`, () => (place) => {
      if (typeof place.value !== 'boolean') return undefined;
      const result = !place.value;
      return [isLegacy(pathOf(args)) ? bulk(`${result}`) : integer(Number(result)), () => put(place, result)];
    }),
  'json.numincrby': calculate(false),
  'json.nummultby': calculate(true),
  'json.strlen': inspect((value) => (typeof value === 'string' ? integer(Buffer.byteLength(value)) : undefined), {
    noKey: NO_KEY,
    noMatch: NO_PATH,
    otherType: expected('string'),
  }),
  'json.strappend': (model, args) => {
    const planOf = (): Plan => {
      const suffix = parse(args.at(-1));
      if (typeof suffix !== 'string') refuse(expected('string'));
      return (place) => {
        if (typeof place.value !== 'string') return undefined;
        const result = place.value + suffix;
        return [integer(Buffer.byteLength(result)), () => put(place, result)];
      };
    };
    return change(model, args, `${NO_PATH} or not a string`, planOf, args.length === 2 ? '.' : pathOf(args));
  },
  'json.objkeys': inspect((value) => (value instanceof Map ? array([...value.keys()].map(utf8)) : undefined), {
    noKey: NO_KEY,
    otherType: NO_OBJECT,
  }),
  'json.objlen': inspect((value) => (value instanceof Map ? integer(value.size) : undefined), {
    noKey: NO_OBJECT,
    otherType: expected('object'),
  }),
  'json.arrlen': inspect((value) => (Array.isArray(value) ? integer(value.length) : undefined), {
    noKey: NO_KEY,
    noMatch: NO_PATH,
    otherType: NO_ARRAY,
  }),
  'json.arrappend': (model, args) => insert(model, args, undefined, args.slice(2).map(parse)),
  'json.arrinsert': (model, args) => insert(model, args, Number(key(args, 2)), args.slice(3).map(parse)),
  'json.arrpop': (model, args) =>
    changeArrays(model, args, (elements) => {
      const index = clamp(Number(args[2]?.toString() ?? -1), elements.length);
      const reply = elements.length === 0 ? model.nil : utf8(jsonText(elements[index] as Json));
      return [reply, () => elements.splice(index, 1)];
    }),
  'json.arrtrim': (model, args) =>
    changeArrays(model, args, (elements) => {
      const kept = elements.slice(Number(key(args, 2)), clamp(Number(key(args, 3)), elements.length) + 1);
      return [integer(kept.length), () => elements.splice(0, elements.length, ...kept)];
    }),
  'json.arrindex': (model, args) => {
    const wanted = parse(args[2]);
    const [start = 0, stop = 0] = args.slice(3).map((arg) => Number(String(arg)));
    if (stored(model, key(args)).length === 0) refuse(NO_PATH);
    const search = (value: Json): Buffer | undefined => {
      if (!Array.isArray(value)) return undefined;
      const isFound = (one: Json, i: number): boolean => i >= clamp(start, value.length) && areEqual(one, wanted, true);
      return integer(value.slice(0, stop || undefined).findIndex(isFound));
    };
    return inspect(search, { noMatch: NO_PATH, otherType: expected('array') })(model, args);
  },
  'json.resp': inspect(respOf, { noMatch: NO_PATH }),
  'json.debug': (model, [, ...args]) => {
    if (stored(model, key(args)).length !== 0) return sizes(model, args);
    return isLegacy(pathOf(args)) ? integer(0) : array([]);
  },
};

function refusing(rule: Rule): Rule {
  return (model, args) => {
    try {
      return rule(model, args);
    } catch (thrown) {
      if (!(thrown instanceof Refusal)) throw thrown;
      if (thrown.message !== INVALID) return error(thrown.message);
      return { text: INVALID, accepts: (reply) => String(reply).startsWith(`-${INVALID}`) };
    }
  };
}

export const JSON_RULES: Rules = Object.fromEntries(
  Object.entries(RULES).map(([name, rule]) => [name, refusing(rule)]),
);
