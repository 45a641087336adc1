/** The latency of a new process's first EVAL. */
import { setTimeout as sleep } from 'node:timers/promises';
import { withClient } from '../support/resp-client.js';
import { rotated } from '../support/rounds.js';
import { withServer } from '../support/servers.js';
import type { Context } from './options.js';

/** A server is ready before its threads have started, and they would compete for the cores. */
const SETTLE_MS = 500;
const METRIC = { id: 'first/ms', group: 'A new process', label: 'the first EVAL', unit: 'ms' } as const;

export async function measureFirst({ options, metrics, contestants }: Context): Promise<void> {
  for (let round = 0; round < options.rounds; round++) {
    for (const command of rotated(contestants, round)) {
      await withServer(command, ({ port, name }) =>
        withClient(port, async (client) => {
          await sleep(options.smoke ? 0 : SETTLE_MS);
          await client.integer('INCR', 'n');
          const began = performance.now();
          await client.integer('EVAL', "return redis.call('INCR', KEYS[1])", 1, 'n');
          metrics.add(METRIC, name, round, performance.now() - began);
        }),
      );
    }
  }
}
