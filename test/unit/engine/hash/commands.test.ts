import { expect, it } from 'vitest';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { play } from '../script.js';

const WRONG_TYPE = '-WRONGTYPE Operation against a key holding the wrong kind of value';

it('sets, reads and increments fields', () =>
  play(
    new Stack(),
    `
    HMSET h a 1 b text => OK
    HMSET h a 1 b => -ERR wrong number of arguments for 'hmset' command
    HSETNX h a 2 => 0
    HSTRLEN h b => 4
    HEXISTS h c => 0
    HINCRBY h a 9223372036854775807 => -ERR increment or decrement would overflow
    HINCRBY h c -9223372036854775808 => -9223372036854775808
    HINCRBY h c -1 => -ERR increment or decrement would overflow
    HEXPIRE h 10 FIELDS 1 a => [1]
    HINCRBYFLOAT h a 0.5 => "1.5"
    HTTL h FIELDS 3 a b x => [10 -1 -2]
    HINCRBYFLOAT h b 1 => -ERR hash value is not a float
    HINCRBYFLOAT none a inf => -ERR value is NaN or Infinity
    EXISTS none => 0
    HELLO 3
    HGETDEL h FIELDS 2 c c => ["-9223372036854775808" null]
    HVALS h => ["1.5" "text"]
    HGETALL h => {"a" "1.5" "b" "text"}`,
  ));

it('expires a field at its millisecond, and rounds seconds up', () =>
  play(
    new Stack(),
    `
    HSETEX h PX 1001 FIELDS 1 a 1 => 1
    OBJECT ENCODING h => "listpackex"
    HEXPIRETIME h FIELDS 1 a => [1700000002]
    HPEXPIRETIME h FIELDS 1 a => [1700000001001]
    + 1000
    HTTL h FIELDS 1 a => [1]
    + 1
    RANDOMKEY => nil
    SCAN 0 => ["0" []]
    INCR h => 1`,
  ));

it('rejects bad arguments in the order of Redis 8.8', () =>
  play(
    new Stack(),
    `
    SET s 1
    HEXPIRE s x FIELDS 1 a => ${WRONG_TYPE}
    HSETEX s FIELDS 1 a 1 => ${WRONG_TYPE}
    HSETEX s PERSIST FIELDS 1 a 1 => -ERR unknown argument: PERSIST
    HEXPIRE h -1 FIELDS 0 a => -ERR invalid expire time, must be >= 0
    HPEXPIREAT h 70368744177663 NX FIELDS 1 a NX => [-2]
    HPEXPIREAT h 70368744177664 FIELDS 1 a => -ERR invalid expire time in 'hpexpireat' command
    HEXPIRE h 1 NX XX FIELDS 1 a => -ERR Multiple condition flags specified
    HEXPIRE h 1 NX XX FIELDS 2 a => -ERR wrong number of arguments
    HEXPIRE h 1 NX NX NX => -ERR missing FIELDS argument
    HEXPIRE h 1 NX FIELDS 1 => -ERR FIELDS requires at least numfields and one field argument
    HGETEX h FIELDS 1 a FIELDS => -ERR FIELDS keyword specified multiple times
    HGETEX h FIELDS 1 a EX => -ERR missing expire time
    HGETEX h EX 1 FIELDS => -ERR wrong number of arguments for 'hgetex' command
    HGETEX h EX 1 PERSIST => -ERR Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified
    HSETEX h FNX FXX FIELDS 1 a 1 => -ERR Only one of FXX or FNX arguments can be specified
    HSETEX h FIELDS 2147483647 a 1 => -ERR wrong number of arguments
    HSETEX h FIELDS 2147483648 a 1 => -ERR invalid number of fields
    HTTL h FIELD 1 a => -ERR Mandatory argument FIELDS is missing or not at the right position
    HPERSIST h FIELDS 0 a => -ERR Number of fields must be a positive integer
    HGETDEL h FIELDS 1 a b => -ERR The \`numfields\` parameter must match the number of arguments`,
  ));

it('emits key events in the order of Redis', async () => {
  const stack = new Stack({ dispatch: 'ring' });
  await stack.line('CONFIG SET notify-keyspace-events EAn');
  const listener = stack.connect();
  listener.send(request('PSUBSCRIBE', '*'));
  await stack.settle();
  for (const [script, events] of [
    ['HSETEX h PX 0 FIELDS 1 a 1', 'new hset hdel del'],
    ['HSETEX h PX 5 FIELDS 3 a 1 b 2 c 3', 'new hset hexpire'],
    ['HPERSIST h FIELDS 1 a\nHPERSIST h FIELDS 1 a', 'hpersist'],
    ['HGETEX h EX 1 FIELDS 1 b', 'hexpire'],
    ['+ 5\nHINCRBY h c 1', 'hexpired hincrby'],
    ['HGETDEL h FIELDS 1 c\nHEXPIRE h 0 FIELDS 1 a', 'hdel hdel'],
    ['+ 2000\nPING', 'hexpired del'],
  ] as const) {
    await play(stack, script);
    listener.send(request('PING'));
    await stack.settle();
    const received = String(listener.takeBytes()).match(/(?<=__:)\w+/g);
    expect(received?.join(' '), script).toBe(events);
  }
});
