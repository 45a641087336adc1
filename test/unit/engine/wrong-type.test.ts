/** String, bit and memcached commands on keys of other types. */
import { describe, expect, it } from 'vitest';
import { CONN_AUTHENTICATED, CONN_MEMCACHED, CONN_UNDECIDED } from '../../../src/engine/layout/connection.js';
import { binary } from '../../support/memcached-binary.js';
import { Stack } from '../../support/stack.js';
import { expectNoLeak, names } from '../../support/values.js';

const NO_STRING = 'SERVER_ERROR the value is not a string\r\n';

/** Requests on the key `a`, the start of each reply, and the key's type afterwards if it changes. */
type Cases = readonly (readonly [requests: string, reply: string, type?: string])[];

const REDIS: Cases = [
  ['GET a, GETDEL a, GETEX a, GETEX a EX 1, GETSET a v, SET a v GET, SET a v NX GET, STRLEN a', '-WRONGTYPE'],
  ['APPEND a v, APPEND a , SETRANGE a 0 v, SETRANGE a 0 , SETRANGE a 2000000 v, GETRANGE a 0 1', '-WRONGTYPE'],
  ['SUBSTR a 0 1, INCR a, DECR a, INCRBY a 1, DECRBY a 1, INCRBYFLOAT a 1, SETBIT a 0 1, GETBIT a 0', '-WRONGTYPE'],
  ['BITCOUNT a, BITPOS a 1, BITFIELD a, BITFIELD a SET u8 0 1, BITFIELD_RO a GET u8 0', '-WRONGTYPE'],
  ['BITOP NOT d a, BITOP OR d x a', '-WRONGTYPE'],
  ['LCS a x, LCS x a', '-ERR The specified keys must contain string values'],
  ['MGET a x', '*2\r\n$-1\r\n$1'],
  [`MGET a ${names('k', 999).join(' ')}`, '*1000\r\n$-1\r\n'],
  ['SETNX a v, MSETNX d v a v', ':0'],
  ['SET a v NX', '$-1'],
  ['SET a v, SET a v XX KEEPTTL, SETEX a 9 v, PSETEX a 9 v, MSET a v x v', '+OK', 'string'],
  [`SET a ${'v'.repeat(24)}, SET a ${'v'.repeat(44)}, SET a ${'v'.repeat(20_000)}`, '+OK', 'string'],
  ['BITOP NOT a x', ':1', 'string'],
  ['BITOP NOT a missing', ':0', 'none'],
];

const MEMCACHED: Cases = [
  ['get a, gets a, gat -1 a, gats -1 a', 'END'],
  ['add a 0 0 1\r\nv, replace a 0 0 1\r\nv, append a 0 0 1\r\nv, prepend a 0 0 1\r\nv, cas a 0 0 1 1\r\nv', NO_STRING],
  ['incr a 1, decr a 1, mg a v, mg a c N9 T-1, ma a N9, ms a 1 MA\r\nv, ms a 1 C1\r\nv, me a', NO_STRING],
  ['touch a 9', 'TOUCHED'],
  ['md a C1', 'EX'],
  ['set a 0 0 1\r\nv', 'STORED', 'string'],
  ['ms a 1\r\nv', 'HD', 'string'],
  ['delete a', 'DELETED', 'none'],
  ['md a, md a I, md a x', 'HD', 'none'],
];

/** Opcode, bytes of extras, value. */
const OPCODES = {
  get: [0, 0, ''],
  set: [1, 8, 'v'],
  add: [2, 8, 'v'],
  replace: [3, 8, 'v'],
  delete: [4, 0, ''],
  incr: [5, 20, ''],
  append: [14, 0, 'v'],
  touch: [28, 4, ''],
  gat: [29, 4, ''],
} as const;

/** The replies are status codes. */
const BINARY: Cases = [
  ['get, touch, gat', '0001'],
  ['add, replace, append, incr', '0004'],
  ['set', '0000', 'string'],
  ['delete', '0000', 'none'],
];

describe.each([
  { type: 'hash', shards: 1, create: 'HSETEX a EX 9 FIELDS 1 f v', read: 'HGETALL a' },
  { type: 'set', shards: 4, create: `SADD a ${names('m', 200).join(' ')}`, read: 'SMEMBERS a' },
])('a $type with $shards shards', ({ type, shards, create, read }) => {
  async function check(cases: Cases, send: (stack: Stack, line: string) => Promise<string>): Promise<void> {
    const stack = new Stack({ shards });
    await stack.line('SET x v');
    for (const [requests, reply, typeAfter] of cases) {
      for (const line of requests.split(', ')) {
        await stack.askAll(['DEL', 'a'], create.split(' '));
        const before = await stack.line(read);
        expect.soft((await send(stack, line)).slice(0, reply.length), line).toBe(reply);
        expect.soft(await stack.line('TYPE a'), line).toBe(`+${typeAfter ?? type}\r\n`);
        if (typeAfter === undefined) expect(await stack.line(read), line).toBe(before);
      }
    }
    await expectNoLeak(stack);
  }

  it('under string and bit commands', () => check(REDIS, (stack, line) => stack.line(line)));

  it('under text and meta commands', () =>
    check(MEMCACHED, async (stack, line) => String(await askMemcached(stack, Buffer.from(`${line}\r\n`)))));

  it('under binary commands', () =>
    check(BINARY, async (stack, name) => {
      const [opcode, extras, value] = OPCODES[name as keyof typeof OPCODES];
      const reply = await askMemcached(stack, binary(opcode, { key: 'a', extras: Buffer.alloc(extras), value }));
      return reply.toString('hex', 6, 8);
    }));

  it('is not in a metadump', async () => {
    const stack = new Stack({ shards });
    await stack.askAll(['SET', 'x', 'v'], create.split(' '));
    const dump = await askMemcached(stack, Buffer.from('lru_crawler metadump all\r\n'));
    expect(String(dump).match(/key=\w+/g)).toEqual(['key=x']);
  });
});

async function askMemcached(stack: Stack, bytes: Buffer): Promise<Buffer> {
  const client = stack.connect(CONN_AUTHENTICATED | CONN_MEMCACHED | CONN_UNDECIDED);
  client.send(bytes);
  await stack.settle();
  return client.takeBytes();
}
