/** DEBUG RELOAD on a server without a log. Writes wait during the save; data commands get -LOADING during the load. */
import type { Snapshots } from '../../snapshot/snapshots.js';
import type { DurabilityOptions } from './durability.js';
import { withoutChanges } from './without-changes.js';

interface ReloadParts extends Pick<DurabilityOptions, 'server' | 'fatal'> {
  readonly snapshots: Snapshots;
}

/** A failed save changes nothing. If the load fails, the server ends and the file has the data. */
export async function reloadData({ server, snapshots, fatal }: ReloadParts): Promise<void> {
  const { gate, dispatcher } = server;
  if (gate.isLoading || server.isStopping()) throw new Error('the server is starting or stopping');
  await withoutChanges(
    server,
    () => true,
    async () => {
      await snapshots.saves.stop();
      const { path } = await snapshots.saves.save();
      // Exclusive, so that no other save sees part of the data.
      await snapshots.exclusively(async () => {
        gate.set({ isLoading: true });
        dispatcher.turn();
        await snapshots.empty();
        try {
          await snapshots.load({ path, unknownTypes: 'refuse', now: 0 });
        } catch (error) {
          snapshots.isDataLost = true;
          fatal((error as Error).message);
          throw error;
        }
        gate.set({ isLoading: false });
      });
    },
  );
}
