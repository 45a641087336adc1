/** Errors, options and events of the stream commands. model.test.ts covers their results. */
import { expect, it } from 'vitest';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { names, stringsOf } from '../../../support/values.js';
import { play } from '../script.js';

const TOP = '18446744073709551615';
const BAD_ID = '-ERR Invalid stream ID specified as stream command argument';

it('checks IDs', () =>
  play(
    new Stack(),
    `XADD s 0-* f v => "0-1"
     XADD s 01-+2 f v => "1-2"
     XADD s 1- f v => ${BAD_ID}
     XADD s 2--1 f v => ${BAD_ID}
     XADD s 2-2-* f v => ${BAD_ID}
     XADD s 18446744073709551616 f v => ${BAD_ID}
     XADD s 1-${TOP} f v
     XADD s 1-* f v => -ERR The ID specified in XADD is equal or smaller than the target stream top item
     XADD s ${TOP}-${TOP} f v
     XADD s * f v => -ERR The stream has exhausted the last possible ID, unable to add more items
     XRANGE s (${TOP}-${TOP} + => -ERR invalid start ID for the interval
     XRANGE s - (0-0 => -ERR invalid end ID for the interval
     XRANGE s (- + => ${BAD_ID}
     XRANGE s (1-2 1 => [["1-${TOP}" ["f" "v"]]]`,
  ));

it('checks options', () =>
  play(
    new Stack({ shards: 4 }),
    `XGROUP CREATE s g $ MKSTREAM => OK
     XADD s MAXLEN 5 NOMKSTREAM => -ERR wrong number of arguments for 'xadd' command
     XADD s * f v f => -ERR wrong number of arguments for 'xadd' command
     XTRIM s MAXLEN -1 => -ERR The MAXLEN argument must be >= 0.
     XTRIM s MAXLEN 1 LIMIT 1 => -ERR syntax error, LIMIT cannot be used without the special ~ option
     XTRIM s MAXLEN 1 ACKED DELREF => -ERR syntax error
     XDELEX s IDS 0 1 => -ERR Number of IDs must be a positive integer
     XDELEX s ids 1 1 acked => [2]
     XNACK s g FAIL IDS 2 1 => -ERR number of IDs doesn't match numids
     XNACK s g FAIL FORCE FORCE FORCE => -ERR syntax error, expected IDS keyword
     XCLAIM s g c 0 1 "a\\r\\n%" => -ERR Unrecognized XCLAIM option 'a  %'
     XAUTOCLAIM s g c 0 - COUNT 0 => -ERR COUNT must be > 0
     XPENDING s g IDLE 1 - + => -ERR syntax error
     XGROUP SETID s g 0 ENTRIESREAD -2 => -ERR value for ENTRIESREAD must be positive or -1
     XINFO STREAM s FULL COUNT => -ERR unknown subcommand or wrong number of arguments for 'STREAM'. Try XINFO HELP.
     XREAD NOACK STREAMS s 0 => -ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead.
     XREAD "STREAMS\\u0000" s 0 => -ERR syntax error
     XREADGROUP COUNT 1 NOACK STREAMS s > => -ERR Missing GROUP option for XREADGROUP
     XREADGROUP GROUP g c CLAIM -1 STREAMS s > => -ERR min-idle-time must be a positive integer
     XINFO CONSUMERS s g => []`,
  ));

it('trims approximately by nodes, and exactly if a node of such entries would be too large', async () => {
  const stack = new Stack();
  await stack.askAll(...names('', 250).map((value) => ['XADD', 'light', '*', 'f', value]));
  await stack.askAll(...names('v'.repeat(1000), 20).map((value) => ['XADD', 'heavy', '*', 'f', value]));
  await play(
    stack,
    `XTRIM light MAXLEN ~ 151 => 0
     XTRIM light MAXLEN 245 => 5
     XTRIM light MAXLEN ~ 60 => 95
     CONFIG SET stream-node-max-entries 10
     XTRIM light MAXLEN ~ 60 LIMIT 39 => 30
     XTRIM heavy MAXLEN ~ 9 => 11
     XTRIM heavy MAXLEN ~ 0 LIMIT 3 => 3`,
  );
});

it.each([
  [23, 99],
  [24, 20],
])('with values of %i bytes, XADD with MAXLEN ~ 20 leaves %i of 199 entries', async (bytes, kept) => {
  const stack = new Stack();
  const add = ['XADD', 's', 'MAXLEN', '~', 20, '*', 'f', 'v'.repeat(bytes)];
  await stack.askAll(...Array.from({ length: 199 }, () => add));
  expect(await stack.ask('XLEN', 's')).toBe(`:${kept}\r\n`);
});

it("keeps no more of BullMQ's events than Redis, which has 20 left", async () => {
  const stack = new Stack();
  const add = (event: string) => ['XADD', 'events', '*', 'event', ...event.split(' ')];
  const trim = ['XTRIM', 'events', 'MAXLEN', '~', '20'];
  const jobs = Array.from({ length: 80 }, (_, i) => i + 1);
  await stack.askAll(
    ...jobs.flatMap((id) => [add(`added jobId ${id} name test`), add(`waiting jobId ${id}`), trim]),
    ...jobs.flatMap((id) => [
      add(`active jobId ${id} prev waiting`),
      add(`delayed jobId ${id} delay 1798690793339`),
      trim,
    ]),
  );
  expect(await stack.ask('XLEN', 'events')).toBe(':20\r\n');
});

it('emits events', async () => {
  const stack = new Stack({ dispatch: 'ring' });
  const listener = stack.connect();
  listener.send(request('PSUBSCRIBE', '*'));
  await stack.line('CONFIG SET notify-keyspace-events Egt');
  listener.takeReplies();
  for (const [line, events] of [
    ['XADD a NOMKSTREAM 1 f v', ''],
    ['XADD a MAXLEN 1 1 f v', 'xadd'],
    ['XADD a MAXLEN 1 2 f v', 'xadd,xtrim'],
    ['XGROUP CREATE a g 0', 'xgroup-create'],
    ['XGROUP CREATE b g 0 MKSTREAM', 'xgroup-create'],
    ['XREADGROUP GROUP g c STREAMS a b > >', 'xgroup-createconsumer,xgroup-createconsumer'],
    ['XCLAIM a g c 0 2', ''],
    ['XDELEX a ACKED IDS 1 2', ''],
    ['XACKDEL a g IDS 1 2', 'xdel'],
    ['XSETID a 9', 'xsetid'],
    ['XGROUP SETID a g $', 'xgroup-setid'],
    ['XGROUP DELCONSUMER a g c', 'xgroup-delconsumer'],
    ['XGROUP DESTROY a g', 'xgroup-destroy'],
  ] as const) {
    await stack.line(line);
    const heard = listener.takeReplies().map((message) => stringsOf(message)[2]?.split(':')[1]);
    expect(heard.join(), line).toBe(events);
  }
});
