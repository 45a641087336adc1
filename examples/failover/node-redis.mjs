// A node-redis cluster client that recovers when a machine goes silent. docs/reference/clusters.md explains it.
import { setTimeout as sleep } from 'node:timers/promises';

/** Use `holder.client` for each command: it is replaced when a master has not answered for `limitMs`. */
export async function connectCluster(createCluster, options, limitMs = 2000) {
  // A new client must not wait for a silent one of the root nodes.
  const socket = { connectTimeout: limitMs, socketTimeout: limitMs, ...options.defaults?.socket };
  const defaults = { pingInterval: limitMs / 4, ...options.defaults, socket };
  const connect = () =>
    createCluster({ ...options, defaults, minimizeConnections: true })
      .on('error', () => {})
      .connect();
  const holder = { client: await connect() };

  const answers = (client) => {
    const pings = client.masters.map(async (master) => (await client.nodeClient(master)).ping());
    return Promise.race([Promise.all(pings), sleep(limitMs, false, { ref: false })]).catch(() => false);
  };

  (async () => {
    for (; holder.client.isOpen; await sleep(limitMs / 4, undefined, { ref: false })) {
      const old = holder.client;
      const next = (await answers(old)) ? undefined : await connect().catch(() => undefined);
      if (next === undefined) continue;
      if (old.isOpen) holder.client = next;
      (old.isOpen ? old : next).destroy();
    }
  })();
  return holder;
}
