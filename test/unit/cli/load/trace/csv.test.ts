/** Traces in CSV: their many spellings, malformed lines, and how much is kept in memory. */
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { TraceReader } from '../../../../../src/cli/load/trace/reader.js';
import { ANY_SIZE, UNKNOWN_SIZE } from '../../../../../src/cli/load/trace/request.js';
import { readTrace, traceOf } from '../../../../support/load/traces.js';

const NAMED = 'time,key,size,op,ttl\n1900000000,é,100,set,60\n1900000001.5,b,0,get,0\n';
const TWITTER = '1900000000,é,2,100,7,set,60\n1900000001.5,b,1,0,7,gets,0\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

describe('the same two requests', () => {
  it.each<[string, string | Buffer]>([
    ['named columns', NAMED],
    ["Twitter's columns", TWITTER],
    ["Twitter's header", `timestamp,anonymized key,key size,value size,client id,operation,TTL\n${TWITTER}`],
    ['five columns without a header', NAMED.slice(NAMED.indexOf('\n') + 1)],
    ['tabs', TWITTER.replaceAll(',', '\t')],
    ['pipes with blanks', NAMED.replaceAll(',', ' | ')],
    ['runs of spaces', TWITTER.replaceAll(',', '   ')],
    ['semicolons and a decimal comma', `sep=;\n${NAMED.replaceAll(',', ';').replace('.', ',')}`],
    ['quotes', NAMED.replace(/[^,\n]+/g, '"$&"')],
    ['a byte-order mark and CRLF', `\ufeff${TWITTER.replaceAll('\n', '\r\n')}`],
    ['CR', NAMED.replaceAll('\n', '\r')],
    [
      'a title, comments, blank rows, no last newline',
      `Traffic by key\n\n${NAMED.replace('60\n', '60\n,,,,\n# x\n').trim()}`,
    ],
    ['UTF-16', utf16(`\ufeff${NAMED}`)],
    ['big-endian UTF-16 without a mark', utf16(NAMED).swap16()],
    ['zstd in two frames', Buffer.concat([zstdCompressSync(NAMED.slice(0, 30)), zstdCompressSync(NAMED.slice(30))])],
    ['gzip in two members', Buffer.concat([gzipSync(NAMED.slice(0, 30)), gzipSync(NAMED.slice(30))])],
    [
      'synonyms and units',
      'TTL (ms),Command,cache_key,Bytes,ts\n60000,SET,é,100,1900000000000\n,Read,b,,1900000001500',
    ],
    [
      'ISO times',
      NAMED.replace('1900000000', '2030-03-17 17:46:40').replace('1900000001.5', '2030-03-17T18:46:41.5+01:00'),
    ],
  ])('with %s', async (_, contents) => {
    expect(await readTrace(contents)).toMatchObject({
      failure: undefined,
      requests: [
        { time: 1_900_000_000, keys: ['\xc3\xa9'], size: 100, action: 'set', ttl: 60 },
        { time: 1_900_000_001.5, keys: ['b'], size: UNKNOWN_SIZE, action: 'get', ttl: 0 },
      ],
    });
  });
});

it.each(['a\nb\n', 'key\na\nb\n', 'client,key\n1,a\n2,b\n'])('only the key is needed: %j', async (text) => {
  const read = { action: 'get', size: ANY_SIZE };
  expect((await readTrace(text)).requests).toMatchObject([
    { ...read, keys: ['a'] },
    { ...read, keys: ['b'] },
  ]);
});

it('a quoted key may hold separators and quotes', async () => {
  expect((await readTrace('key,size\n" a,""b""",1')).requests).toMatchObject([{ keys: [' a,"b"'] }]);
});

