/** JSON commands. Containers are often just below or above the size at which the engine splits them. */
import type { Random } from '../../support/random.js';
import type { Arg } from '../../support/resp.js';
import { calculated } from '../model/json.js';
import { membersOf, type Place, rootOf, segmentsOf, select } from '../model/json-path.js';
import { isNumber, JSON_TYPE, type Json, JsonDocument, jsonText, parseJson } from '../model/json-value.js';
import type { Tools, Weighted } from './command.js';
import { keyOf } from './elements.js';

const NAMES = ['a', 'b', 'c', 'id', '', 'é', 'x y', 'q"\\', '0', 'line\n'];
const STRINGS = [
  '""',
  '"a"',
  '"ab"',
  '"[,"',
  '",]}"',
  '"\\u00e9\\/\\n"',
  '"é😀"',
  '"\\ud83d\\ude00\\u0001"',
  '"\\\\\\""',
];
const NUMBERS = ['0', '1', '-1', '2', '7', '1.0', '2.50', '-0.25', '-0', '1e3', '1E-7', '1.5e300', '0.000012'];
const LIMITS = ['9223372036854775807', '-9223372036854775808', '18446744073709551615', '18446744073709551616'];
const NOT_JSON = ['', '{', '[1,]', '{"a"}', '01', '1.', '"\n"', 'nul', '1 2', '"\\x"', '{"a":1,}'];
const PATTERNS = ['^a', 'b$', '(a|é)+', '^.{2}$', '[^a-z]', '^$', 'x{3,}', '\\\\w\\\\b'];
/** Writes that could multiply a document's size skip larger ones. */
const GROWS_UP_TO = 60_000;

function scalar(random: Random): string {
  if (random.chance(0.01)) return `"${'x'.repeat(random.pick([300, 1100, 2100, 17_000]))}"`;
  return random.pick(random.pick([NUMBERS, NUMBERS, STRINGS, STRINGS, ['true', 'false', 'null'], LIMITS]));
}

/** A text of about `values` values. Names may repeat. */
function valueText(random: Random, values: number): string {
  if (values <= 1 && random.chance(0.9)) return scalar(random);
  const count = random.pick([Math.min(values, random.below(5)), values - 1, Math.ceil(values / 8)]);
  const space = random.pick(['', '', ' ', '\n\t']);
  const members = Array.from({ length: Math.max(count, 0) }, () => valueText(random, Math.floor((values - 1) / count)));
  if (random.chance(0.5)) return `[${space}${members.join(`,${space}`)}]`;
  const name = () => JSON.stringify(count < 8 ? random.pick(NAMES) : `n${random.below(count * 3)}`);
  return `{${members.map((member) => `${name()}${space}:${member}`).join(',')}${space}}`;
}

function value({ random }: Tools, sizes = [1, 1, 1, 4, 12, 150, 700]): Buffer {
  return Buffer.from(random.chance(0.02) ? random.pick(NOT_JSON) : valueText(random, random.pick(sizes)));
}

const quoted = (name: string): string => `"${name.replace(/["\\]/g, '\\$&')}"`;

function filter(random: Random): string {
  const operand = () => random.pick(['@', '@', '@.a', '@.*', '@[0]', '@..b', '$.a', '$[0]']);
  const constant = () => random.pick([...NUMBERS, ...LIMITS, '"a"', '"é"', 'true', 'null']);
  const comparison = () => random.pick(['==', '!=', '<', '<=', '>', '>=']);
  const test = (): string => {
    if (random.chance(0.15)) return `${random.pick(['', '!'])}${operand()}`;
    if (random.chance(0.15)) return `${operand()} =~ "${random.pick(PATTERNS)}"`;
    return `${operand()} ${comparison()} ${random.chance(0.8) ? constant() : random.pick(['@.b', '$.a'])}`;
  };
  let text = test();
  while (random.chance(0.3)) text += ` ${random.pick(['&&', '||'])} ${test()}`;
  return `[?(${text})]`;
}

