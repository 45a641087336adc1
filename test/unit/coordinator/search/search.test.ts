/** Replies, rights and statistics. test/fuzz/search checks which documents are found. */
import { beforeAll, describe, expect, it } from 'vitest';
import { commandId } from '../../../../src/config/commands/table.js';
import { plain } from '../../../support/raw-client.js';
import { ReplyReader } from '../../../support/reply-reader.js';
import { type Arg, request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import type { TestClient } from '../../../support/test-client.js';

type Line = string | readonly Arg[];

const CALL = ['EVAL', 'return redis.pcall(unpack(ARGV))', '0'];
const vector = (number: number): Buffer => Buffer.from(Float32Array.of(number).buffer);
const wordsOf = (line: Line): readonly Arg[] => (typeof line === 'string' ? line.split(' ') : line);

let stack: Stack;

/** The reply to the last request. */
async function askAs(client: TestClient, ...lines: readonly Line[]): Promise<unknown> {
  client.send(Buffer.concat(lines.map((line) => request(...wordsOf(line)))));
  await stack.settle();
  return plain(new ReplyReader().add(client.takeBytes()).at(-1));
}

const ask = (...lines: readonly Line[]): Promise<unknown> => askAs(stack.clients[0] as TestClient, ...lines);

/** The replies to a request alone, in a transaction and in a script. */
async function everyWay(line: Line, client = stack.clients[0] as TestClient): Promise<unknown[]> {
  const alone = await askAs(client, line);
  const [queued] = (await askAs(client, 'MULTI', line, 'EXEC')) as unknown[];
  return [alone, queued, await askAs(client, [...CALL, ...wordsOf(line)])];
}

const thrice = (reply: unknown): unknown[] => [reply, reply, reply];

beforeAll(async () => {
  stack = new Stack({ shards: 3 });
  await ask(
    'FT.CREATE h PREFIX 1 h: SCHEMA t TEXT NOSTEM n AS num NUMERIC v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2',
    'FT.CREATE j ON JSON PREFIX 1 j: SCHEMA $.n AS n NUMERIC $.s AS s TAG',
    ['HSET', 'h:1', 't', 'one', 'n', '1', 'v', vector(0.1)],
    ['HSET', 'h:2', 't', 'two', 'n', '2', 'v', vector(0.001)],
    ['HSET', 'h:3', 'v', vector(3)],
    'HSET h:bad n x',
    ['JSON.SET', 'j:1', '$', Buffer.from('{"n":1.5,"s":"a\\"é","b":true,"z":null,"o":[{}]}')],
  );
});

describe('FT.SEARCH', () => {
  it('replies in RESP2 and RESP3', async () => {
    const line = 'FT.SEARCH h two RETURN 4 t num AS x';
    expect(await everyWay(line)).toEqual(thrice([1, 'h:2', ['t', 'two', 'x', '2']]));
    const result = '%3 +id $3 h:2 +extra_attributes %2 $1 t $3 two $1 x $1 2 +values *0';
    const whole = `%5 +attributes *0 +format +STRING +results *1 ${result} +total_results :1 +warning *0 `;
    const replies = await stack.askAll(...['HELLO 3', line, 'MULTI', line, 'EXEC', 'HELLO 2'].map(wordsOf));
    expect([replies[1], replies[4]?.slice(4)]).toEqual([whole, whole].map((text) => text.replaceAll(' ', '\r\n')));
  });

  it('writes distances as Redis does', async () => {
    const words = [
      'FT.SEARCH',
      'h',
      '*=>[KNN 5 @v $v]',
      'PARAMS',
      2,
      'v',
      vector(0),
      'RETURN',
      1,
      '__v_score',
      'DIALECT',
      2,
    ];
    const texts = ['1.00000011116e-06', '0.0100000007078', '9'].map((text) => ['__v_score', text]);
    expect(await ask(words)).toEqual([3, 'h:2', texts[0], 'h:1', texts[1], 'h:3', texts[2]]);
  });

  it('returns the field of SORTBY by its alias too', async () => {
    const [, , fields] = (await ask('FT.SEARCH h two SORTBY num')) as string[][];
    expect(fields?.slice(0, 6)).toEqual(['num', '2', 't', 'two', 'n', '2']);
  });

  it('returns JSON values as Redis does', async () => {
    const fields = ['s', 'a"é', '$.b', '1', '$.z', null, '$.o', '[{}]'];
    expect(await ask('FT.SEARCH j * RETURN 6 s $.b $.z $.o $.none other')).toEqual([1, 'j:1', fields]);
    expect(await ask('FT.SEARCH j * SORTBY n')).toEqual([1, 'j:1', ['n', '1.5', '$', await ask('JSON.GET j:1')]]);
    expect(await ask('FT.SEARCH j * DIALECT 3')).toBe("-ERR ringshard's search has no DIALECT 3 for JSON content");
  });

  it('finds a deep page, also if one shard has all keys, and long values', async () => {
    const long = 'x'.repeat(300_000);
    for (const prefix of ['even:', '{one}:']) {
      const writes = Array.from({ length: 900 }, (_, i) => ['HSET', prefix + i, 'n', i, 's', i === 801 ? long : '']);
      await ask(`FT.CREATE ${prefix} PREFIX 1 ${prefix} SCHEMA n NUMERIC`, ...writes);
      expect(await everyWay(`FT.SEARCH ${prefix} * SORTBY n LIMIT 800 2 RETURN 2 n s`)).toEqual(
        thrice([900, `${prefix}800`, ['n', '800', 's', ''], `${prefix}801`, ['n', '801', 's', long]]),
      );
    }
  });

  it('has the same errors in transactions and scripts', async () => {
    expect(await everyWay('FT.SEARCH none *')).toEqual(thrice('-none: no such index'));
    expect(await everyWay('FT.INFO none')).toEqual(thrice('-Unknown index name'));
    expect(await everyWay('FT.SEARCH h )')).toEqual(thrice('-Syntax error at offset 0 near )'));
    expect(await everyWay(`FT.SEARCH h * ${'VERBATIM '.repeat(5000)}NOCONTENT`)).toEqual(
      thrice('-ERR a search may have at most 4096 arguments and 524288 bytes'),
    );
    const other = stack.connect();
    await askAs(other, 'SELECT 1');
    expect(await everyWay('FT.SEARCH h *', other)).toEqual(thrice('-ERR search indexes exist only in database 0'));
  });

  it('sees the earlier writes of its transaction', async () => {
    const count = 'FT.SEARCH h new NOCONTENT';
    expect(await ask('MULTI', 'HSET h:new t new', count, 'DEL h:new', count, 'EXEC')).toEqual([
      1,
      [1, 'h:new'],
      1,
      [0],
    ]);
  });

  it("needs the right to read all keys under the index's prefixes", async () => {
    const client = stack.connectAs('reader', 'on nopass +@all %R~h:* ~j:1 %W~j:*');
    expect(await everyWay('FT.SEARCH h one NOCONTENT', client)).toEqual(thrice([1, 'h:1']));
    for (const line of ['FT.SEARCH j *', 'FT.INFO j'])
      expect(await everyWay(line, client)).toEqual(thrice(expect.stringContaining('No permissions to access a key')));
    await askAs(client, 'MULTI', 'FT.SEARCH late *');
    await ask('FT.CREATE late SCHEMA t TEXT');
    expect(await askAs(client, 'EXEC')).toEqual([expect.stringMatching(/^-NOPERM/)]);
  });

  it('counts as one call, and is shown to MONITOR once', async () => {
    const monitor = stack.connect();
    await askAs(monitor, 'MONITOR');
    await ask('CONFIG RESETSTAT');
    await everyWay('FT.SEARCH h one');
    const stats = await ask('INFO commandstats');
    expect(stats).toMatch(/cmdstat_ft\.search:calls=3,/);
    expect(stats).not.toContain('cmdstat__');
    expect(String(monitor.takeBytes()).match(/\] "ft\.search" "h" "one"/gi)).toHaveLength(3);
    stack.disconnect(monitor);
  });

  it('gives a shard that has lost its indexes their definitions again', async () => {
    void stack.internal.call(1, commandId('_indexes'), []);
    expect(await ask('FT.SEARCH h * LIMIT 0 0')).toEqual([3]);
  });
});

