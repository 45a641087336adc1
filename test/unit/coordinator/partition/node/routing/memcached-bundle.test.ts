/** The owner answers each key of a forwarded `get` by itself, but the client expects at most one error. */
import { expect, it } from 'vitest';
import type { Connection } from '../../../../../../src/acceptor/connection/connection.js';
import { MemcachedBundle } from '../../../../../../src/coordinator/partition/routing/memcached-bundle.js';
import { MARK_CONTINUES } from '../../../../../../src/coordinator/partition/routing/memcached-requests.js';
import { BUNDLE_COUNT, BUNDLE_ENTRIES, BUNDLE_ENTRY } from '../../../../../../src/engine/layout/routes.js';

const misses = { replaces: () => false, replyTo: () => undefined };

it.each([
  [MARK_CONTINUES, 'SERVER_ERROR CLUSTERDOWN no leader', 'CLUSTERDOWN no leader'],
  [MARK_CONTINUES, 'END', undefined],
  [MARK_CONTINUES, 'VALUE k 0 1\r\nS\r\nEND', undefined],
  [0, 'SERVER_ERROR CLUSTERDOWN no leader', undefined],
])('fails only for an error before the last key (%#)', (mark, text, failure) => {
  const head = Buffer.alloc(BUNDLE_ENTRIES + BUNDLE_ENTRY);
  head.writeUInt32LE(1, BUNDLE_COUNT);
  head.writeUInt32LE(mark, BUNDLE_ENTRIES);
  const bundle = new MemcachedBundle({ deliver: () => {}, misses }, {} as Connection, 0, 0, head.toString('latin1'));
  const reply = Buffer.from(`${text}\r\nMN\r\n`);
  bundle.answer(reply, 0, reply.length);
  bundle.flush();
  expect(bundle.failure).toBe(failure);
});