/** A segment that selects the member, or several. */
function segmentFor(random: Random, { name, parent }: Place, isDefinite: boolean): string {
  const length = Array.isArray(parent) ? parent.length : 0;
  const index = () => random.between(-length - 1, length + 1);
  if (!isDefinite && random.chance(0.5)) {
    const slice = `[${random.pick(['', index()])}:${random.pick(['', index()])}${random.pick(['', ':', ':3'])}]`;
    const union = typeof name === 'string' ? `[${quoted(name)},"a",${quoted(name)}]` : `[${index()},${name},0]`;
    return random.pick(['.*', '[*]', slice, union, filter(random)]);
  }
  if (typeof name === 'number') return `[${random.pick([name, name, name - length, index()])}]`;
  return /^[\wé]+$/.test(name) && random.chance(0.7) ? `.${name}` : `[${quoted(name)}]`;
}

interface Target {
  readonly key: string;
  readonly path: Buffer;
  readonly places: readonly Place[];
  readonly isLarge: boolean;
}

/** A path that mostly leads to a value for which `suits` holds. */
function target(tools: Tools, suits: (value: Json) => boolean = () => true, mayDescend = true): Target {
  const { random, model } = tools;
  const key = keyOf(tools, JSON_TYPE);
  const tree = model.peek(key)?.tree;
  const root = rootOf([tree instanceof JsonDocument ? tree.value : null]);
  const isDefinite = random.chance(0.6);
  let segments: string[] = [];
  for (let tries = 0, isFound = false; tries < 6 && !isFound; tries++) {
    let place = root;
    segments = [];
    while (membersOf(place).length !== 0 && random.chance(suits(place.value) ? 0.65 : 1)) {
      place = random.pick(membersOf(place));
      segments.push(segmentFor(random, place, isDefinite));
    }
    isFound = suits(place.value);
  }
  if (random.chance(0.15)) segments.push(random.pick([`.n${random.below(3000)}`, '.a', '["x y"]', '[0]']));
  if (!isDefinite && mayDescend && segments.length !== 0 && random.chance(0.3)) {
    segments = segments.slice(random.below(segments.length));
    segments[0] = `..${segments[0]?.replace(/^\./, '')}`;
  }
  const rest = segments.join('');
  const path = random.chance(0.75)
    ? `$${rest}`
    : rest === ''
      ? '.'
      : rest.replace(/^\.(?=[a-z])/, random.pick(['', '.']));
  const isLarge = jsonText(root.value).length > GROWS_UP_TO;
  return { key, path: Buffer.from(path), places: select(segmentsOf(path), root), isLarge };
}

/** A value to put at each of the target's places. */
function valueFor(tools: Tools, { places, isLarge }: Target): Buffer {
  return places.length > 3 || isLarge ? Buffer.from(tools.random.pick([...NUMBERS, '[]', '{"a":1}'])) : value(tools);
}

function triple(tools: Tools): Arg[] {
  if (tools.random.chance(0.25)) return [keyOf(tools, JSON_TYPE), '$', value(tools, [1, 12, 150, 700, 2500])];
  const found = target(tools);
  return [found.key, found.path, valueFor(tools, found)];
}

function indexes({ random }: Tools, { places }: Target, count: number): number[] {
  const elements = places[0]?.value;
  const most = (Array.isArray(elements) ? elements.length : 0) + 1;
  return Array.from({ length: count }, () => random.pick([0, -1, 1, random.between(-most, most)]));
}

type Rest = (tools: Tools, found: Target) => readonly Arg[] | undefined;

function at(commands: readonly string[], suits?: (value: Json) => boolean, rest: Rest = () => []) {
  return (tools: Tools): Arg[] | undefined => {
    const found = target(tools, suits);
    const more = rest(tools, found);
    return more && [...tools.random.pick(commands).split(' '), found.key, found.path, ...more];
  };
}

function calculation(multiplies: boolean): Rest {
  return ({ random }, { places }) => {
    const text = random.pick(random.pick([NUMBERS, NUMBERS, NUMBERS, LIMITS, ['"1"']]));
    const operand = parseJson(text) as Json;
    // Of the forms with 16 or 17 digits that give the same double, the engine and JavaScript may choose different ones.
    const isShort = ({ value }: Place): boolean => {
      const result = isNumber(value) && isNumber(operand) ? calculated(value, operand, multiplies) : 0;
      return typeof result === 'bigint' || Number(result.toPrecision(15)) === result;
    };
    return places.every(isShort) ? [text] : undefined;
  };
}

