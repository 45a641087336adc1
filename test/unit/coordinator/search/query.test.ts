import { describe, expect, it } from 'vitest';
import { parseDefinition } from '../../../../src/coordinator/search/create.js';
import { FIRST } from '../../../../src/coordinator/search/inquiry.js';
import type { Query } from '../../../../src/coordinator/search/plan.js';
import { Search } from '../../../../src/coordinator/search/search.js';
import type { Failure } from '../../../../src/rings/messages/value.js';
import { packed } from '../../../fuzz/search/documents.js';
import { playQueries } from '../../../fuzz/search/parser.js';
import { SEED } from '../../../support/seed.js';

const SCHEMA = 't TEXT u TEXT g TAG meta.x TAG n NUMERIC p GEO v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2';
const definition = parseDefinition(`i SCHEMA ${SCHEMA}`.split(' '));
const PARAMS = ['PARAMS', '8', 'v', packed([1]), 'nan', packed([Number.NaN]), 'w', 'x y', 'long', 'x'.repeat(40_000)];

/** A word has its fields after a colon unless those are both TEXT fields. */
function shown(query: Query): string {
  if ('children' in query) return `(${query.children.map(shown).join(query.kind === 'and' ? ' ' : '|')})`;
  if ('child' in query) return (query.kind === 'not' ? '-' : '~') + shown(query.child);
  if (query.kind === 'numeric')
    return `${query.excludesMin ? '(' : '['}${query.min},${query.max}${query.excludesMax ? ')' : ']'}`;
  if (!('fields' in query)) return query.kind;
  const text = 'words' in query ? query.words.join('_') : query.word;
  const where = query.fields.length === 2 ? '' : `:${definition.fields[query.fields[0] as number]?.name}`;
  return (query.kind === 'stemmed' ? text : `${query.kind}<${text}>`) + where;
}

function parse(text: string, dialect: number, options = ''): string {
  try {
    const rest = [...PARAMS, 'DIALECT', `${dialect}`, ...(options === '' ? [] : options.split(' '))];
    return shown(new Search(definition, [text, ...rest]).plan([FIRST], 1).query);
  } catch (error) {
    return (error as Failure).text;
  }
}

