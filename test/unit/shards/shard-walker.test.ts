import { expect, it } from 'vitest';
import { SNAPSHOT_TOO_LARGE } from '../../../src/engine/layout/snapshot.js';
import { SnapshotReader } from '../../support/snapshot-reader.js';
import { Stack } from '../../support/stack.js';

it('reports a snapshot that is aborted before the walker first runs', async () => {
  const stack = new Stack({ dispatch: 'ring' });
  const keys = Array.from({ length: 200 }, (_, i) => `key:${i}`);
  await stack.askAll(...keys.map((key) => ['SET', key, 'x'.repeat(10_000)]));
  const reader = new SnapshotReader(stack, 1024 ** 2);
  // The DELs follow `_begin-snapshot` in the ring and run in the same round.
  for (const reply of await stack.askAll(...keys.map((key) => ['DEL', key]))) expect(reply).toBe(':1\r\n');
  await reader.readAll();
  expect(reader.ended).toEqual([SNAPSHOT_TOO_LARGE]);
  await reader.end();
});
