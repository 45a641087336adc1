import { expect, test } from 'vitest';
import { replyEnds } from '../../../../../../src/coordinator/partition/routing/reply-ends.js';
import {
  PROTOCOL_MEMCACHED,
  PROTOCOL_MEMCACHED_BINARY,
  PROTOCOL_RESP3,
} from '../../../../../../src/engine/layout/batch.js';
import { binary } from '../../../../../support/memcached-binary.js';

const NOOP = binary(0x0a).toString('latin1');

const REPLIES: Readonly<Record<number, readonly string[]>> = {
  [PROTOCOL_RESP3]: [
    ...['+OK\r\n', '-ERR 12 - 3\r\n', ':-5\r\n', '$-1\r\n', '*-1\r\n', '*0\r\n', '_\r\n', ',1.5e-3\r\n', '$0\r\n\r\n'],
    ...['$12\r\n*2\r\n$3\r\n\r\n\r\n\r\n', '=7\r\ntxt:abc\r\n', '!3\r\nERR\r\n', '|1\r\n+a\r\n+b\r\n:1\r\n'],
    '*3\r\n%1\r\n+k\r\n~2\r\n#t\r\n*0\r\n$-1\r\n$1\r\nx\r\n',
  ],
  [PROTOCOL_MEMCACHED]: [
    'MN\r\n',
    'VALUE k 1 4 9\r\nMN\r\n\r\nEND\r\nMN\r\n',
    'VA 4 t1\r\nMN\r\n\r\nMN\r\n',
    'HD\r\nMN\r\n',
  ],
  [PROTOCOL_MEMCACHED_BINARY]: [
    NOOP,
    binary(0, { value: NOOP }).toString('latin1') + NOOP,
    binary(1).toString('latin1') + NOOP,
  ],
};

test.each(Object.entries(REPLIES))(
  'finds the ends of replies in protocol %s, in chunks of any size',
  (protocol, replies) => {
    const bytes = Buffer.from(replies.join(''), 'latin1');
    const expected = replies.map((_, i) => replies.slice(0, i + 1).join('').length);
    for (let size = 1; size <= bytes.length; size++) {
      const scanner = replyEnds(Number(protocol));
      const ends: number[] = [];
      for (let start = 0; start < bytes.length; start += size) {
        const chunk = bytes.subarray(start, start + size);
        for (let at = scanner.next(chunk, 0); at >= 0; at = at < chunk.length ? scanner.next(chunk, at) : -1)
          ends.push(start + at);
      }
      expect(ends, `chunks of ${size}`).toEqual(expected);
    }
  },
);
