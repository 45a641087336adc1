/**
 * Random schemas, and documents for them with good and bad values. Texts are byte strings, as in
 * src/coordinator/search.
 */
import type { ByteString, Definition, Field } from '../../../src/coordinator/search/definition.js';
import type { Random } from '../../support/random.js';

export const utf8 = (text: string): ByteString => Buffer.from(text).toString('latin1');
export const decoded = (text: ByteString): string => Buffer.from(text, 'latin1').toString();

export const WORDS: readonly ByteString[] = [
  ...'run runs running Runner ran cat cats Cart card caring cared care fly flies flying happy happiness'.split(' '),
  ..."a_b x1 42 7 Über über ÜBEL Straße STRAẞE İİzmir i̇i̇zmir ΟΔΟΣ οδος 日本語 éa e-mail co.uk it's".split(' '),
].map(utf8);
export const TAGS: readonly ByteString[] = [
  ...[
    'red',
    'Red',
    'green',
    'reddish',
    'dark red',
    'a-b',
    'x.y@z',
    '1',
    '1.5',
    'true',
    'the',
    'Ära',
    'ära',
    'İ',
    'ẞ',
    'ß',
  ],
  ...['a|b', '{c}', 'st*r', 'back\\slash', '$d', '"q"', "w'x'"],
].map(utf8);
export const NUMBERS: readonly number[] = [0, 1, -1, 2, 2.5, 3, 10, -7.25, 100, 1e21, 1e-7, 2 ** 53];
export const PREFIXES: readonly string[] = ['a:', 'ab:', 'b:'];

const TYPES = ['TAG', 'TAG', 'TEXT', 'TEXT', 'NUMERIC', 'NUMERIC', 'GEO', 'VECTOR'] as const;
const GAPS = [' ', ' ', ' ', ', ', '.', '\n', '-', ' the ', ' Of '];

export const several = <T>(count: number, make: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => make(i));
export const escaped = (word: ByteString): ByteString => word.replace(/[^\w\x80-\xff]/g, '\\$&');
export const packed = (numbers: readonly number[]): ByteString =>
  Buffer.from(Float32Array.from(numbers).buffer).toString('latin1');
/** Coarse, so that there are ties, and sums are exact in any order. */
export const drawVector = (random: Random, length: number): number[] =>
  several(length, () => random.between(-8, 8) / 4);
export const drawPlace = (random: Random): [number, number] => [random.between(-20, 20) / 8, 50 + random.below(16) / 8];
/** The member of a document that a field's path begins with. */
export const memberOf = ({ path }: Field): string => /m\d+/.exec(path)?.[0] as string;

function drawField(random: Random, on: Definition['on'], position: number): string[] {
  const maybe = (chance: number, ...words: string[]): string[] => (random.chance(chance) ? words : []);
  const type = random.pick(TYPES);
  // Two indexes then share only members of one type, and most documents suit both.
  const member = `m${TYPES.indexOf(type)}${position}`;
  const paths = [`$.${member}`, `$["${member}"]`, `$.${member}[*]`];
  const alias = ['AS', random.pick([`f${position}`, `meta.f${position}`, `f-${position}`])];
  const head = on === 'JSON' ? [random.pick(paths), ...alias] : [member, ...maybe(0.5, ...alias)];
  const own = {
    TAG: () => [...maybe(0.4, 'SEPARATOR', random.pick([',', ';'])), ...maybe(0.3, 'CASESENSITIVE')],
    TEXT: () => [...maybe(0.3, 'NOSTEM'), ...maybe(0.5, 'WEIGHT', random.pick(['0.5', '2', '3', '12']))],
    NUMERIC: () => [],
    GEO: () => [],
    VECTOR: () => [
      ...[random.pick(['FLAT', 'HNSW']), '6', 'TYPE', 'FLOAT32', 'DIM', random.pick(['1', '3', '16', '37'])],
      ...['DISTANCE_METRIC', random.pick(['COSINE', 'L2', 'IP'])],
    ],
  }[type]();
  const isMissable = random.chance(0.5);
  return [
    ...[...head, type, ...own, ...(isMissable ? ['INDEXMISSING'] : [])],
    ...(type === 'TAG' || type === 'TEXT' ? maybe(0.4, 'INDEXEMPTY') : []),
    ...(type === 'VECTOR'
      ? []
      : [...maybe(0.4, 'SORTABLE', ...maybe(0.3, 'UNF')), ...maybe(isMissable ? 0 : 0.1, 'NOINDEX')]),
  ];
}