/** The patches of matches inside one another may conflict, so the path has no recursive descent. */
function merge(tools: Tools): Arg[] {
  const { random } = tools;
  const found = target(tools, (one) => one instanceof Map, false);
  const [first] = found.places;
  if (!(first?.value instanceof Map) || random.chance(0.3))
    return ['JSON.MERGE', found.key, found.path, valueFor(tools, found)];
  const share = random.pick([0.05, 0.5, 1]);
  const names = [...first.value.keys(), ...NAMES].filter(() => random.chance(share));
  const nulls = random.pick([0.3, 1]);
  const member = () => (random.chance(nulls) ? 'null' : valueText(random, random.pick([1, 4])));
  const patch = `{${names.map((name) => `${JSON.stringify(name)}:${member()}`).join(',')}}`;
  return ['JSON.MERGE', found.key, found.path, found.places.length > 3 ? '{"a":null,"b":{}}' : Buffer.from(patch)];
}

function get(tools: Tools): Arg[] {
  const { random } = tools;
  const { key, path } = target(tools);
  const layout = Object.entries({ INDENT: '\t', NEWLINE: '\n', SPACE: ' ' }).filter(() => random.chance(0.2));
  return ['JSON.GET', key, ...layout.flat(), ...random.pick([[], [path], [path], [path, target(tools).path, path]])];
}

const several = <T>({ random }: Tools, one: () => T): T[] => Array.from({ length: random.between(1, 4) }, one);
const elementsFor: Rest = (tools, found) => several(tools, () => valueFor(tools, found));
const isString = (one: Json): boolean => typeof one === 'string';

function sought(tools: Tools, found: Target): Arg[] {
  const elements = found.places[0]?.value;
  const isThere = Array.isArray(elements) && elements.length !== 0 && tools.random.chance(0.8);
  const text = isThere ? Buffer.from(jsonText(tools.random.pick(elements))) : value(tools, [1]);
  return [text, ...indexes(tools, found, tools.random.below(3))];
}

export const JSON_COMMANDS: Weighted = [
  [8, (tools) => ['JSON.SET', ...triple(tools), ...tools.random.pick([[], [], [], ['NX'], ['XX']])]],
  [2, (tools) => ['JSON.MSET', ...several(tools, () => triple(tools)).flat()]],
  [3, merge],
  [3, get],
  [1, (tools) => ['JSON.MGET', ...several(tools, () => keyOf(tools, JSON_TYPE)), target(tools).path]],
  [3, at(['JSON.DEL', 'JSON.DEL', 'JSON.FORGET', 'JSON.CLEAR'])],
  [3, at(['JSON.TYPE', 'JSON.RESP', 'JSON.DEBUG MEMORY', 'JSON.OBJKEYS', 'JSON.OBJLEN', 'JSON.ARRLEN', 'JSON.STRLEN'])],
  [1, at(['JSON.TOGGLE'], (one) => typeof one === 'boolean')],
  [1, at(['JSON.NUMINCRBY'], isNumber, calculation(false))],
  [1, at(['JSON.NUMMULTBY'], isNumber, calculation(true))],
  [1, at(['JSON.STRAPPEND'], isString, ({ random }) => [Buffer.from(random.pick([...STRINGS, '1']))])],
  [2, at(['JSON.ARRAPPEND'], Array.isArray, elementsFor)],
  [2, at(['JSON.ARRINSERT'], Array.isArray, (tools, found) => [...indexes(tools, found, 1), valueFor(tools, found)])],
  [2, at(['JSON.ARRPOP'], Array.isArray, (tools, found) => indexes(tools, found, tools.random.below(2)))],
  [1, at(['JSON.ARRTRIM'], Array.isArray, (tools, found) => indexes(tools, found, 2))],
  [1, at(['JSON.ARRINDEX'], Array.isArray, sought)],
];
