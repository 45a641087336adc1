/**
 * Entries of feature level 7 have the code of scripts, and their limits. These were recorded from a server of that level,
 * and must have the results that they had there.
 */
import { expect, it } from 'vitest';
import { MIB } from '../../../src/engine/layout/memory.js';
import ENTRIES from '../../fixtures/level-7-entries.json' with { type: 'json' };
import { shrink, start, times } from '../../support/admission.js';

/** With two shards, it puts `k4` into the first and `k0` into the second. */
const hashSeed = '0123456789abcdef0123456789abcdef';

async function apply({ log, send }: Awaited<ReturnType<typeof start>>, entries: readonly string[]): Promise<void> {
  for (const entry of entries) log.lane.proposals.sendEntry(new Uint8Array(Buffer.from(entry, 'base64')));
  log.lane.proposals.publish();
  // A write follows them through the log.
  await send(['DEL none']);
}

// A transaction of 8 scripts and a pipeline of 12, each of which increments `n` and stores 1 MiB, had room for 5 each.
it('rolls back the scripts beyond the room of their entry, also at replay', async () => {
  const node = await start({});
  await apply(node, ENTRIES.room);
  expect(await node.send(['GET n', 'DBSIZE'])).toEqual(['10', 11]);
  await node.s.server.stop({ saves: false });
  const again = await start({ dir: node.s.server.parts.config.current.dir, shards: 3 });
  expect(await again.send(['GET n', 'DBSIZE'])).toEqual(['10', 11]);
});

// The script increments k0 and edits all 4000 strings. In `endless` it then loops. The transaction in `journal` has an
// INCR, that script, one that ends, and an INCR.
it('applies a script whose journal outgrows its shard whole or not at all', async () => {
  const node = await start({ hashSeed });
  expect(node.s.keys).toEqual(['k4', 'k0']);
  await node.send(times(4000, 'SETRANGE {k4}% 16000 x'));
  const exports = shrink(node.s, 96 * MIB);
  const state = ['GET k0', 'GETRANGE {k4}0 0 0', 'GETRANGE {k4}3999 0 0'];
  await apply(node, ENTRIES.endless);
  expect(await node.send(state)).toEqual([null, '\0', '\0']);
  await apply(node, ENTRIES.journal);
  expect([await node.send(state), exports.logFailures(), exports.dropsJournal()]).toEqual([['3', 'y', 'y'], 0, 0]);
});

// Of 15 scripts that each push 1000 bytes, the third exceeded its steps, and the last five found no room.
it("keeps to the limits of each script and of the entry, whatever this node's own are", async () => {
  const node = await start({});
  await apply(node, ENTRIES.limits);
  expect(await node.send(['LLEN list', 'GET runs'])).toEqual([9, '9']);
});
