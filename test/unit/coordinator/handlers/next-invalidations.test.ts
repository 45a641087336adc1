import { expect, it } from 'vitest';
import { nextInvalidations } from '../../../../src/coordinator/handlers/partition/everywhere/next-invalidations.js';
import { request } from '../../../support/raw-client.js';

const FIRST = request('Cache.Invalidate', 'a', 'b\r\n');
const tagsIn = (...input: Buffer[]) => nextInvalidations(Buffer.concat(input), 'cache.invalidate').map(String);

it('takes only requests that have arrived whole', () => {
  for (let end = 0; end < FIRST.length; end++) expect(tagsIn(FIRST, FIRST.subarray(0, end))).toEqual(['a,b\r\n']);
  expect(tagsIn(FIRST, request('CACHE.INVALIDATE', 'c'))).toEqual(['a,b\r\n', 'c']);
});

it.each([
  ['another command', request('CACHE.STALE', 'c')],
  ['no tag', request('CACHE.INVALIDATE')],
  ['a tag that is too long', request('CACHE.INVALIDATE', 'c', 'x'.repeat(1001))],
  ['an inline request', Buffer.from('CACHE.INVALIDATE c\r\n')],
])('stops at %s', (_, other) => {
  expect(tagsIn(FIRST, other, FIRST)).toHaveLength(1);
});
