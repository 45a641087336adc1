/** The connection of `withRingshard` to a cluster. */
import { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { connect, type Ioredis } from '../../dist/library/adapters/next/connection.js';
import { Cluster } from '../support/cluster/cluster.js';

const PATIENCE = { timeout: 60_000 };

it.each(['kill', 'stop'] as const)(
  'turns to another node after a %s of its own',
  { timeout: 180_000 },
  async (fault) => {
    const cluster = await Cluster.start(3, {}, false);
    onTestFinished(() => cluster.end());
    const leader = await cluster.leader();
    let client!: Redis;
    class Observed extends Redis {
      constructor(url: string, options: object) {
        super(url, options);
        client = this;
      }
    }
    connect(Observed as unknown as Ioredis, `redis://127.0.0.1:${leader.ports.client}`, 0);
    onTestFinished(() => client.disconnect());
    // It is set once the other nodes are known.
    await expect.poll(() => client.options.socketTimeout, PATIENCE).toBeDefined();
    await leader[fault]();
    await expect.poll(() => client.set('key', 'value').catch(String), PATIENCE).toBe('OK');
    await leader.kill();
  },
);