describe('queries', () => {
  it.each([
    ['x y | z w', '((x y)|(z w))', '((x y)|(z w))'],
    ['"x" "y" | "z" w', '(exact<x> (exact<y>|exact<z>) w)', '((exact<x> exact<y>)|(exact<z> w))'],
    ['@t:x y @u:z', '(x:t y:t z:u)', '(x:t y z:u)'],
    ['@t:x|y', '(x:t|y:t)', '(x:t|y)'],
    ['-x y -z', '(-(x y) -z)', '(-x y -z)'],
    ['~x -y', '~(x -y)', '(~x -y)'],
    ['@g:{x} @g:{y}|@n:[(1 2]', '(exact<x>:g (exact<y>:g|(1,2]))', '((exact<x>:g exact<y>:g)|(1,2])'],
    ["(@t:'x y')", '(x:t y:t)', 'phrase<x_y>:t'],
    ['@nope:{x}', 'none', 'Unknown field at offset 1 near nope:{x}'],
    ['@n:x', 'none', 'Expected a TEXT field at offset 3 near x'],
    ['@n!=3', 'Syntax error: this needs DIALECT 2, at offset 4 near 3', '-[3,3]'],
    ['@n:[3]', 'Syntax error: this needs DIALECT 2, at offset 5 near ]', '[3,3]'],
    ['@g:{$w}', 'Syntax error: this needs DIALECT 2, at offset 4 near $w}', 'exact<x y>:g'],
  ])('%s has a meaning in each dialect', (text, first, second) => {
    expect([parse(text, 1), parse(text, 2)]).toEqual([first, second]);
  });

  it.each([
    ['(*) (@g:{k})', '', '(all exact<k>:g)'],
    ['@meta.x:({a}|{b-c}) @n:[1] => [KNN 4 @v $v AS d]', '', '((exact<a>:meta.x|exact<b-c>:meta.x) [1,1])'],
    ['the x -The "of y the z"', '', '(x phrase<y_z>)'],
    ['the', '', 'none'],
    ['the=>[KNN 1 @v $v]', '', 'all'],
    ['the|x', 'NOSTOPWORDS', '(none|x)'],
    ["it's 1.5 -2", '', '(s 1.5 -2)'],
    ['x @t:y', 'VERBATIM INFIELDS 1 u', '(exact<x>:u none)'],
    ['x', 'FILTER n (1 +inf GEOFILTER p 1 2 3 km', '(x (1,Infinity] geo)'],
    [`${'( '.repeat(60)}x${' | y)'.repeat(60)}`, '', `(x${'|y'.repeat(60)})`],
  ])('%s %s', (text, options, expected) => {
    expect(parse(text, 2, options)).toBe(expected);
  });

  it.each([
    ['x (y', 'Syntax error at offset 4 near the end'],
    ['x) y', 'Syntax error at offset 1 near )'],
    ['x * y', 'Syntax error at offset 2 near *'],
    ['@g:{}', 'Syntax error at offset 4 near }'],
    ['@n:[1 x]', 'Syntax error at offset 6 near x]'],
    ['@g:{""}', 'An empty value needs a field with INDEXEMPTY at offset 6 near }'],
    ['ismissing(@g)', "'ismissing' needs a field with INDEXMISSING at offset 11 near g)"],
    ['@p:[1 99 1 km]', 'Invalid latitude at offset 6 near 99'],
    ['$x', 'No such parameter at offset 0 near $x'],
    ['x=>{$slop: 1}', 'SLOP is not supported at offset 5 near slop:'],
    ['x=>{$weight: -1}', 'WEIGHT has an invalid value at offset 5 near weight:'],
    ["w'x?'", "Wildcard patterns are not supported at offset 0 near w'x?'"],
    ['*=>[KNN 1 @v $w]', 'Vector has 3 bytes, not 4, at offset 13 near $w]'],
    ['*=>[KNN 1 @v $nan]', 'Vector has a number that is not finite at offset 13 near $nan]'],
    ['*=>[KNN 1 @v $v AS n]', 'AS has an invalid value at offset 16 near AS'],
    ['*=>[KNN 10001 @v $v]', 'K is not an integer from 0 to 10000 at offset 8 near 10001'],
  ])('%s is refused', (text, expected) => {
    expect(parse(text, 2)).toBe(expected);
  });

  it.each([
    ['more than 64 levels', '('.repeat(60_000)],
    ['more than 64 levels', '-'.repeat(60_000)],
    ['more than 64 levels', `${'(x|y '.repeat(40)}z${')'.repeat(40)}`.replaceAll('|y', '|"y" ~z|"w"')],
    ['more than 2048 terms', 'x '.repeat(2049)],
    ['more than 2048 terms', `@g:{${'x|'.repeat(2049)}x}`],
    ['more than 2048 terms', `"${'x '.repeat(2049)}"`],
    ['more than 64 prefixes', 'x* %y% '.repeat(33)],
    ['longer than 65536 bytes', 'x'.repeat(65_537)],
  ])('a query is refused that has %s', (limit, text) => {
    for (const dialect of [1, 2]) expect(parse(text, dialect)).toContain(limit);
  });

  it.each([
    ['@g:{$p}', 'a\\-b\\ c', 'exact<a-b c>:g'],
    ['@g:{$p*|x}', 'a\\\\b', '(prefix<a\\b>:g|exact<x>:g)'],
    ['@g:{$p}', 'C:\\temp\\', 'exact<C:\\temp\\>:g'],
    ['x -$p', 'a\\-b', '(x -a-b)'],
    ['$p', 'C:\\temp\\', 'C:\\temp\\'],
    ['%$p%', 'a\\-b', 'fuzzy<a-b>'],
    ['@g:{"a\\-b\\ c\\\\d"}', '', 'exact<a-b c\\d>:g'],
    ['@g:{"C:\\temp"}', '', 'exact<C:\\temp>:g'],
  ])('reads the backslashes of %s %s as Redis does', (text, value, meant) => {
    const search = new Search(definition, [text, 'PARAMS', '2', 'p', value, 'DIALECT', '2']);
    expect(shown(search.plan([FIRST], 1).query)).toBe(meant);
  });

  it('counts each use of a parameter, and each vector', () => {
    expect(parse('$long $long', 2)).toContain('longer than 65536 bytes');
    expect(parse('@v:[VECTOR_RANGE 1 $v] '.repeat(5), 2)).toContain('more than 4 vectors');
  });

  it.each([
    ['explainscore', "ERR ringshard's search has no EXPLAINSCORE"],
    ['SCORER TFIDF', "ERR ringshard's search has no SCORER TFIDF, only BM25STD and DOCSCORE"],
    ['SLOP 1', "ERR ringshard's search has no SLOP"],
    ['LANGUAGE german', "ERR ringshard's search has no LANGUAGE german, only english"],
    ['SORTBY v', "ERR ringshard's search has no SORTBY for a VECTOR field"],
    ['SORTBY x', 'Property `x` not loaded nor in schema'],
    ['LIMIT 99999 2', 'ERR Bad arguments for LIMIT: expected an integer from 0 to 1'],
    ['RETURN 2 t AS', 'ERR Bad arguments for RETURN: expected a name after AS'],
    ['PARAMS 2 v 1', 'ERR Duplicate parameter `v`'],
    ['QUICKLY', 'ERR Unknown argument `QUICKLY`'],
  ])('the option %s is refused', (options, expected) => {
    expect(parse('x', 2, options)).toBe(expected);
  });

  it('reads random queries as they are meant, and names a position in damaged ones', async () => {
    await playQueries({ what: 'queries', seed: SEED, shards: 1, dispatch: 'auto', rounds: 60 });
  });
});