it.each<[string, string, object[]]>([
  [
    "Meta's counts",
    'op_time,key,op,op_count\n1,a,GET,2\n1,b,GET,1',
    [{ keys: ['a'] }, { keys: ['a'] }, { keys: ['b'] }],
  ],
  [
    "commas in Twitter's keys",
    '0,a,b,3,20,1,get,0\n0,,c,,3,9,1,get,0',
    [{ keys: ['a,b'] }, { keys: [',c,'], size: 9 }],
  ],
  ['a count after a key with a comma', 'key,key_size,op,op_count\na,b,3,get,2', [{ keys: ['a,b'] }, { keys: ['a,b'] }]],
  ['HEAD in an access log', 'url,method\n/a,HEAD\n/b,GET', [{ keys: ['/b'] }]],
  ['a row number beside a path', 'id,path\n1,/a', [{ keys: ['/a'] }]],
  ['an expiry as a Unix time', 'time,key,exptime\n1700000000,a,1700000060\n1700000000,a,9', [{ ttl: 60 }, { ttl: 9 }]],
  ['a TTL of a year', 'time,key,ttl\n1700000000,a,31536000', [{ ttl: 31_536_000 }]],
  ["nginx's time", 'time_local,request_uri\n[02/Jan/1970:01:00:04 +0100],/a', [{ time: 86_404 }]],
  ["Kibana's time", '@timestamp,url.path\n"Jan 2, 1970 @ 00:00:04.500",/a', [{ time: 86_404.5 }]],
  ['the newest line first', 'time,key\n2,c\n1,b\n1,a', [{ line: 4 }, { line: 3 }, { line: 2 }]],
  ['joined files', 'time,key\n1,a\n9,a\n\uFEFFtime,key\n5,a\n', [{ time: 1 }, { time: 5 }, { time: 9 }]],
  ['a time without separators', 'time,key\n20010909014640,a', [{ time: 1e9 }]],
  ['a date beside a duration', 'date,url,time_ms\n1970-01-01T00:00:09Z,/a,300', [{ time: 9 }]],
  ['ids that repeat beside a path', 'id,path\n1,/a\n2,/b\n1,/a', [{ keys: ['1'] }, { keys: ['2'] }, { keys: ['1'] }]],
  ['ids beside one path', 'id,path\nu:1,/a\nu:2,/a', [{ keys: ['u:1'] }, { keys: ['u:2'] }]],
  ['request ids beside paths', 'id,path\nf,/a\nc,/b\ne,/a', [{ keys: ['/a'] }, { keys: ['/b'] }, { keys: ['/a'] }]],
  [
    'long times to live as exptime',
    'time,key,exptime\n1700000000,a,31536000\n1700000000,a,1576800000\n1700000000,a,1699999999',
    [{ ttl: 31_536_000 }, { ttl: 1_576_800_000 }, { ttl: Number.MIN_VALUE }],
  ],
  ['recordings that each start at 0', 'time,key\n0,a\n9,a\n0.5,a\n5,a', [2, 3, 4, 5].map((line) => ({ line }))],
  [
    'overlapping recordings with Unix times',
    'time,key\n1700000000,a\n1700000009,a\n1700000000.5,a',
    [2, 4, 3].map((line) => ({ line })),
  ],
  ['nanoseconds that look like a date', 'time_ns,key\n20010909014640,a', [{ time: 20_010.90901464 }]],
  ['a Unix time beside a date', 'time,date,key\n1700000000.5,2023-11-14 22:13,a', [{ time: 1_700_000_000.5 }]],
  [
    'a clock beside a date',
    'time,date,key\n0.5,2030-01-01 10:00,a\n2,2030-01-01 10:00,a\n7,2030-01-01 10:00,a',
    [{ time: 0.5 }, { time: 2 }, { time: 7 }],
  ],
  [
    "a log's columns with other contents",
    'key,time_local,epoch,http_method,op_count,body_bytes_sent\na,Monday,7,rpc,1.5,2 kB',
    [{ time: 7, action: 'get', size: ANY_SIZE }],
  ],
  ['a small step back', 'time,key\n1,a\n2,a\n1.9,a', [{ line: 2 }, { line: 3 }, { line: 4 }]],
])('reads %s', async (_, text, requests) => {
  expect(await readTrace(text)).toMatchObject({ requests, failure: undefined });
});

it.each([
  ['time,key,exptime\n1,a,1700000060', 'look like Unix times'],
  ['time,key\n46085.41667,a', "a spreadsheet's date"],
  ['key,ttl\na,1800000000', 'lasts for decades'],
  ['time,key,expiry\n1700000000,a,1800000000000', 'lasts for decades'],
  ['id,path\n1,/a\n1,/b', "'id' was taken as the key: if that is wrong, give --columns key=path"],
  ['time,key,exptime\n1700000000,a,31536000', '--columns exptime=exptime'],
  ['key,body_bytes_sent\na,2 kB', "since '2 kB' is no size"],
  ['time,key\n0,a\n9,a\n0,a\n5,a', '--order time'],
  ['time,key\n0,a\n1700000000,a', 'leaps by over a year at line 3'],
  ['key,size\n1.23457E+15,1', 'rounded keys'],
  ['key,key_size,size_kb\na,1,1', "'size_kb' was not used"],
  ['key,TTL (min)\na,1', "'TTL (min)' was not used"],
])('%j is ambiguous: %s', async (text, warning) => {
  expect((await readTrace(text)).warnings).toEqual([expect.stringContaining(warning)]);
});

