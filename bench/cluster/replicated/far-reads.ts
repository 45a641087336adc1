/** GETs at the leader and at a follower, with delay between the nodes, while other keys are written. */
import { sleep } from '../../../test/support/wait.js';
import { FAR_READS } from '../../figures/rows.js';
import type { Metrics } from '../../support/metrics.js';
import { type Reply, type RespClient, withClient } from '../../support/resp-client.js';
import { rotated } from '../../support/rounds.js';
import { MAIN } from '../../support/servers.js';
import { prepare, runFor } from '../../support/throughput.js';
import { GET, SINGLE, VALUE } from '../../support/workloads.js';
import type { Options } from '../options.js';
import { serverOf } from '../run.js';
import { startNodes } from './contestants.js';

const ROLES = ['leader', 'follower'] as const;
const { id, roundTripMs, connections, writesPerSecond } = FAR_READS;
const READS = { ...GET, ...SINGLE, name: id, connections };
const METRIC = { id, group: `GET with round trips of ${roundTripMs} ms`, label: 'GET', unit: 'per second' } as const;
const WRITTEN_KEYS = 1000;
const WRITE_PAUSE_MS = 5;

export async function measureFarReads(options: Options, metrics: Metrics): Promise<void> {
  const cluster = await startNodes(MAIN, true);
  try {
    const leader = await serverOf('leader', cluster, 'leader');
    await prepare(leader, []);
    cluster.distance(roundTripMs);
    for (let round = 0; round < options.rounds; round++) {
      for (const role of rotated(ROLES, round)) {
        const server = await serverOf(role, cluster, role);
        const read = async (): Promise<void> => {
          await runFor(server, READS, options.warmup);
          metrics.add(METRIC, role, round, await runFor(server, READS, options.seconds / ROLES.length));
        };
        await withClient(leader.port, (client) => writeDuring(client, read()));
      }
    }
    if (!options.smoke && (await cluster.leader()).ports.client !== leader.port)
      throw new Error('the leader has changed');
  } finally {
    await cluster.end();
  }
}

/** An open loop: slow replies do not lower the rate. */
async function writeDuring(client: RespClient, reads: Promise<void>): Promise<void> {
  const began = performance.now();
  const replies: Promise<Reply>[] = [];
  const ended = reads.then(() => true);
  do {
    while (replies.length < ((performance.now() - began) * writesPerSecond) / 1000)
      replies.push(client.send('SET', `other:${replies.length % WRITTEN_KEYS}`, VALUE).catch((error: Error) => error));
  } while ((await Promise.race([ended, sleep(WRITE_PAUSE_MS)])) !== true);
  const wrong = (await Promise.all(replies)).find((reply) => reply !== 'OK');
  if (wrong !== undefined) throw new Error(`a write was answered with ${wrong}`);
}
