/** Restricted users: which requests the engine allows without the acceptor, in each protocol. */
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { atOnce } from '../../../src/acceptor/scheduling/slices.js';
import { CONN_AUTHENTICATED, CONN_MEMCACHED, CONN_UNDECIDED } from '../../../src/engine/layout/connection.js';
import { binary, binaryReplies } from '../../support/memcached-binary.js';
import { request } from '../../support/resp.js';
import { Stack } from '../../support/stack.js';
import type { TestClient } from '../../support/test-client.js';

const MEMCACHED = CONN_AUTHENTICATED | CONN_MEMCACHED | CONN_UNDECIDED;
const KEY = '-NOPERM No permissions to access a key\r\n';
const RULES = 'on nopass +@all ~foo:* %R~ro:* %W~wo:*';

async function say(stack: Stack, client: TestClient, bytes: Buffer | string): Promise<string> {
  client.send(Buffer.from(bytes));
  await stack.settle();
  return client.takeBytes().toString('latin1');
}

const line = (stack: Stack, client: TestClient, text: string) => say(stack, client, request(...text.split(' ')));

describe.each([1, 3])('a restricted user, with %i shards', (shards) => {
  let stack: Stack;
  let client: TestClient;
  /** Requests that the acceptor had to check. */
  let asked: ReturnType<typeof vi.spyOn>;
  beforeEach(async () => {
    stack = new Stack({ shards });
    client = stack.connectAs('alice', RULES);
    await stack.line('MSET foo:1 a ro:1 b wo:1 c bar d');
    asked = vi.spyOn(stack.access, 'refusal');
  });

  it.each([
    ['GET foo:1', '$1\r\na\r\n'],
    ['GET ro:1', '$1\r\nb\r\n'],
    ['MGET foo:1 ro:1 foo:x', '*3\r\n$1\r\na\r\n$1\r\nb\r\n$-1\r\n'],
    ['SET foo:2 x', '+OK\r\n'],
    ['MSET foo:1 x wo:1 y', '+OK\r\n'],
    ['DEL foo:1 wo:1', ':2\r\n'],
    ['EXISTS wo:1 ro:1', ':2\r\n'],
    ['PING', '+PONG\r\n'],
  ])('%s never leaves the engine', async (text, reply) => {
    expect(await line(stack, client, text)).toBe(reply);
    expect(asked).not.toHaveBeenCalled();
  });

  it.each([
    'GET bar',
    'GET wo:1',
    'SET ro:1 x',
    'MGET foo:1 bar',
    'MSET foo:1 x bar y',
    'DEL foo:1 ro:1',
    'INCR wo:1',
    'EXISTS bar',
    'COPY foo:1 ro:1',
  ])('%s is refused', async (text) => {
    const before = await stack.line('MGET foo:1 ro:1 wo:1 bar');
    expect(await line(stack, client, text)).toBe(KEY);
    expect(await stack.line('MGET foo:1 ro:1 wo:1 bar')).toBe(before);
  });

  it('has the acceptor decide requests that the engine cannot', async () => {
    // SET without GET only writes; a long key is stored in chunks.
    expect(await line(stack, client, 'SET wo:2 x')).toBe('+OK\r\n');
    const long = `foo:${'k'.repeat(20_000)}`;
    expect(await line(stack, client, `SET ${long} x`)).toBe('+OK\r\n');
    expect(await line(stack, client, `GET ${long}`)).toBe('$1\r\nx\r\n');
    expect(await line(stack, client, `GET bar${long}`)).toBe(KEY);
    expect(await line(stack, client, `SET bar ${'v'.repeat(200_000)}`)).toBe(KEY);
    expect(await line(stack, client, `SET foo:1 ${'v'.repeat(200_000)}`)).toBe('+OK\r\n');
  });

  it('gets replies in order when some are refusals', async () => {
    const words = ['GET foo:1', 'GET bar', 'GET ro:1', 'SET bar x', 'GET foo:1'];
    const reply = await say(stack, client, Buffer.concat(words.map((text) => request(...text.split(' ')))));
    expect(reply).toBe(`$1\r\na\r\n${KEY}$1\r\nb\r\n${KEY}$1\r\na\r\n`);
  });

  it('is subject to changed permissions immediately', async () => {
    const change = (rules: string) => {
      const { access } = stack;
      const user = access.users.put(atOnce(access.users.draft('alice', rules.split(' '))) as never);
      atOnce(access.changed(new Set([user])));
    };
    change('resetkeys ~bar');
    expect(await line(stack, client, 'GET bar')).toBe('$1\r\nd\r\n');
    expect(await line(stack, client, 'GET foo:1')).toBe(KEY);
    change('-get');
    expect(await line(stack, client, 'GET bar')).toBe(
      "-NOPERM User alice has no permissions to run the 'get' command\r\n",
    );
    change('+@all ~* &*');
    expect(await line(stack, client, 'GET foo:1')).toBe('$1\r\na\r\n');
    asked.mockClear();
    expect(await line(stack, client, 'GET bar')).toBe('$1\r\nd\r\n');
    expect(asked).not.toHaveBeenCalled();
  });

  it('is refused by selectors as by its own rules', async () => {
    const other = stack.connectAs('bob', 'on nopass (+get ~foo:*) (+set +del ~bar)');
    expect(await line(stack, other, 'GET foo:1')).toBe('$1\r\na\r\n');
    expect(await line(stack, other, 'SET bar x')).toBe('+OK\r\n');
    expect(asked).not.toHaveBeenCalled();
    expect(await line(stack, other, 'SET foo:1 x')).toBe(KEY);
    expect(await line(stack, other, 'GET bar')).toBe(KEY);
    expect(await line(stack, other, 'PING')).toMatch(/^-NOPERM/);
  });

  it('has the acceptor check every request if its permission block could not be allocated', async () => {
    stack.acceptor.records.setRights(client.connection, 0);
    expect(await line(stack, client, 'GET foo:1')).toBe('$1\r\na\r\n');
    expect(await line(stack, client, 'GET bar')).toBe(KEY);
    expect(asked).toHaveBeenCalledTimes(2);
  });

  describe('over memcached', () => {
    const NO_KEY = 'CLIENT_ERROR No permissions to access a key\r\n';
    let text: TestClient;
    beforeEach(() => {
      text = stack.connectAs('alice', RULES, MEMCACHED);
    });

    it.each([
      ['get foo:1\r\n', 'VALUE foo:1 0 1\r\na\r\nEND\r\n'],
      ['get foo:1 ro:1\r\n', 'VALUE foo:1 0 1\r\na\r\nVALUE ro:1 0 1\r\nb\r\nEND\r\n'],
      ['get foo:1 bar ro:1\r\nversion\r\n', `${NO_KEY}VERSION 1.6.18\r\n`],
      ['gets bar\r\n', NO_KEY],
      ['gat 0 ro:1\r\n', NO_KEY],
      ['set wo:1 0 0 1\r\nx\r\n', 'STORED\r\n'],
      ['set ro:1 0 0 1\r\nx\r\nget ro:1\r\n', `${NO_KEY}VALUE ro:1 0 1\r\nb\r\nEND\r\n`],
      ['set bar 0 0 1 noreply\r\nx\r\nversion\r\n', 'VERSION 1.6.18\r\n'],
      ['append bar 0 0 1\r\nx\r\n', NO_KEY],
      ['delete ro:1\r\n', NO_KEY],
      ['incr wo:1 1\r\n', NO_KEY],
      ['touch ro:1 10\r\n', NO_KEY],
      ['touch wo:1 10\r\n', 'TOUCHED\r\n'],
      ['mg foo:1 v\r\nmg bar v\r\nmn\r\n', `VA 1\r\na\r\n${NO_KEY}MN\r\n`],
      ['mg ro:1 t N9\r\n', NO_KEY],
      ['ms bar 1 q\r\nx\r\nmn\r\n', `${NO_KEY}MN\r\n`],
      ['md ro:1\r\n', NO_KEY],
      ['ma wo:1\r\n', NO_KEY],
      ['me bar\r\n', NO_KEY],
    ])('%j', async (sent, reply) => {
      expect(await say(stack, text, sent)).toBe(reply);
      expect(await stack.line('GET bar')).toBe('$1\r\nd\r\n');
    });

    it('needs command permissions for server-level requests', async () => {
      const few = stack.connectAs('carol', 'on nopass ~* +get', MEMCACHED);
      expect(await say(stack, few, 'flush_all\r\n')).toBe(
        "CLIENT_ERROR User carol has no permissions to run the 'flushdb' command\r\n",
      );
      expect(await say(stack, few, 'stats\r\n')).toBe(
        "CLIENT_ERROR User carol has no permissions to run the 'info' command\r\n",
      );
      expect(await say(stack, few, 'set a 0 0 1\r\nx\r\n')).toBe(
        "CLIENT_ERROR User carol has no permissions to run the 'set' command\r\n",
      );
      expect(await say(stack, few, 'get foo:1\r\nmn\r\n')).toBe('VALUE foo:1 0 1\r\na\r\nEND\r\nMN\r\n');
      expect(await stack.line('GET bar')).toBe('$1\r\nd\r\n');
    });

    it('is refused in the binary protocol', async () => {
      const client = stack.connectAs('alice', RULES, MEMCACHED);
      const set = binary(1, { key: 'bar', value: 'x', extras: Buffer.alloc(8) });
      const all = [binary(0, { key: 'foo:1' }), binary(0, { key: 'bar' }), set, binary(9, { key: 'bar' }), binary(10)];
      const replies = binaryReplies(Buffer.from(await say(stack, client, Buffer.concat(all)), 'latin1'));
      expect(replies.map((reply) => reply.slice(0, 9))).toEqual([
        '8100 0000',
        '8100 0020',
        '8101 0020',
        '8109 0020',
        '810a 0000',
      ]);
      const few = stack.connectAs('carol', 'on nopass ~* +get', MEMCACHED);
      const [flush, stat] = binaryReplies(
        Buffer.from(await say(stack, few, Buffer.concat([binary(8), binary(16)])), 'latin1'),
      );
      expect([flush?.slice(0, 9), stat?.slice(0, 9)]).toEqual(['8108 0020', '8110 0020']);
      expect(await stack.line('GET bar')).toBe('$1\r\nd\r\n');
    });
  });
});
