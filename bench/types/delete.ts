/** The longest step on any thread from the DEL of a large set until its memory is free. */
import { setTimeout as sleep } from 'node:timers/promises';
import { infoNumber, OURS, ourCommand } from '../support/contestants.js';
import { countText } from '../support/format.js';
import { PROBE, probeOf } from '../support/read-probe.js';
import { withClient } from '../support/resp-client.js';
import { printProgress } from '../support/run.js';
import { withServer } from '../support/servers.js';
import type { Context } from './context.js';
import { store } from './data.js';

const WATCH_MS = 1000;
const GIVE_UP_MS = 60_000;

export async function measureDelete({ options, metrics }: Context): Promise<void> {
  if (!options.workloads.includes('DEL')) return;
  if (process.platform !== 'linux') return printProgress("a thread's CPU time needs Linux: skipping it");
  const size = options.elements * 10;
  const group = `DEL of a set of ${countText(size, 'member')}: CPU time of the longest step`;
  await withServer(ourCommand(options.shards, ['--import', PROBE]), (server) =>
    withClient(server.port, async (client) => {
      const longestSteps = probeOf(server);
      const watchDelete = async (key: string, expected: number): Promise<{ acceptor: number; shard: number }> => {
        await longestSteps();
        if ((await client.integer('DEL', key)) !== expected) throw new Error(`DEL ${key} did not return ${expected}`);
        const most = { acceptor: 0, shard: 0 };
        for (const until = performance.now() + GIVE_UP_MS; performance.now() < until;) {
          await sleep(options.smoke ? 20 : WATCH_MS);
          const [acceptor = 0, shard = 0] = await longestSteps();
          const pending = await infoNumber(server, 'memory', 'lazyfree_pending_objects');
          // INFO is a long step of the acceptor, which does not count.
          const [, shardMeanwhile = 0] = await longestSteps();
          most.acceptor = Math.max(most.acceptor, acceptor);
          most.shard = Math.max(most.shard, shard, shardMeanwhile);
          if (pending === 0) return most;
        }
        throw new Error('the set was not freed');
      };
      for (let round = 0; round < Math.min(options.rounds, 3); round++) {
        await store(server, { prefix: 'set:', keys: 1, size, nameBytes: 16 });
        const control = await watchDelete('missing', 0);
        const { acceptor, shard } = await watchDelete('set:0', 1);
        const add = (id: string, label: string, us: number): void =>
          metrics.add({ id: `delete/${id}`, group, label, unit: 'us' }, OURS, round, us);
        add('acceptor', 'acceptor', acceptor);
        add('shard', 'shards', shard);
        add('any', 'any thread', Math.max(acceptor, shard));
        add('control', 'control: any thread, DEL of a missing key', Math.max(control.acceptor, control.shard));
      }
    }),
  );
}
