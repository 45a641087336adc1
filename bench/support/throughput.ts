/** Runs workloads in a closed loop, and compares every reply. */

import { REDIS_PEERS } from '../../test/support/installed.js';
import { runAlternately } from './alternate.js';
import { FLOOR } from './contestants.js';
import { type Batch, batchesOf, drive, openClient } from './drive.js';
import type { Metrics } from './metrics.js';
import { encodeRequest, Random } from './requests.js';
import { withClient } from './resp-client.js';
import { addMeasurement, rotated } from './rounds.js';
import { printProgress } from './run.js';
import type { RunningServer } from './servers.js';
import { KEYS, VALUE, type Workload } from './workloads.js';

/** Round trips per connection before the next server's turn. A lone client's slice must outlast the server's waking. */
const SLICE_ROUND_TRIPS = 25;
const LONE_SLICE_ROUND_TRIPS = 1000;

/** The keys that the servers are filled with, and that the workloads draw from. */
export interface Data {
  /** More than one if a round has too few requests for V8 to optimize their code. */
  readonly warmingRounds?: number;
  readonly keys: number;
  readonly value: string;
}

export const SMALL_DATA: Data = { keys: KEYS, value: VALUE };

interface Run {
  readonly options: { readonly rounds: number; readonly requests: number };
  readonly metrics: Metrics;
}

export async function runWorkloads(
  run: Run,
  servers: readonly RunningServer[],
  workloads: readonly Workload[],
  data = SMALL_DATA,
): Promise<void> {
  for (const server of servers) if (server.name !== FLOOR) await prepare(server, workloads, data);
  await runPrepared(run, servers, workloads, data);
}

export async function runPrepared(
  { options, metrics }: Run,
  servers: readonly RunningServer[],
  workloads: readonly Workload[],
  data: Data,
): Promise<void> {
  const loadsOf = (workload: Workload, seed?: number) => {
    const loadOf = (one: Workload) => ({ reply: one.reply, batches: encode(one, options.requests, data, seed) });
    const load = loadOf(workload);
    return { load, peersLoad: workload.forPeers ? loadOf({ ...workload, ...workload.forPeers }) : load };
  };
  const cases = workloads.map((workload) => ({ workload, loads: workload.isFresh ? undefined : loadsOf(workload) }));
  let seed = 1;
  const storing = servers.filter(({ name }) => name !== FLOOR);
  const { warmingRounds = 1 } = data;
  for (let round = -warmingRounds; round < options.rounds; round++) {
    for (const { workload, loads } of cases) {
      const { name, connections, hasFloor } = workload;
      const { load, peersLoad } = loads ?? loadsOf(workload, ++seed);
      await supplyAll(storing, workload, load.batches.length);
      const shares = rotated(hasFloor ? servers : storing, round + warmingRounds).map((server) => ({
        server,
        loads: [REDIS_PEERS.some((peer) => peer.name === server.name) ? peersLoad : load],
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

async function supplyAll(
  servers: readonly RunningServer[],
  { supply, depth }: Workload,
  batches: number,
): Promise<void> {
  if (supply === undefined) return;
  const additions = [...batchesOf(batches * depth, 100, supply)];
  await Promise.all(servers.map((server) => drive(server, additions, ':1\r\n', 1)));
}

/** Runs a workload on a prepared server for some time, and returns its requests per second. */
export async function runFor({ port }: RunningServer, workload: Workload, seconds: number): Promise<number> {
  const batches = encode(workload, KEYS, SMALL_DATA);
  const client = await openClient(port, workload.reply, workload.connections);
  const began = performance.now();
  function* repeated(): Iterable<Batch> {
    for (let i = 0; i === 0 || performance.now() - began < 1000 * seconds; i++)
      yield batches[i % batches.length] as Batch;
  }
  const requests = await client.run(repeated()).finally(client.close);
  return (1000 * requests) / (performance.now() - began);
}

function encode({ commands, depth, share }: Workload, requests: number, { keys }: Data, seed = 1): Batch[] {
  const random = new Random(seed);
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

export async function prepare(
  server: RunningServer,
  workloads: readonly Workload[],
  { keys, value } = SMALL_DATA,
): Promise<void> {
  const fill = batchesOf(keys, 100, (i) => ['SET', `key:${i}`, value]);
  await drive(server, fill, '+OK\r\n', 1);
  await withClient(server.port, async (client) => {
    for (const { script } of workloads) if (script !== undefined) await client.send('SCRIPT', 'LOAD', script);
  });
}
