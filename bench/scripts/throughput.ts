/** Runs workloads in a closed loop, and compares every reply. */
import { matchesFilter } from '../support/options.js';
import { encodeRequest, Random } from '../support/requests.js';
import { withClient } from '../support/resp-client.js';
import { addMeasurement, rotated } from '../support/rounds.js';
import { printProgress } from '../support/run.js';
import { type RunningServer, withServers } from '../support/servers.js';
import { runAlternately } from '../types/alternate.js';
import { FLOOR } from '../types/context.js';
import { type Batch, batchesOf, drive } from '../types/drive.js';
import type { Context, Sizes } from './options.js';
import { KEYS, VALUE, type Workload } from './workloads.js';

/** Round trips per connection before the next server's turn. A lone client's slice must outlast the server's waking. */
const SLICE_ROUND_TRIPS = 25;
const LONE_SLICE_ROUND_TRIPS = 1000;

export async function measureThroughput(context: Context, all: readonly Workload[]): Promise<void> {
  const workloads = all.filter(({ name }) => matchesFilter(context.options.rows, name));
  if (workloads.length !== 0)
    await withServers(context.contestants, (servers) => runWorkloads(context, servers, workloads));
}

/** The keys that the servers are filled with, and that the workloads draw from. */
export interface Data {
  readonly keys: number;
  readonly value: string;
}

export async function runWorkloads(
  { options, metrics }: Pick<Sizes, 'metrics'> & { readonly options: Omit<Sizes['options'], 'jobs'> },
  servers: readonly RunningServer[],
  workloads: readonly Workload[],
  data: Data = { keys: KEYS, value: VALUE },
): Promise<void> {
  const cases = workloads.map((workload) => ({ ...workload, batches: encode(workload, options.requests, data) }));
  const storing = servers.filter(({ name }) => name !== FLOOR);
  for (const server of storing) await prepare(server, workloads, data);
  // Round -1 is a warm-up.
  for (let round = -1; round < options.rounds; round++) {
    for (const { name, batches, reply, connections, hasFloor } of cases) {
      const shares = rotated(hasFloor ? servers : storing, round + 1).map((server) => ({
        server,
        loads: [{ batches, reply }],
      }));
      const roundTrips = connections === 1 ? LONE_SLICE_ROUND_TRIPS : SLICE_ROUND_TRIPS;
      const totals = await runAlternately(shares, connections, roundTrips);
      for (const { server, requests, seconds, serverCpuSeconds } of round < 0 ? [] : totals) {
        const cpuUs = serverCpuSeconds && (serverCpuSeconds * 1e6) / requests;
        addMeasurement(metrics, name, server, round, { perSecond: requests / seconds, cpuUs });
      }
    }
    printProgress('.');
  }
}

function encode({ commands, depth, share }: Workload, requests: number, { keys }: Data): Batch[] {
  const random = new Random(1);
  const request = (): string =>
    commands(() => `key:${random.below(keys)}`)
      .map(encodeRequest)
      .join('');
  return Array.from({ length: Math.ceil((requests * share) / depth) }, () => ({
    bytes: Buffer.from(Array.from({ length: depth }, request).join('')),
    requests: depth,
    replies: undefined,
  }));
}

async function prepare(server: RunningServer, workloads: readonly Workload[], { keys, value }: Data): Promise<void> {
  const fill = batchesOf(keys, 100, (i) => ['SET', `key:${i}`, value]);
  await drive(server, fill, '+OK\r\n', 1);
  await withClient(server.port, async (client) => {
    for (const { script } of workloads) if (script !== undefined) await client.send('SCRIPT', 'LOAD', script);
  });
}
