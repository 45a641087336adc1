/** RESTORE of documents: in Redis's encodings, and with records that are forged. */
import { expect, it } from 'vitest';
import { MODULE_FIELD_UNSIGNED } from '../../../../src/engine/layout/modules.js';
import {
  type JsonRecord,
  ownDocument,
  redisDocument,
  referenceTo,
  stringField,
} from '../../../support/json-payloads.js';
import { BAD_FORMAT, dump } from '../../../support/payloads.js';
import { Random } from '../../../support/random.js';
import { bulkBytes } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { checkValues, expectNoLeak, names } from '../../../support/values.js';

const stack = new Stack({ maxmemory: 1024 ** 3 });
const cbor = (hex: string): Buffer => redisDocument(4, Buffer.from(hex.replaceAll(' ', ''), 'hex'));
const [ARRAY, OBJECT, INDEX] = [5, 10, 11];
const rootWith = (text: string): JsonRecord => [0, 3, 5000, `[${text}]`];

async function restored(payload: Buffer): Promise<string> {
  const reply = await stack.ask('RESTORE', 'k', 0, payload, 'REPLACE');
  return reply === '+OK\r\n' ? String(bulkBytes(Buffer.from(await stack.line('JSON.GET k'), 'latin1'))) : reply;
}

it("converts Redis's text, also with the name of a search index", async () => {
  const large = JSON.stringify({ list: names('é', 20_000) });
  expect(await restored(redisDocument(3, large))).toBe(large);
  const index = [Buffer.of(MODULE_FIELD_UNSIGNED, 1), stringField('index'), stringField('$.a')];
  expect(await restored(redisDocument(2, '{"a":1}', ...index))).toBe('{"a":1}');
  expect(await restored(redisDocument(3, '{"a":'))).toBe(BAD_FORMAT);
  expect(await restored(redisDocument(3, '1', stringField('2')))).toBe(BAD_FORMAT);
  expect(await restored(redisDocument(5, '1'))).toMatch(/^-ERR/);
});

// The scalars are examples of RFC 8949, appendix A.
it.each([
  ['a2 6161 01 6162 82 02 03', '{"a":1,"b":[2,3]}'],
  ['85 f4 f5 f6 80 a0', '[false,true,null,[],{}]'],
  ['84 1903e8 3863 1bffffffffffffffff 3b7fffffffffffffff', '[1000,-100,18446744073709551615,-9223372036854775808]'],
  ['85 f93e00 f9c400 f90001 fa47c35000 fb3ff199999999999a', '[1.5,-4.0,5.960464477539063e-8,100000.0,1.1]'],
  ['83 62225c 62c3bc 610a', '["\\"\\\\","ü","\\n"]'],
  ['83 d840 42 01ff d848 42 01ff d84d 44 0100feff', '[[1,255],[1,-1],[1,-2]]'],
  ['82 d846 44 ffffffff d84f 48 feffffffffffffff', '[[4294967295],[-2]]'],
  ['83 d854 42 003e d855 44 0000c03f d856 48 9a9999999999f13f', '[[1.5],[1.5],[1.1]]'],
  ['da00010000 44 c03f80bf', '[1.5,-1.0]'],
  ...['', '82 01', '01 01', 'a1 01 01', '9f ff', '61 ff', '41 00', 'd84d 41 00', 'd841 42 0001', '81'.repeat(9999)].map(
    (hex) => [hex, BAD_FORMAT],
  ),
])("converts Redis's CBOR (case %#)", async (hex, text) => expect(await restored(cbor(hex))).toBe(text));

it.each<[string, ...JsonRecord[]]>([
  ['an open string', rootWith('"a')],
  ['two roots', rootWith('1,2')],
  ['white space', rootWith(' 1')],
  ['a short reference', rootWith('\x01aa')],
  ['no root', [ARRAY, 0, 1, '[1]']],
  ['an empty chunk', rootWith('1'), [ARRAY, 0, 0, '[]']],
  ['a wrong count', rootWith('1'), [ARRAY, 0, 2, '[1]']],
  ['the wrong kind', rootWith('1'), [OBJECT, 0, 1, '[1]']],
  ['an id that is yet to be used', rootWith('1'), [13, 0, 1, '[1]']],
  ['the wrong order', rootWith('1'), [ARRAY, 1, 1, '[1]'], [ARRAY, 0, 1, '[1]']],
])('refuses records with %s', async (_, ...records) =>
  expect(await restored(ownDocument(...records))).toBe(BAD_FORMAT),
);

it('stays safe on records that contradict one another', async () => {
  const random = new Random(1);
  const member = () =>
    random.pick(['1', '"s"', referenceTo(ARRAY), referenceTo(OBJECT), `[${referenceTo(99 * 4 + 1)}]`]);
  const COMMANDS = ['GET', 'RESP', 'OBJKEYS', 'ARRLEN', 'DEL', 'CLEAR', 'ARRPOP', 'ARRAPPEND @ 1', 'ARRINSERT @ -1 1'];
  const MORE = [
    'ARRTRIM @ 1 2',
    `SET @ [${names('', 900).join(',')}]`,
    'MERGE @ {"a":null,"c":{"a":1}}',
    'ARRINDEX @ [1]',
  ];
  for (let round = 0; round < 150; round++) {
    const payload = ownDocument(
      [0, 3, random.pick([0, 5000]), `[${member()}]`],
      [ARRAY, random.below(3), 2, `[1,${member()}]`],
      [ARRAY, random.pick([3, 2 ** 31 - 1]), 1, '[2]'],
      [OBJECT, 0, 2, `{"a":${random.pick(['1', referenceTo(ARRAY)])},"a":2}`],
      [INDEX, random.word(), random.below(3), ''],
    );
    expect(await stack.ask('RESTORE', 'k', 0, payload, 'REPLACE')).toBe('+OK\r\n');
    for (let i = 0; i < 4; i++) {
      const [name, , ...rest] = random.pick([...COMMANDS, ...MORE]).split(' ');
      const path = random.pick(['$', '$.*', '$[-1]', '$[1][1]', '$.a', '$.*.*', '$..a']);
      await stack.ask(`JSON.${name}`, 'k', path, ...rest);
      expect(await stack.line('PING')).toBe('+PONG\r\n');
    }
    checkValues(stack);
  }
  await expectNoLeak(stack);
});

it('stores a document anew before its ids or positions overflow', async () => {
  const long = `"${'x'.repeat(1500)}"`;
  const wornOut: JsonRecord[][] = [
    [[0, 2 ** 29, 7, '[{"a":1}]']],
    [rootWith(referenceTo(OBJECT)), [OBJECT, 2 ** 31 - 1, 1, '{"a":1}']],
  ];
  for (const records of wornOut) {
    await restored(ownDocument(...records));
    await stack.ask('JSON.MERGE', 'k', '$', `{"b":${long},"c":${long}}`);
    expect(await restored(await dump(stack, 'k'))).toBe(`{"a":1,"b":${long},"c":${long}}`);
  }
});
