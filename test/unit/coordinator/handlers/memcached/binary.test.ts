import { describe, expect, it } from 'vitest';
import { CONN_AUTHENTICATED, CONN_MEMCACHED, CONN_UNDECIDED } from '../../../../../src/engine/layout/connection.js';
import { BINARY_CONVERSATIONS, binary, binaryReplies } from '../../../../support/memcached-binary.js';
import { Stack } from '../../../../support/stack.js';
import { cuttings, feed } from '../../../engine/feed.js';

const ANONYMOUS = CONN_MEMCACHED | CONN_UNDECIDED;
const LOGGED_IN = ANONYMOUS | CONN_AUTHENTICATED;
const SHORT = Object.entries(BINARY_CONVERSATIONS).filter(([, requests]) => Buffer.concat(requests).length < 10_000);

function repliesTo(output: string): string[] {
  return binaryReplies(Buffer.from(output, 'latin1'));
}

describe.each([1, 3])('the binary protocol with %i shards', (shards) => {
  it.each(SHORT)('%s, however the input is split', async (_, requests) => {
    const stack = new Stack({ shards });
    const before = stack.engine.exports.usedBytes();
    const bytes = Buffer.concat(requests);
    const { output, ended } = await feed(stack, [bytes], LOGGED_IN);
    for (const chunks of cuttings(bytes)) {
      await stack.ask('FLUSHALL');
      const again = await feed(stack, chunks, LOGGED_IN);
      expect(repliesTo(again.output)).toEqual(repliesTo(output));
      expect(again.ended).toBe(ended);
    }
    expect(stack.engine.exports.usedBytes()).toBe(before);
  });
});

describe('before authentication', () => {
  const stack = new Stack({ requirepass: 'secret' });
  const auth = (value: string, key = 'PLAIN') => binary(0x21, { key, value });
  const cases: Readonly<
    Record<string, readonly [requests: readonly Buffer[], statuses: readonly string[], ended: boolean]>
  > = {
    'refuses data commands': [[binary(0x0b), binary(0, { key: 'a' }), binary(0x0a)], ['0000', '0020'], true],
    'accepts the right password': [[auth('\0default\0secret'), binary(0x0a)], ['0000', '0000'], false],
    'accepts the user as authzid': [[auth('default\0default\0secret'), binary(0x0a)], ['0000', '0000'], false],
    'rejects another authzid': [[auth('other\0default\0secret')], ['0020'], false],
    'rejects a wrong password': [[auth('\0default\0wrong'), binary(0x0a)], ['0020', '0020'], true],
    'rejects another mechanism': [[auth('\0default\0secret', 'CRAM-MD5')], ['0020'], false],
    'lists the mechanisms': [[binary(0x20)], ['0000'], false],
  };
  it.each(Object.entries(cases))('%s, however the input is split', async (_, [requests, statuses, ended]) => {
    for (const chunks of cuttings(Buffer.concat(requests))) {
      const outcome = await feed(stack, chunks, ANONYMOUS);
      expect(repliesTo(outcome.output).map((reply) => reply.split(' ')[1])).toEqual(statuses);
      expect(outcome.ended).toBe(ended);
    }
  });
});
