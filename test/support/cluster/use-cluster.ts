/** A cluster shared by a describe block. It is healed after each test, and a failure prints the nodes' output. */
import { afterAll, afterEach, beforeAll, onTestFailed } from 'vitest';
import { RawClient } from '../raw-client.js';
import type { Options } from '../server-process.js';
import { Cluster } from './cluster.js';
import type { ClusterNode } from './node.js';

/** Timeout for starting and healing, allowing for a busy machine. */
const TIMEOUT_MS = 120_000;

export interface UsedCluster {
  /** To be called in each test. */
  cluster(): Cluster;
  open(node: ClusterNode): Promise<RawClient>;
}

/** To be called at the top of a block. */
export function useCluster(size = 3, options: Options = {}): UsedCluster {
  let cluster: Cluster | undefined;
  const clients: RawClient[] = [];
  const running = () => cluster as Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start(size, options);
  }, TIMEOUT_MS);
  afterEach(async () => {
    for (const client of clients.splice(0)) client.close();
    await running().heal();
    await running().settle();
  }, TIMEOUT_MS);
  afterAll(() => cluster?.end(), TIMEOUT_MS);
  return {
    cluster() {
      onTestFailed(() => console.error(running().outputs()));
      return running();
    },
    async open(node) {
      const client = await RawClient.open(node.ports.client);
      clients.push(client);
      return client;
    },
  };
}
