import { describe, expect, it } from 'vitest';
import { CONN_AUTHENTICATED, CONN_MEMCACHED } from '../../../../../src/engine/layout/connection.js';
import { playTransactions } from '../../../../fuzz/transactions.js';
import { request } from '../../../../support/resp.js';
import { Stack } from '../../../../support/stack.js';
import { heard, send, speaker } from '../../../../support/transactions.js';

const TRY = 'MULTI; PING; EXEC';
const OUTCOMES = { runs: '+OK +QUEUED *1 +PONG', fails: '+OK +QUEUED *-1' };
const FIELDS = `HSET k a 1 b 1 ${Array.from({ length: 600 }, (_, i) => `f${i} 1`).join(' ')}`;

describe.each([
  [1, 'direct'],
  [4, 'ring'],
] as const)('%i shards, %s', (shards, dispatch) => {
  const stack = new Stack({ shards, dispatch, enableDebugCommand: 'yes' });
  const [say, other] = [speaker(stack), speaker(stack)];

  // 100 ms pass before WATCH, and again after it.
  it.each([
    ['SET k 1', 'SET k 1', 'fails'],
    ['SET k 1', 'SETNX k 2; LPUSH k x; PERSIST k; GET k', 'runs'],
    ['PING', 'SET k 1; DEL k', 'fails'],
    ['PING', 'DEL k; FLUSHALL; SWAPDB 0 1', 'runs'],
    ['SET k 1', 'SELECT 1; SET k 2; FLUSHDB; SWAPDB 1 2', 'runs'],
    ['SET k 1', 'FLUSHDB', 'fails'],
    ['SET k 1', 'SWAPDB 0 1; SWAPDB 0 1', 'fails'],
    ['SELECT 1; SET k 1', 'SWAPDB 0 1; SWAPDB 0 1', 'fails'],
    ['PING', 'SELECT 1; SET k 1; SWAPDB 0 1; FLUSHALL', 'fails'],
    ['MSET k 1 a 2', 'RENAME a k', 'fails'],
    ['SET k 1', 'MULTI; INCR k; EXEC', 'fails'],
    ['SET k 1 PX 150', 'PING', 'fails'],
    ['SET k 1 PX 250', 'PING', 'runs'],
    ['SET k 1 PX 50', 'DEL k', 'runs'],
    ['HSET k a 1 b 1; HPEXPIRE k 150 FIELDS 1 a', 'PING', 'fails'],
    ['HSET k a 1 b 1; HPEXPIRE k 50 FIELDS 1 a', 'HGETALL k', 'runs'],
    ['FIELDS; HPEXPIRE k 50 FIELDS 1 a; HPEXPIRE k 150 FIELDS 1 b', 'PING', 'fails'],
    ['FIELDS; HPEXPIRE k 50 FIELDS 1 a; HPEXPIRE k 250 FIELDS 1 b', 'HLEN k', 'runs'],
    ['XADD k 1 f v', 'XGROUP CREATE k g 0; XREADGROUP GROUP g c STREAMS k >', 'runs'],
  ] as const)('%s, WATCH k, %s: EXEC %s', async (before, between, outcome) => {
    await other(`DEBUG SET-ACTIVE-EXPIRE 0; SELECT 0; FLUSHALL; ${before.replace(/^FIELDS/, FIELDS)}`);
    stack.clock.advance(100);
    await say('WATCH k k');
    stack.clock.advance(100);
    await other(between);
    await other('SELECT 0');
    expect(await say(TRY)).toBe(OUTCOMES[outcome]);
    expect(stack.parts.watches.size).toBe(0);
  });

  it('sees the writes of memcached clients', async () => {
    const memcached = speaker(stack, stack.connect(CONN_AUTHENTICATED | CONN_MEMCACHED));
    for (const write of [
      'set k 0 0 1; 2',
      'append k 0 0 1; 2',
      'incr k 1',
      'touch k 9',
      'gat 9 k',
      'ma k',
      'ms k 1; 2',
    ]) {
      await say('SET k 1; WATCH k');
      await memcached(write);
      expect(await say(TRY), write).toBe(OUTCOMES.fails);
    }
  });

  it.each(['UNWATCH', 'MULTI; DISCARD', 'MULTI; EXEC', 'MULTI; NO; EXEC', 'RESET'])('ends with %s', async (end) => {
    await say(`WATCH k; ${end}; SET k 1`);
    expect(await say(TRY)).toBe(OUTCOMES.runs);
  });

  it('lets one of several transactions in a turn win', async () => {
    const clients = [stack.connect(), stack.connect(), stack.connect()];
    await say('SET k 0');
    for (const client of clients) await speaker(stack, client)('WATCH k; MULTI; INCR k');
    for (const client of clients) send(client, 'EXEC');
    await stack.settle();
    expect(clients.map(heard)).toEqual(['*1 :1', '*-1', '*-1']);
  });

  it.each(['RENAME a k', 'BLMOVE a k LEFT LEFT 0'])('sees %s in the same turn', async (write) => {
    const writer = stack.connect();
    await say('FLUSHALL; RPUSH a new; RPUSH k old; WATCH k; MULTI; LINDEX k 0');
    send(writer, write);
    expect(['*-1', '*1 $3 old']).toContain(await say('EXEC'));
  });

  it('watches very many keys, and forgets them with their client', async () => {
    const client = stack.connect();
    client.send(request('WATCH', ...Array.from({ length: 2000 }, (_, i) => `k${i}`)));
    await stack.settle();
    expect(await other('SET k1999 1; CLIENT LIST')).toContain('flags=d');
    stack.disconnect(client);
    await expect.poll(() => stack.parts.watches.size).toBe(0);
  });

  it('matches the model', () => playTransactions({ seed: shards, shards, dispatch, rounds: 25 }), 120_000);
});

it('fails the transaction of a client that watches too much', async () => {
  const stack = new Stack({ clientQueryBufferLimit: '1mb' });
  const keys = Array.from({ length: 3000 }, (_, i) => i).join(' ');
  expect(await speaker(stack)(`WATCH ${keys}; ${TRY}`)).toBe(`-ERR too many watched keys ${OUTCOMES.fails}`);
});
