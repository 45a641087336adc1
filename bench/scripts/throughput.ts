/** Runs workloads in a closed loop, and compares every reply. */
import { Metrics } from '../support/metrics.js';
import { encodeRequest, Random } from '../support/requests.js';
import { withClient } from '../support/resp-client.js';
import { type Measurement, measureLoads } from '../support/rounds.js';
import { type RunningServer, withServers } from '../support/servers.js';
import { type Batch, batchesOf, drive } from '../types/drive.js';
import type { Context } from './options.js';
import { KEYS, VALUE, type Workload } from './workloads.js';

type Case = Workload & { readonly batches: readonly Batch[] };

export function measureThroughput(context: Context, workloads: readonly Workload[]): Promise<void> {
  const { options, metrics, contestants } = context;
  const cases = workloads.map((workload) => ({ ...workload, batches: encode(workload, options.requests) }));
  return withServers(contestants, async (servers) => {
    for (const server of servers) await prepare(server, workloads);
    // A warm-up, whose figures are dropped.
    await measureLoads(new Metrics(), { rounds: 1, cases, servers, measure });
    await measureLoads(metrics, { rounds: options.rounds, cases, servers, measure });
  });
}

function encode({ commands, depth, share }: Workload, requests: number): Batch[] {
  const random = new Random(1);
  const request = (): string =>
    commands(() => `key:${random.below(KEYS)}`)
      .map(encodeRequest)
      .join('');
  return Array.from({ length: Math.ceil((requests * share) / depth) }, () => ({
    bytes: Buffer.from(Array.from({ length: depth }, request).join('')),
    requests: depth,
    replies: undefined,
  }));
}

async function prepare(server: RunningServer, workloads: readonly Workload[]): Promise<void> {
  const fill = batchesOf(KEYS, 100, (i) => ['SET', `key:${i}`, VALUE]);
  await drive(server, fill, '+OK\r\n', 1);
  await withClient(server.port, async (client) => {
    for (const { script } of workloads) if (script !== undefined) await client.send('SCRIPT', 'LOAD', script);
  });
}

async function measure(server: RunningServer, { batches, reply, connections }: Case): Promise<Measurement> {
  const { requests, seconds, serverCpuSeconds } = await drive(server, batches, reply, connections);
  return { perSecond: requests / seconds, cpuUs: serverCpuSeconds && (serverCpuSeconds * 1e6) / requests };
}
