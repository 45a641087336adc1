/** DEBUG RELOAD on a server without a log. Writes wait during the save; data commands get -LOADING during the load. */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { temporaryName } from '../../base/files/new-file.js';
import type { Snapshots } from '../snapshot/snapshots.js';
import type { DurabilityOptions } from './durability.js';
import { withoutChanges } from './without-changes.js';

interface ReloadParts extends Pick<DurabilityOptions, 'server' | 'fatal'> {
  readonly snapshots: Snapshots;
}

/** Replaces the data by that of the saved file, which is written first if `saves`. A failure changes nothing. */
export async function reloadData(parts: ReloadParts, saves: boolean): Promise<void> {
  const { server, snapshots } = parts;
  if (server.gate.isLoading || server.isStopping()) throw new Error('the server is starting or stopping');
  await withoutChanges(
    server,
    () => true,
    async () => {
      await snapshots.saves.stop();
      if (!saves) return loadSaved(parts);
      const { path } = await snapshots.saves.save();
      await snapshots.exclusively(() => refill(parts, () => restore(parts, path)));
    },
  );
}

/** The file may be damaged or too large, so the current data is kept in a temporary file until it has loaded. */
async function loadSaved(parts: ReloadParts): Promise<void> {
  const { server, snapshots } = parts;
  if (server.config.current.dbfilename === '' || !existsSync(snapshots.path)) throw new Error('there is no saved file');
  const backup = temporaryName(snapshots.path);
  const backedUp = snapshots.takeTemporary(backup, new AbortController().signal);
  try {
    // Queued at once, so that no save replaces the file in between.
    await snapshots.exclusively(async () => {
      await backedUp;
      await refill(parts, () =>
        snapshots.loadLast().catch(async (error: Error) => {
          await restore(parts, backup);
          throw error;
        }),
      );
    });
  } finally {
    if (!snapshots.isDataLost) await rm(backup, { force: true });
  }
}

/** Empties the shards and calls `load`. Must run exclusively, so that no save sees part of the data. */
async function refill({ server, snapshots }: ReloadParts, load: () => Promise<void>): Promise<void> {
  server.gate.set({ isLoading: true });
  server.dispatcher.turn();
  await snapshots.empty();
  try {
    await load();
  } finally {
    server.gate.set({ isLoading: snapshots.isDataLost });
  }
}

/** Loads a file that was just written. If that fails, the server ends and the file has the data. */
async function restore({ snapshots, fatal }: ReloadParts, path: string): Promise<void> {
  try {
    await snapshots.load({ path, unknownTypes: 'refuse', now: 0 });
  } catch (error) {
    snapshots.isDataLost = true;
    fatal((error as Error).message);
    throw error;
  }
}
