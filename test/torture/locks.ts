/** Checks that a lock with a half-second expiry is released soon, however the nodes' clocks have jumped. */
import type { Cluster } from '../support/cluster/cluster.js';
import { ask } from '../support/cluster/retry.js';
import { waitFor } from '../support/wait.js';

const LOCK_MS = 500;

/** Throws if a lock outlives its time by far. */
export async function checkLocks({ nodes }: Pick<Cluster, 'nodes'>, prefix: string): Promise<void> {
  await Promise.all(
    nodes.map(async (node) => {
      const key = `${prefix}lock:${node.id}`;
      await ask(node, 'SET', key, 'mine', 'PX', LOCK_MS);
      await waitFor(async () => (await ask(node, 'EXISTS', key)) === 0).catch(async () => {
        throw new Error(`the lock ${key} of ${LOCK_MS} ms lives for another ${await ask(node, 'PTTL', key)} ms`);
      });
    }),
  );
}
