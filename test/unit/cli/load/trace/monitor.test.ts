/** Traces that MONITOR has written. */
import { expect, it } from 'vitest';
import { readTrace } from '../../../../support/load/traces.js';

const lineOf = (command: string): string => `1000.500000 [0 127.0.0.1:5] "${command.replaceAll(' ', '" "')}"\n`;

it('reads every kind of client, databases and escapes', async () => {
  const lines = [
    '+OK',
    String.raw`+1.25 [0 [::1]:5] "SET" "a] \"b" "\x00\xfF\\\r\n\t\a\b" "NX"`,
    '2.5 [3 lua] "get" ""',
    '3.5 [0 unix:/run/a b.sock] "DEL" "a" "b" "a"',
  ];
  expect((await readTrace(lines.join('\r\n'))).requests).toMatchObject([
    { line: 2, time: 1.25, action: 'set', size: 8, words: ['SET', 'a] "b', '\0\xff\\\r\n\t\x07\b', 'NX'] },
    { database: 3, action: 'get', keys: [''] },
    { action: 'delete', keys: ['a', 'b'] },
  ]);
});

it('skips and counts what does not work on keys, or might block', async () => {
  const commands = [
    'AUTH (redacted)',
    'flushall',
    'FLUSHALL',
    'shutdown',
    'multi',
    'blpop q 0',
    'evalsha f 1 k',
    'get',
  ];
  const { requests, skipped } = await readTrace(commands.map(lineOf).join(''));
  expect(requests).toEqual([]);
  expect(skipped).toEqual({ AUTH: 1, FLUSHALL: 2, SHUTDOWN: 1, MULTI: 1, BLPOP: 1, EVALSHA: 1, GET: 1 });
});

it.each([
  ['mget a b', [['a'], ['b']]],
  ['mset a 1 b 2', [['a', 'b']]],
  ['xgroup create s g 0', [['s']]],
  ['json.mset a . 1 b . 2', [['a', 'b']]],
  ['lmove a b left right', [['a', 'b']]],
  ['zunionstore d 2 a b weights 1 2', [['d', 'a', 'b']]],
])('finds the keys of %s', async (command, keys) => {
  expect((await readTrace(lineOf(command))).requests.map((request) => request.keys)).toEqual(keys);
});

it.each([
  ['set k v nx ex 60', 1, 'set k v nx ex 60'],
  ['set ex ex nx ex 60', 10, 'set ex ex nx PX 6000'],
  ['setex k 1 v', 4, 'PSETEX k 250 v'],
  ['set k v pxat 1003000', 1, 'set k v PX 2500'],
  ['expireat k 1010 gt', 2, 'PEXPIRE k 4750 gt'],
  ['expireat k 5', 2, 'expireat k 1'],
  ['expire k -1', 2, 'expire k -1'],
  ['add k v EX 60', 2, 'SET k v PX 30000 NX'],
  ['incr k 5 NX EX 60', 1, 'SET k 1 EX 60 NX'],
  ['gat k 60', 1, 'GETEX k EX 60'],
  ['touch k 60', 1, 'EXPIRE k 60'],
  ['CACHE.SET k v LEASE 7 PX 500', 2, 'SET k v PX 250'],
  ['CACHE.SET k v TAGS ex 5 lease', 2, 'CACHE.SET k v TAGS ex 5 lease'],
  ['msetex 2 ex 5 b ex nx ex 60', 10, 'msetex 2 ex 5 b ex nx PX 6000'],
  ['increx k byint 2 pxat 1003000 enx', 1, 'increx k byint 2 PX 2500 enx'],
  ['set k v ifeq ex ex 60', 10, 'set k v ifeq ex PX 6000'],
  ['hsetex k fnx ex 60 fields 1 ex 5', 10, 'hsetex k fnx PX 6000 fields 1 ex 5'],
  ['restore k 1003000 v absttl replace', 2, 'restore k 1250 v replace'],
  ['restore k 0 v', 2, 'restore k 0 v'],
  ['hgetex k fields 2 ex 60', 2, 'hgetex k fields 2 ex 60'],
])('sends %j at speed %d as %j', async (command, speed, sent) => {
  expect((await readTrace(lineOf(command), speed)).requests[0]?.words?.join(' ')).toBe(sent);
});

it('gives a value that ringshard has shortened its length back', async () => {
  const text = '1.5 [0 c] "set" "k" "abc... (5000 more bytes)"\n1.5 [0 c] "del" "a" "... (7 more arguments)"\n';
  expect(await readTrace(text)).toMatchObject({
    requests: [{ size: 5003 }],
    skipped: { 'commands that MONITOR has cut off': 1 },
    warnings: ['cut off long commands', '50.0 % of the requests', 'made up'].map((one) => expect.stringContaining(one)),
  });
});

it.each([
  ['1.5 [0 c] "set" "k', 'a quote is not closed'],
  ['1.5 [0 c] "set" "k\\"', 'a quote is not closed'],
  ['1.5 [0 c] "get" "\\xg0"', "'\\xg0' is no escape"],
  ['get k', "'get k' is no line of MONITOR"],
])('names the malformed line %j', async (line, message) => {
  expect((await readTrace(`OK\n${lineOf('get a')}${line}\n`)).failure).toBe(`line 3: ${message}`);
});

it('skips a last line that the end of the recording has cut off', async () => {
  expect(await readTrace(`${lineOf('get a')}1001.5 [0 c] "set" "k`)).toMatchObject({
    requests: [{ keys: ['a'] }],
    skipped: { 'last line that is cut off': 1 },
    failure: undefined,
  });
});

it.each([
  [['ping', 'multi', 'exec', 'eval s 1 k', 'publish c m', 'stats'], undefined],
  [['blpop q 0'], undefined],
  [['blpop q 0', 'blpop q 0', 'ts.add k 1 1'], 'were skipped, above all 2 BLPOP, 1 TS.ADD'],
  [['flush_all'], 'FLUSH_ALL was skipped'],
])('among 200 reads, %j warns: %s', async (commands, warning) => {
  const { warnings } = await readTrace([...Array(200).fill('get a'), ...commands].map(lineOf).join(''));
  expect(warnings).toEqual(warning === undefined ? [] : [expect.stringContaining(warning)]);
});

it.each([
  [['1.50006', '1.990006', '1.1000006'], [expect.stringContaining('number of digits')]],
  [['1.005000', '1.099000', '1.098000'], []],
  [['1.5', '1.75', '2.125'], []],
])('warns only of microseconds without their zeros: %j', async (times, warnings) => {
  expect(await readTrace(times.map((time) => `${time} [0 c] "get" "a"\n`).join(''))).toMatchObject({ warnings });
});

it('merges the recordings of several nodes, or says why it cannot', async () => {
  const of = (...times: number[]) => `OK\n${times.map((time) => `${time}.5 [0 c] "get" "a"\n`).join('')}`;
  const joined = of(1, 5) + of(2, 6);
  expect((await readTrace(joined)).requests.map(({ line }) => line)).toEqual([2, 5, 3, 6]);
  expect((await readTrace(joined, 1, true)).warnings).toEqual([expect.stringMatching(/at line 5.*sorted first/)]);
});
