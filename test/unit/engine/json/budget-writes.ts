/** The writes whose work is pinned. Their results are recorded, so add new groups and leave these as they are. */

/** A command and its arguments. The document is in the key `k`. */
export type Write = readonly string[];

const times = <T>(count: number, make: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i));
const list = (count: number): number[] => times(count, (i) => i * 37);
const wide = (count: number) => Object.fromEntries(times(count, (i) => [`m${i}`, i]));
const json = JSON.stringify;

const documentOf = (size: number): string =>
  json({
    n: 7,
    x: 0.1 + 0.2,
    on: true,
    none: null,
    text: 'a "line" é\n\u0001'.repeat(size * 20),
    list: list(size * 20),
    wide: wide(size * 6),
    rows: times(size + 2, (i) => ({ n: i, x: i + 0.5, on: i % 2 === 0, text: `Row\t${i}`, list: [i, [i]] })),
  });

/** One record; and split containers with a string in a block of its own. */
const DOCUMENTS = { small: documentOf(1), large: documentOf(60) };

const PATHS = [
  ...'$ . n .text rows[1].list .missing ..on $.n $.x $.on $.text $.list $.wide $.wide.m3 $.wide.new $.a.b'.split(' '),
  ...'$.list[3] $.list[-2] $.list[1:900:7] $.list[-5:] $.rows[0,2,0].list $.* $.rows[*].text $.wide.*'.split(' '),
  ...'$..n $..list $..[0] $..*'.split(' '),
  "$['text','n','on','list']",
  '$.rows[?(@.on)].*',
  '$.rows[?(@.n > 1 && !(@.x >= 30.5) || @.on == false)].*',
  '$.rows[?(@.text < "Row5" && @.n != $.n)]',
  '$.rows[?(@ == $.rows[1] || @.list[*] <= $.none)].list',
  '$[?(@ == $.wide || @ == $.list)]',
  '$.rows[?(@.text =~ "(?i)^(row|x)+\\s[0-4\\d]{1,2}\\b.*$")].*',
];

const writesAt = (path: string): Write[] => [
  ...[
    ['SET', '1'],
    ['SET', '"v"', 'NX'],
    ['SET', ' { "a" : 1, "\\u0061" : [2.5] }', 'XX'],
    ['MERGE', '{"n":null,"m3":{"a":null,"b":1},"wide":{"m1":null,"z":2}}'],
    ['DEL'],
    ['FORGET'],
    ['CLEAR'],
    ['TOGGLE'],
    ['NUMINCRBY', '12'],
    ['NUMMULTBY', '1.1'],
    ['STRAPPEND', '"more\\n"'],
    ['ARRAPPEND', '1', '{"a":[]}'],
    ['ARRINSERT', '0', '"first"'],
    ['ARRPOP'],
    ['ARRPOP', '0'],
    ['ARRTRIM', '1', '400'],
  ].map(([name, ...rest]) => [`JSON.${name}`, 'k', path, ...rest]),
  // The last triple checks the work that the others have done after their own last check.
  ['JSON.MSET', 'k', path, '[1]', 'other', '$', '{}', 'other', '$.a', '1'],
];

const storing = (text: string): Write[] => [
  ['JSON.SET', 'k', '$', text],
  ['JSON.MERGE', 'k', '$.wide', text],
  ['JSON.ARRINSERT', 'k', '$.list', '5', text],
  ...['$', '$.wide.m3', '$.list[9]'].map((path) => ['JSON.MSET', 'k', path, text, 'other', '$', '1']),
];

export interface Group {
  readonly name: string;
  readonly document: string;
  readonly writes: readonly Write[];
  readonly protocol?: number;
  /** The last feature level at which the recorded results hold, unless they still do. */
  readonly lastLevel?: number;
}

export const GROUPS: readonly Group[] = [
  ...Object.entries(DOCUMENTS).flatMap(([size, document]) => [
    ...PATHS.map((path) => ({ name: `${size} ${path}`, document, writes: writesAt(path) })),
    { name: `${size} in RESP3`, document, writes: writesAt('$.*'), protocol: 3 },
    { name: `${size} long values`, document, writes: [json(wide(700)), DOCUMENTS.large].flatMap(storing) },
    { name: `${size} rewritten numbers`, document, writes: storing(`[1e-7,1.50,0.${'3'.repeat(25)}]`), lastLevel: 8 },
  ]),
  { name: 'a long string', document: json('é\\'.repeat(9000)), writes: writesAt('$') },
  { name: 'a long element', document: json([1, 'x'.repeat(20_000), 2]), writes: writesAt('$[1]') },
  { name: 'a long name', document: json({ ['n'.repeat(20_000)]: ['a', 'b'] }), writes: writesAt('$.*[0]') },
  { name: 'a document that becomes small', document: json({ a: list(900), b: 1 }), writes: writesAt('$.a') },
];