/** The arguments of FT.CREATE. */
export function drawSchema(random: Random, name: string): string[] {
  const on = random.pick(['HASH', 'JSON'] as const);
  const prefixes = random.pick([[], ['a'], ['a:'], ['a:', 'b:'], ['a', 'ab:']]);
  return [
    ...[name, 'ON', on, ...(prefixes.length === 0 ? [] : ['PREFIX', `${prefixes.length}`, ...prefixes])],
    ...random.pick([[], [], ['SCORE', '0.5']]),
    ...random.pick([[], [], ['STOPWORDS', '0'], ['STOPWORDS', '2', 'OF', 'cat']]),
    ...['SCHEMA', ...several(random.between(1, 7), (position) => drawField(random, on, position)).flat()],
  ];
}

function drawText(random: Random, field: Field): ByteString {
  if (random.chance(0.06)) return '';
  if (field.type === 'TAG')
    return several(random.between(1, 3), () => random.pick(TAGS)).join(random.pick([',', ' , ', ';', ',,']));
  const word = (): ByteString => (random.chance(0.5) ? escaped(random.pick(WORDS)) : random.pick(WORDS));
  return several(
    random.chance(0.01) ? 400 : random.between(1, 6),
    (i) => (i === 0 ? '' : random.pick(GAPS)) + word(),
  ).join('');
}

export function drawHashValue(random: Random, field: Field): ByteString {
  if (random.chance(0.02)) return random.pick(['', 'nan', 'x', '1,99', '200,1', '1 ', packed([Number.NaN])]);
  if (field.type === 'NUMERIC')
    return random.chance(0.05) ? random.pick(['inf', '-inf', '+3']) : `${random.pick(NUMBERS)}`;
  if (field.type === 'GEO') return drawPlace(random).join(random.pick([',', ' ']));
  return field.type === 'VECTOR' ? packed(drawVector(random, field.dimensions)) : drawText(random, field);
}

export function drawJsonValue(random: Random, field: Field): unknown {
  if (random.chance(0.04)) return random.pick([null, null, [], [null], {}, true, 5, 'x', [[1]], [['x']], [1, 'x']]);
  if (field.type === 'VECTOR') {
    const vector = (): number[] => drawVector(random, field.dimensions);
    return field.path.endsWith('[*]') && random.chance(0.8) ? several(random.between(1, 3), vector) : vector();
  }
  const one = (): unknown => {
    if (field.type === 'NUMERIC') return random.pick(NUMBERS.slice(0, -3));
    if (field.type === 'GEO') return drawPlace(random).join(',');
    return field.type === 'TAG' && random.chance(0.1) ? random.chance(0.5) : decoded(drawText(random, field));
  };
  return random.chance(field.path.endsWith('[*]') ? 0.9 : 0.3) ? several(random.between(1, 3), one) : one();
}

/** The command that stores a whole document. */
export function drawDocument(
  random: Random,
  { on, fields }: Pick<Definition, 'on' | 'fields'>,
  key: ByteString,
): ByteString[] {
  const present = fields.filter(() => random.chance(0.85));
  const other = 'o'.repeat(random.chance(0.01) ? 70_000 : 3);
  if (on === 'HASH')
    return [
      'HSET',
      key,
      'other',
      other,
      ...present.flatMap((field) => [memberOf(field), drawHashValue(random, field)]),
    ];
  const members = present.map((field) => [memberOf(field), drawJsonValue(random, field)]);
  return ['JSON.SET', key, '$', utf8(JSON.stringify({ other, ...Object.fromEntries(members) }))];
}