it('FT.INFO has its entries where node-redis 4 reads them, and names a document that failed', async () => {
  const [info, ...others] = (await everyWay('FT.INFO h')) as unknown[][];
  expect(others.map((other) => other.slice(0, 10))).toEqual([info?.slice(0, 10), info?.slice(0, 10)]);
  expect(info?.slice(0, 10)).toEqual([
    ...['index_name', 'h', 'index_options', [], 'index_definition'],
    ['key_type', 'HASH', 'prefixes', ['h:'], 'default_score', '1'],
    'attributes',
    [
      ['identifier', 't', 'attribute', 't', 'type', 'TEXT', 'WEIGHT', '1', 'NOSTEM'],
      ['identifier', 'n', 'attribute', 'num', 'type', 'NUMERIC'],
      [
        ...'identifier v attribute v type VECTOR algorithm FLAT data_type FLOAT32 dim'.split(' '),
        1,
        'distance_metric',
        'L2',
      ],
    ],
    ...['num_docs', 3],
  ]);
  expect([38, 39, 44, 46].map((at) => info?.[at])).toEqual(['hash_indexing_failures', 1, 'gc_stats', 'cursor_stats']);
  expect(info?.at(-1)).toEqual([
    ...['indexing failures', 1, 'last indexing error', "field 'num' is not a number"],
    ...['last indexing error key', 'h:bad'],
  ]);
});

