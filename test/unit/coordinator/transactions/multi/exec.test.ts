import { setImmediate as nextTurn } from 'node:timers/promises';
import { beforeEach, describe, expect, it } from 'vitest';
import { commandId } from '../../../../../src/config/commands/table.js';
import { request } from '../../../../support/resp.js';
import { Stack } from '../../../../support/stack.js';
import { heard, send, speaker } from '../../../../support/transactions.js';

const ABORTED = '-EXECABORT Transaction discarded because of';

describe.each([
  [1, 'direct'],
  [4, 'ring'],
] as const)('%i shards, %s', (shards, dispatch) => {
  const stack = new Stack({ shards, dispatch, enableDebugCommand: 'yes' });
  const client = stack.connect();
  const [say, other] = [speaker(stack, client), speaker(stack)];
  const exec = async (lines: string) => (await say(`MULTI; ${lines}; EXEC`)).replace(/^\+OK( \+QUEUED)* /, '');
  const turns = async (count: number): Promise<void> => {
    for (let i = 0; i < count; i++) await nextTurn(stack.step());
  };
  beforeEach(async () => void (await say('RESET; FLUSHALL; CONFIG RESETSTAT')));

  it.each([
    ['EXEC; DISCARD', '-ERR EXEC without MULTI -ERR DISCARD without MULTI'],
    ['MULTI; MULTI; WATCH a; EXEC', '+OK -ERR MULTI calls can not be nested -ERR WATCH inside MULTI is not allowed *0'],
    ['MULTI; INCR a; RESET; INCR a', '+OK +QUEUED +RESET :1'],
    ['MULTI; INCR a; EXEC x; INCR a', `+OK +QUEUED ${ABORTED}: wrong number of arguments for 'exec' command :1`],
    ['CLIENT REPLY OFF; MULTI; INCR a; EXEC; CLIENT REPLY ON; INCR a', '+OK :2'],
    ['CLIENT REPLY SKIP; MULTI; INCR a; EXEC', '+QUEUED *1 :1'],
  ])('%s', async (lines, replies) => expect(await say(lines)).toBe(replies));

  it.each([
    ['SET a x; INCR a; GET a', '*3 +OK -ERR value is not an integer or out of range $1 x'],
    ['INCR a; SELECT 1; INCR a; SELECT 99; INCR a', '*5 :1 +OK :1 -ERR DB index is out of range :2'],
    ['BLPOP a b 0; BLMOVE a b LEFT LEFT 0; XREAD BLOCK 0 STREAMS a $', '*3 *-1 $-1 *-1'],
    ['INCR a; WAIT 1 0; OBJECT ENCODING a', '*3 :1 :0 $3 int'],
    ['DEBUG POPULATE 9; DBSIZE; FLUSHALL', '*3 +OK :9 +OK'],
    ['SUBSCRIBE c; PUBLISH c m; INCR a', '*3 *3 $9 subscribe $1 c :1 :1 :1 *3 $7 message $1 c $1 m'],
  ])('runs %s', async (lines, reply) => expect(await exec(lines)).toBe(reply));

  it.each(['NO', 'GET', 'CONFIG NO', 'CONFIG GET', 'SAVE'])('runs nothing after %s', async (bad) => {
    expect(await exec(`INCR a; ${bad}; INCR a`)).toMatch(RegExp(`^-ERR .* \\+QUEUED ${ABORTED} previous errors.$`));
    expect(await say('EXISTS a')).toBe(':0');
  });

  it('keeps a pipeline in order, wherever it is cut', async () => {
    const lines = 'DEL a,MULTI,INCR a,EXEC,MULTI,INCR a,EXEC,INCR a,MULTI,INCR a,EXEC'.split(',');
    const bytes = Buffer.concat(lines.map((line) => request(...line.split(' '))));
    for (let cut = 0; cut < bytes.length; cut++) {
      client.send(bytes.subarray(0, cut));
      client.send(bytes.subarray(cut));
      await stack.settle();
      expect(heard(client).slice(3)).toBe('+OK +QUEUED *1 :1 +OK +QUEUED *1 :2 :3 +OK +QUEUED *1 :4');
    }
  });

  it('checks permissions when it queues, and again when it runs', async () => {
    const user = speaker(stack, stack.connectAs('u', 'on nopass +@all ~a ~b'));
    expect(await user('MULTI; INCR c; PUBLISH c m; EXEC')).toMatch(/^\+OK -NOPERM .* -NOPERM .* previous errors.$/);
    await user('MULTI; INCR a; INCR b');
    await other('ACL SETUSER u resetkeys ~b');
    expect(await user('EXEC')).toMatch(/^\*2 -NOPERM ACLs rules changed .* keys :1$/);
    expect(await other('ACL LOG')).not.toContain('toplevel');
    expect(await exec('INCR a; AUTH u x; INCR a')).toMatch(/^\*3 :1 \+OK -NOPERM/);
  });

  it.each([
    ['isFull', 'OOM'],
    ['isUnsaved', 'MISCONF'],
    ['isLoading', 'LOADING'],
  ])('is refused while the server %s', async (state, code) => {
    await say('MULTI; XGROUP CREATE s g 0 MKSTREAM');
    stack.gate.set({ [state]: true });
    const replies = await say('EXEC; MULTI; SET a 1; EXEC');
    stack.gate.set({ [state]: false });
    expect(replies).toMatch(RegExp(`^${ABORTED}: ${code} .* \\+OK -${code} .* previous errors.$`));
  });

  it('waits for the end of a pause only if it writes', async () => {
    await other('CLIENT PAUSE 100000 WRITE');
    expect(await exec('GET a')).toBe('*1 $-1');
    send(client, 'MULTI; INCR a; EXEC');
    await turns(10);
    expect(heard(client)).toBe('+OK +QUEUED');
    await other('CLIENT UNPAUSE');
    expect(heard(client)).toBe('*1 :1');
  });

  it('does not begin while one of its keys is held', async () => {
    const call = (name: string, ...words: string[]) => {
      const args = words.map((word) => Buffer.from(word));
      void stack.internal.call(stack.internal.shardOf(Buffer.from('b')), commandId(name), args, { force: true });
    };
    const reader = stack.connect();
    call('_hold', '7', '0', 'b');
    send(client, 'MULTI; INCR a; INCR b; EXEC');
    await turns(10);
    send(reader, 'EXISTS a');
    await turns(10);
    call('_release', '7');
    await stack.settle();
    expect([heard(reader), heard(client)]).toEqual([':0', '+OK +QUEUED +QUEUED *2 :1 :1']);
  });

  it('serves waiters and sends invalidations afterwards', async () => {
    const waiter = stack.connect();
    await speaker(stack, waiter)('BLPOP q 0');
    expect(await exec('RPUSH q 1; DEL q; RPUSH q 2; LLEN q')).toBe('*4 :1 :1 :1 :1');
    expect(heard(waiter)).toBe('*2 $1 q $1 2');
    await exec('HELLO 3; CLIENT TRACKING ON; GET a');
    expect(await exec('INCR a; GET b')).toBe('*2 :1 _ >2 $10 invalidate *1 $1 a');
  });

  it('applies CLIENT CACHING to a whole transaction', async () => {
    await say('HELLO 3; CLIENT TRACKING ON OPTIN; CLIENT CACHING YES; MULTI; GET a; GET b; EXEC; GET c');
    await say('MULTI; CLIENT CACHING YES; GET d; EXEC; GET e');
    for (const key of 'abcde') await other(`INCR ${key}`);
    await turns(3);
    expect(heard(client).match(/\b[a-e]\b/g)).toEqual(['a', 'b', 'd']);
  });

  it('shows in CLIENT LIST, the statistics, MONITOR and the slow log', async () => {
    await say('MULTI; INCR a; INCR b');
    expect(await other('CLIENT LIST')).toMatch(/flags=x .* multi=2 .* multi-mem=[1-9]/);
    const calls = (await say('EXEC; INFO commandstats')).match(/(multi|incr|exec):calls=\d+/g);
    expect(calls?.sort()).toEqual(['exec:calls=1', 'incr:calls=2', 'multi:calls=1']);
    const monitor = stack.connect();
    await speaker(stack, monitor)('CONFIG SET slowlog-log-slower-than 0; SLOWLOG RESET; MONITOR');
    await exec('DECR a; TIME');
    const slow = await say('CONFIG SET slowlog-log-slower-than -1; SLOWLOG GET');
    expect(slow.match(/multi|decr|time|exec/gi)).toEqual(['TIME', 'DECR', 'MULTI']);
    expect(heard(monitor).match(/multi|decr|time|exec/gi)).toEqual(['MULTI', 'DECR', 'TIME', 'EXEC']);
    stack.disconnect(monitor);
  });
});

it('disconnects a client whose queue exceeds the limit, and frees the queue', async () => {
  const stack = new Stack({ clientQueryBufferLimit: '1mb' });
  const before = stack.engine.exports.usedBytes();
  const client = stack.connect();
  send(client, 'MULTI');
  for (let i = 0; i < 40; i++) client.send(request('SET', 'a', 'v'.repeat(i % 2 === 0 ? 10 : 100_000)));
  await stack.settle();
  expect(heard(client)).toMatch(/QUEUED -ERR Protocol error/);
  stack.disconnect(client);
  expect(stack.engine.exports.usedBytes()).toBe(before);
});