it.each<[object, string, object]>([
  [{ key: 'id' }, 'id,path\n1,/a', { keys: ['1'] }],
  [{ key: 'Who', time: 'at (ms)' }, 'at (ms),who\n1500,a', { keys: ['a'], time: 1.5 }],
  [{ operation: '', count: '' }, 'key,http_method,op_count\na,POST,2', { action: 'get' }],
  [{ ttl: 'expiry' }, 'time,key,expiry\n1700000000,a,1700000060', { ttl: 1_700_000_060 }],
  [{ exptime: 'exptime' }, 'time,key,exptime\n1700000000,a,31536000', { ttl: Number.MIN_VALUE }],
])('takes the columns %j as told, without a warning', async (named, text, request) => {
  const read = await readTrace(text, undefined, false, { named, hasOwnSizes: false });
  expect(read).toMatchObject({ requests: [request], warnings: [] });
});

it('requests of one whole second are spread over it', async () => {
  const { requests } = await readTrace('time,key\n5,a\n5,b\n5,c\n5,d\n9,e\n9,f\n', 1);
  expect(requests.map(({ time }) => time)).toEqual([5, 5.25, 5.5, 5.75, 9, 9.5]);
});

it.each([
  ['3,c,1', 'expected 5 columns, not 3'],
  ['3,c,d,1,get,5', 'expected 5 columns, not 6'],
  [NAMED.split('\n')[0]?.split(',').reverse().join(), 'this is another header'],
  ['3,,1,get,0', 'the key is empty'],
  ['3,"c,1,get,0', 'a quote is not closed'],
  ['soon,c,1,get,0', "'soon' is no time"],
  ['3,c,"1,000",get,0', "'1,000' is no size"],
  ['#N/A,c,1,get,0', "'#N/A' is no time"],
  ['3,c,-1,get,0', "'-1' is no size"],
  ['3,c,1,fetch,0', "'fetch' is no operation"],
  ['3,c,1,set,1h', "'1h' is no TTL"],
])('the malformed line %j ends the trace, and is named by its number', async (line, message) => {
  const { requests, failure } = await readTrace(`${NAMED}\n${line}\n4,d,1,get,0\n`, undefined, true);
  expect(failure).toContain(`line 5: ${message}`);
  expect(requests).toHaveLength(2);
});

it.each<[string | Buffer, string]>([
  [gzipSync(NAMED).subarray(0, -12), 'the gzip data is cut off'],
  [zstdCompressSync(NAMED).subarray(0, -12), 'the zstd data is cut off'],
  [Buffer.from('28b52ffdffffffffffffffffffffffffffffffffffff', 'hex'), 'the zstd data is damaged'],
  [Buffer.from('fd377a5800', 'hex'), "pipe it through 'xz -dc'"],
  ['NOAUTH Authentication required.\n', 'REDISCLI_AUTH'],
  ['{"key":"a","size":1}\n', 'is JSON'],
  ['\n\n', 'it has no requests'],
  [`Traffic\n${TWITTER}`, "line 1: 'Traffic' is neither"],
  ['when,what\n1,a\n', "line 1: 'when,what' is neither"],
])('the unreadable file %# is refused with its reason', async (contents, message) => {
  await expect(readTrace(contents)).rejects.toThrow(message);
});

describe('memory', () => {
  it('text is asked for only as requests are taken', () => {
    let asked = 0;
    const reader = new TraceReader(traceOf('a\n'), () => asked++);
    for (let i = 0; i < asked && i < 1000; i++) {
      reader.receive({ text: 'a\n' });
      reader.peek();
    }
    expect(asked).toBeLessThan(20);
  });

  it('a line without an end is given up', () => {
    const reader = new TraceReader(traceOf('a\n'), () => {});
    const text = 'x'.repeat(1024 ** 2);
    reader.receive({ text: 'a\n' });
    for (let i = 0; i < 18; i++) reader.receive({ text });
    reader.peek();
    reader.take();
    expect(reader.peek()).toBeUndefined();
    expect(reader.failure).toMatch(/^line 2: it has over \d+ bytes$/);
  });
});