it('FT.INFO shows what RedisVL compares with its schema: stop words only if given, and the options of a graph', async () => {
  await ask('FT.CREATE own STOPWORDS 1 of SCHEMA v VECTOR HNSW 8 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2 M 32');
  const own = (await ask('FT.INFO own')) as unknown[];
  expect(own.slice(48, 50)).toEqual(['stopwords_list', ['of']]);
  expect(String(own[7])).toContain('M,32,ef_construction,200,ef_runtime,10');
  expect(await ask('FT.INFO h')).not.toContain('stopwords_list');
  await ask('FT.DROPINDEX own');
});

it.each([
  ['ΟΔΟΣ', 'οδος'],
  ['STRAẞE', 'straße'],
  ['İİİ', 'i̇i̇i̇'],
])('finds %s by %s', async (stored, asked) => {
  await ask(['HSET', 'h:case', 't', Buffer.from(stored)]);
  expect(await ask(['FT.SEARCH', 'h', Buffer.from(asked), 'NOCONTENT'])).toEqual([1, 'h:case']);
  await ask('DEL h:case');
});

describe('a JSON index', () => {
  beforeAll(() => ask(['JSON.SET', 'k:1', '$', '{"kind":"x","chunks":[[1],[5]]}'], 'JSON.SET k:2 $ {"chunks":[[3]]}'));

  it('reads a path without its first dot', async () => {
    await ask('FT.CREATE dotless ON JSON PREFIX 1 k: SCHEMA $kind AS kind TAG');
    expect(await ask('FT.SEARCH dotless @kind:{x} RETURN 1 kind')).toEqual([1, 'k:1', ['kind', 'x']]);
  });

  it('finds a document once, by the nearest of its vectors', async () => {
    const field = '$.chunks[*] AS v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2';
    await ask(`FT.CREATE chunks ON JSON PREFIX 1 k: SCHEMA ${field}`);
    const words = ['FT.SEARCH', 'chunks', '*=>[KNN 5 @v $v AS d]', 'RETURN', 1, 'd', 'DIALECT', 2, 'PARAMS', 2, 'v'];
    expect(await ask([...words, vector(6)])).toEqual([2, 'k:1', ['d', '1'], 'k:2', ['d', '9']]);
  });
});

describe('scores', () => {
  const line = ['FT.SEARCH', 'ranked', 'text ~more', 'WITHSCORES', 'NOCONTENT'];

  beforeAll(() =>
    ask(
      'FT.CREATE ranked PREFIX 1 r: SCHEMA t TEXT',
      ['HSET', 'r:1', 't', 'some text here'],
      ['HSET', 'r:2', 't', 'some text more words here'],
    ),
  );

  it("are Redis's, in RESP2 and RESP3", async () => {
    expect(await everyWay(line)).toEqual(thrice([2, 'r:2', '0.7942396779178669', 'r:1', '0.203092367479523']));
    const [, reply] = await stack.askAll(['HELLO', 3], line, ['HELLO', 2]);
    expect(reply).toContain('%3\r\n+id\r\n$3\r\nr:2\r\n+score\r\n,0.7942396779178669\r\n+values\r\n');
  });

  it('order a search that names no scorer', async () => {
    await ask('FT.CREATE lengths PREFIX 1 l: SCHEMA t TEXT', ['HSET', 'l:1', 't', 'cat dog fox'], 'HSET l:2 t cat');
    const search = 'FT.SEARCH lengths cat NOCONTENT';
    expect(await ask('CONFIG SET search-default-scorer TFIDF')).toMatch(/^-ERR.*only BM25STD/);
    expect(await everyWay(search)).toEqual(thrice([2, 'l:2', 'l:1']));
    expect(await everyWay(`${search} SCORER DOCSCORE`)).toEqual(thrice([2, 'l:1', 'l:2']));
  });

  it("are all the index's SCORE with DOCSCORE", async () => {
    expect(await ask([...line, 'SCORER', 'DOCSCORE'])).toEqual([2, 'r:1', '1', 'r:2', '1']);
  });
});
