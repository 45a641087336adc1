/** The arguments of FT.CREATE. */
import { expect, it } from 'vitest';
import {
  DEFINITION_BYTES_MAX,
  PREFIXES_MAX,
  parseDefinition,
  STOP_WORDS_MAX,
} from '../../../../dist/coordinator/search/create.js';
import type { Failure } from '../../../../dist/rings/messages/value.js';

const parse = (text: string) => parseDefinition(`i ${text}`.split(' '));
const numbered = (count: number, suffix = ''): string =>
  Array.from({ length: count }, (_, i) => `w${i}${suffix}`).join(' ');
const VECTOR = 'TYPE FLOAT32 DIM 3 DISTANCE_METRIC';

function refusalOf(text: string): string {
  try {
    return `accepted with ${parse(text).fields.length} fields`;
  } catch (failure) {
    return (failure as Failure).text;
  }
}

it("has Redis's defaults", () => {
  const { stopWords, ...rest } = parse('SCHEMA t TEXT g TAG');
  expect(stopWords).toHaveLength(33);
  expect(rest).toMatchObject({
    on: 'HASH',
    prefixes: [''],
    fields: [
      { name: 't', path: 't', weight: 1, isStemmed: true, isIndexed: true, isSortable: false, indexesMissing: false },
      { separator: ',', isCaseSensitive: false, indexesEmpty: false },
    ],
  });
  expect(parse('on json PREFIX 0 STOPWORDS 0 schema $.g as g tag')).toMatchObject({
    prefixes: [''],
    stopWords: [],
    fields: [{ name: 'g', path: '$.g', separator: '' }],
  });
});

it.each([
  ['TEXT NOSTEM WEIGHT 2.5 WITHSUFFIXTRIE INDEXEMPTY', { isStemmed: false, weight: 2.5, indexesEmpty: true }],
  ['TEXT SORTABLE', { isSortable: true, isUnnormalized: false }],
  ['TEXT SORTABLE UNF NOINDEX', { isUnnormalized: true, isIndexed: false }],
  ['TAG CASESENSITIVE SEPARATOR | SORTABLE', { separator: '|', isCaseSensitive: true, isUnnormalized: true }],
  ['NUMERIC SORTABLE INDEXMISSING', { isUnnormalized: true, indexesMissing: true }],
  ['GEO INDEXMISSING SORTABLE', { type: 'GEO', indexesMissing: true }],
  [`VECTOR FLAT 10 ${VECTOR} l2 INITIAL_CAP 5 BLOCK_SIZE 9`, { algorithm: 'FLAT', dimensions: 3, metric: 'L2' }],
  [
    `VECTOR HNSW 12 ${VECTOR} IP M 4 EF_RUNTIME 77 EPSILON .1 INDEXMISSING`,
    { graph: { M: 4, ef_runtime: 77 }, indexesMissing: true },
  ],
])('reads f %s', (text, field) => {
  expect(parse(`SCHEMA f ${text}`).fields).toMatchObject([field]);
});

it('takes a keyword for a name where no such option can stand', () => {
  const { prefixes, stopWords, fields } = parse(
    'PREFIX 2 SCHEMA b STOPWORDS 2 Of OF SCORE 0.5 NOHL LANGUAGE English SCHEMA n NUMERIC weight TEXT SORTABLE nostem TAG',
  );
  expect([prefixes, stopWords]).toEqual([['SCHEMA', 'b'], ['of']]);
  expect(fields.map(({ name }) => name)).toEqual(['n', 'weight', 'nostem']);
});

it.each([
  ...['FILTER', 'LANGUAGE_FIELD', 'SCORE_FIELD', 'PAYLOAD_FIELD', 'TEMPORARY', 'SKIPINITIALSCAN', 'NOFIELDS'].map(
    (option) => [`${option} 1 SCHEMA t TEXT`, `has no ${option}`],
  ),
  ['LANGUAGE german SCHEMA t TEXT', 'has no LANGUAGE german, only english'],
  ['SCHEMA t TEXT PHONETIC dm:en', 'has no PHONETIC'],
  ['SCHEMA g GEOSHAPE', 'has no GEOSHAPE'],
  [`SCHEMA v VECTOR SVS-VAMANA 6 ${VECTOR} L2`, 'has no SVS-VAMANA'],
  ['SCHEMA v VECTOR FLAT 2 TYPE FLOAT64', 'has no TYPE FLOAT64, only FLOAT32'],
  ['ON SET SCHEMA t TEXT', 'ON: expected HASH or JSON'],
  ['PREFIX 9 a SCHEMA t TEXT', 'PREFIX: expected 9 arguments'],
  ['PREFIX -1 SCHEMA t TEXT', 'PREFIX: expected an integer'],
  ['SCORE 2 SCHEMA t TEXT', 'SCORE: expected a number from 0 to 1'],
  ['t TEXT', 'Unknown argument `t`'],
  ['ON HASH', 'No schema found'],
  ['SCHEMA', 'Fields arguments are missing'],
  ['SCHEMA t', '`t` does not have a type'],
  ['SCHEMA t BLOB', 'Invalid field type for field `t`'],
  ['SCHEMA  TEXT', 'cannot be empty'],
  ['SCHEMA t TEXT u AS t TAG', 'Duplicate field in schema - t'],
  ['SCHEMA t TEXT WEIGHT 1e999', 'WEIGHT: expected a number'],
  ['SCHEMA t TAG SEPARATOR ab', 'a single character'],
  ['SCHEMA t TAG INDEXMISSING NOINDEX', 'both NOINDEX and INDEXMISSING'],
  ['SCHEMA v VECTOR FLAT 4 TYPE FLOAT32 DIM 3', 'expected TYPE, DIM and DISTANCE_METRIC'],
  [`SCHEMA v VECTOR FLAT 5 ${VECTOR} L2`, 'DISTANCE_METRIC: expected COSINE'],
  [`SCHEMA v VECTOR FLAT 8 ${VECTOR} L2 M 4`, 'algorithm FLAT: M'],
  ['SCHEMA v VECTOR FLAT 2 DIM 16385', 'from 1 to 16384'],
])('refuses %s', (text, error) => {
  expect(refusalOf(text)).toContain(error);
});

it.each([
  ['prefixes', PREFIXES_MAX, (n: number) => `PREFIX ${n} ${numbered(n)} SCHEMA t TEXT`],
  ['stop words', STOP_WORDS_MAX, (n: number) => `STOPWORDS ${n} ${numbered(n)} SCHEMA t TEXT`],
  ['fields', 256, (n: number) => `SCHEMA ${numbered(n, ' TAG')}`],
  ['bytes', DEFINITION_BYTES_MAX, (n: number) => `SCHEMA ${'f'.repeat(n - 'i SCHEMA  TAG '.length)} TAG`],
])('limits the %s to %i', (what, most, textOf) => {
  expect(refusalOf(textOf(most))).toMatch(/^accepted/);
  expect(refusalOf(textOf(most + 1))).toContain(`at most ${most} ${what}`);
});
