/** Runs workloads on several servers in alternating rounds, and records throughput and CPU time. */

import { runAlternately, type Total } from '../support/alternate.js';
import { FLOOR, OURS } from '../support/contestants.js';
import { type Batch, batchesOf, type Expected } from '../support/drive.js';
import { floorBatches } from '../support/floor.js';
import type { Unit } from '../support/format.js';
import { Random } from '../support/requests.js';
import { rotated } from '../support/rounds.js';
import { printProgress } from '../support/run.js';
import { type RunningServer, type ServerCommand, withServers } from '../support/servers.js';
import { type Context, selected } from './context.js';
import type { Fill } from './data.js';
import type { WorkloadName } from './options.js';

export const CONNECTIONS = 50;
export const PIPELINES = [16, 1] as const;
/** The share of a core above which the client may be the limit. */
const CLIENT_BOUND = 0.9;
/** Round trips per connection before the next server's turn. Without a pipeline the servers differ by only a few %. */
const SLICE_PIPELINED = 40;
const SLICE_SINGLE = 10;

export interface Workload {
  readonly name: WorkloadName;
  /** Runs once per server, even if workloads share it. */
  readonly fill?: Fill;
  /** The earlier workload that adds what this one removes. */
  readonly needs?: WorkloadName;
  /** Sent once per request, at the same time, over as many other connections. */
  readonly producer?: { readonly request: string[]; readonly reply: Expected };
  /** Every workload gets the same `random` sequence. `serial` never repeats if `isFresh`. */
  readonly request: (random: Random, serial: number) => string[];
  readonly reply: Expected;
  /** A typical reply, if the floor (floor.ts) is to run it too. */
  readonly canned?: string;
  /** Encode new requests for every round. */
  readonly isFresh?: boolean;
  /** The share of the requests that other servers get, if they are far slower; 0 skips them. */
  readonly peerShare?: number;
}

interface Comparison {
  readonly id: string;
  readonly title: string;
  /** Each round runs them in this order. */
  readonly workloads: readonly Workload[];
  /** Requests per run, with and without a pipeline. Omit one to skip those runs. */
  readonly pipelined?: number;
  readonly single?: number;
}

interface Run {
  readonly workload: Workload;
  readonly batches: readonly Batch[];
  readonly depth: number;
  readonly round: number;
}

/** Starts and fills the servers, and measures the selected workloads. */
export async function compare(context: Context, commands: readonly ServerCommand[], what: Comparison): Promise<void> {
  const workloads = selected(context, what.workloads);
  if (workloads.length === 0) return;
  await withServers(commands, async (servers) => {
    for (const fill of new Set(workloads.map((workload) => workload.fill))) {
      await Promise.all(servers.map((server) => server.name !== FLOOR && fill?.(server)));
    }
    await runRounds(context, servers, { ...what, workloads });
  });
}

async function runRounds(context: Context, servers: readonly RunningServer[], what: Comparison): Promise<void> {
  let serial = 0;
  for (const depth of PIPELINES) {
    const requests = depth === 1 ? what.single : what.pipelined;
    if (requests === undefined) continue;
    const encoded = new Map<Workload, Batch[]>();
    // Round -1 is a shorter warm-up.
    for (let round = -1; round < context.options.rounds; round++) {
      const count = Math.ceil(requests / (round < 0 ? 4 : 1));
      for (const workload of what.workloads) {
        const { request, reply, isFresh } = workload;
        const random = new Random(1);
        // Encoding ahead leaves the client only its system calls during the run.
        const batches = encoded.get(workload) ?? [
          ...batchesOf(count, depth, (i) => request(random, serial + i), reply),
        ];
        if (round >= 0 && !isFresh) encoded.set(workload, batches);
        await runOnEach(context, servers, what, { workload, batches, depth, round });
      }
      serial += count;
      printProgress('.');
    }
  }
}

async function runOnEach(
  context: Context,
  servers: readonly RunningServer[],
  what: Comparison,
  run: Run,
): Promise<void> {
  const { workload, batches, depth, round } = run;
  const { name, reply, producer } = workload;
  const shares = rotated(servers, round + 1).flatMap((server) => {
    const own = batchesFor(server, workload, batches);
    if (own.length === 0) return [];
    if (producer === undefined) return { server, loads: [{ batches: own, reply }] };
    const count = own.reduce((sum, { requests }) => sum + requests, 0);
    const produced = { batches: [...batchesOf(count, depth, () => producer.request)], reply: producer.reply };
    return { server, loads: [{ batches: own, reply }, produced] };
  });
  const totals = await runAlternately(shares, CONNECTIONS, depth === 1 ? SLICE_SINGLE : SLICE_PIPELINED).catch(
    (error: Error) => {
      throw new Error(`${name}, ${error.message}`);
    },
  );
  if (round >= 0) for (const total of totals) record(context, what, run, total);
}

function batchesFor({ name }: RunningServer, workload: Workload, batches: readonly Batch[]): readonly Batch[] {
  const { canned, peerShare = 1 } = workload;
  if (name === FLOOR) return floorBatches(batches, canned);
  return name === OURS ? batches : batches.slice(0, Math.ceil(batches.length * peerShare));
}

function record(
  { metrics, options }: Context,
  { id, title }: Comparison,
  { workload: { name }, depth, round }: Run,
  { server, requests, seconds, serverCpuSeconds, clientCpuSeconds }: Total,
): void {
  const prefix = `${id}/${name}-p${depth}`;
  const label = `${name}, pipeline ${depth}`;
  const add = (quantity: string, text: string, unit: Unit, value: number | undefined): void =>
    metrics.add({ id: `${prefix}/${quantity}`, group: `${title}: ${text}`, label, unit }, server, round, value);
  add('per-second', 'throughput', 'per second', requests / seconds);
  add('cpu', 'server CPU time per request', 'us', serverCpuSeconds && (serverCpuSeconds * 1e6) / requests);
  if (options.floor) add('generator', 'client CPU time per request', 'us', (clientCpuSeconds * 1e6) / requests);
  if (clientCpuSeconds / seconds > CLIENT_BOUND) metrics.markBounded(`${prefix}/per-second`, server);
}

/** Records our pipelined throughput in one workload as a share of that in another, round by round. */
export function recordShare(
  { metrics }: Context,
  { id, title }: Pick<Comparison, 'id' | 'title'>,
  name: WorkloadName,
  base: WorkloadName,
): void {
  const [own = [], others = []] = [name, base].map((one) => metrics.get(`${id}/${one}-p16/per-second`)?.samples[OURS]);
  const info = { id: `${id}/${name}-p16/share`, group: `${title}: throughput against ${base}`, label: name } as const;
  for (const [round, rate] of own.entries()) {
    const other = others[round];
    if (rate && other) metrics.add({ ...info, unit: 'times', better: 'more' }, OURS, round, rate / other);
  }
}
