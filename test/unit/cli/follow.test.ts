/** The pure parts of `import --follow`. */
import { expect, it } from 'vitest';
import { asClientRequests } from '../../../src/cli/transfer/follow/client-request.js';
import { Lag } from '../../../src/cli/transfer/follow/lag.js';
import { CommandStream, type Request } from '../../../src/cli/transfer/follow/stream.js';
import { Suspects } from '../../../src/cli/transfer/follow/suspects.js';
import { commands } from '../../support/mock-primary.js';

const FAR = 4_000_000_000_000;

it.each([
  [`SET a 1 PXAT ${FAR}; HSETEX h PXAT ${FAR} FIELDS 1 f v; RESTORE r 0 x; INCR n`, ''],
  ['SET a 1 PXAT 5; SET b 1; MSET c 1; DEL d; SELECT 1; SET e 1 KEEPTTL', 'e'],
  ['INCR early; PEXPIREAT a 5; SUNIONSTORE to b; XGROUP CREATE s g 0', 'a to b s'],
  ['HPEXPIREAT h 5 FIELDS 1 f', 'h'],
  ['SETEX relative 9 v', 'relative'],
  ['RESTORE r 5 x ABSTTL', 'r'],
])('finds the keys that an early expiry may have changed in %s', (lines, keys) => {
  const suspects = new Suspects();
  for (const request of new CommandStream(0).feed(commands(...lines.split('; ')))) suspects.noteCommand(request);
  expect(suspects.keys?.join(' ')).toBe(keys);
});

it.each([
  ['XADD s MAXLEN = 1 LIMIT 100 1-0 LIMIT 1', 'XADD s MAXLEN = 1 1-0 LIMIT 1'],
  [
    'xadd LIMIT NOMKSTREAM IDMP LIMIT LIMIT limit 5 ACKED MINID 3-0 4-0 f v',
    'xadd LIMIT NOMKSTREAM ACKED MINID 3-0 4-0 f v; XIDMPRECORD LIMIT LIMIT LIMIT 4-0',
  ],
  ['RESTORE-ASKING k 0 payload', 'RESTORE k 0 payload'],
  ['XADD s IDMPAUTO p 1-0 f v', 'XADD s 1-0 f v'],
  ['XTRIM s MINID = 2-0 LIMIT 0 DELREF', 'XTRIM s MINID = 2-0 DELREF'],
])("makes a client's request of %s", (line, expected) => {
  const requests = new CommandStream(0).feed(commands(line)).flatMap(asClientRequests);
  expect(requests.map(({ words }) => words.join(' ')).join('; ')).toBe(expected);
});

it('resumes a stream that breaks at any byte, with whole transactions', () => {
  const bytes = commands('A 0123456789', 'PING', 'multi', 'B', 'C 1 2 3 4 5 6 7 8 9', 'exec', 'D');
  const names = (requests: Request[]): string =>
    requests.map(({ name }) => ({ MULTI: '(', EXEC: ')' })[name] ?? name).join('');
  for (let cut = 0; cut <= bytes.length; cut++) {
    const stream = new CommandStream(0);
    const first = names(stream.feed(bytes.subarray(0, cut)));
    expect(first).not.toMatch(/\(\w*$/);
    // Otherwise a transaction that lacks only its EXEC at Ctrl-C would count as copied.
    expect(stream.writes).toBe(first.replace(/[()]/g, '').length);
    expect(first + names(new CommandStream(stream.offset).feed(bytes.subarray(stream.offset)))).toBe('A(BC)D');
    expect(first + names(stream.feed(bytes.subarray(cut)))).toBe('A(BC)D');
    expect(stream.offset).toBe(bytes.length);
  }
});

it('calls a source quiet only when it has been copied whole', () => {
  const lag = new Lag(0);
  const judged = (now: number, source: number): string => {
    lag.noteSource(now, source);
    return lag.judge(now).join(': ');
  };
  expect(judged(5000, 100)).toBe('catching up: 100B behind');
  lag.noteApplied(5100, 100, true);
  expect(judged(5200, 100)).toMatch(/^in sync: 0B/);
  expect(judged(6200, 100)).toMatch(/^quiet/);
  expect(judged(6400, 130)).toMatch(/^in sync: 30B/);
  expect(judged(9200, 150)).toBe('catching up: 50B behind, 3 s');
});
