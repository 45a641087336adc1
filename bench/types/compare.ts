/** Runs workloads on several servers in alternating rounds, and records throughput and CPU time. */
import type { Outcome } from '../server/generator/messages.js';
import type { Unit } from '../support/format.js';
import { Random } from '../support/requests.js';
import { rotated } from '../support/rounds.js';
import { printProgress } from '../support/run.js';
import type { RunningServer } from '../support/servers.js';
import { type Context, OURS } from './context.js';
import { type Batch, batchesOf, drive, type Expected } from './drive.js';

export const CONNECTIONS = 50;
export const PIPELINES = [16, 1] as const;
/** The share of a core above which the client may be the limit. */
const CLIENT_BOUND = 0.9;

export interface Workload {
  readonly name: string;
  /** Every workload gets the same `random` sequence. `serial` never repeats if `isFresh`. */
  readonly request: (random: Random, serial: number) => string[];
  readonly reply: Expected;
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
  /** Requests per run, with and without a pipeline. */
  readonly pipelined: number;
  readonly single: number;
}

interface Run {
  readonly workload: Workload;
  readonly batches: readonly Batch[];
  readonly depth: number;
  readonly round: number;
}

export async function compare(context: Context, servers: readonly RunningServer[], what: Comparison): Promise<void> {
  let serial = 0;
  for (const depth of PIPELINES) {
    const encoded = new Map<Workload, Batch[]>();
    // Round -1 is a shorter warm-up.
    for (let round = -1; round < context.options.rounds; round++) {
      const count = Math.ceil((depth === 1 ? what.single : what.pipelined) / (round < 0 ? 4 : 1));
      for (const workload of what.workloads) {
        const { request, isFresh } = workload;
        const random = new Random(1);
        // Encoding ahead leaves the client only its system calls during the run.
        const batches = encoded.get(workload) ?? [...batchesOf(count, depth, (i) => request(random, serial + i))];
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
  const { name, reply, peerShare = 1 } = run.workload;
  for (const server of rotated(servers, run.round + 1)) {
    const batches =
      server.name === OURS ? run.batches : run.batches.slice(0, Math.ceil(run.batches.length * peerShare));
    if (batches.length === 0) continue;
    const outcome = await drive(server, batches, reply, CONNECTIONS).catch((error: Error) => {
      throw new Error(`${name}, ${server.name}: ${error.message}`);
    });
    if (run.round >= 0) record(context, what, run, server.name, outcome);
  }
}

function record(
  { metrics }: Context,
  { id, title }: Comparison,
  { workload: { name }, depth, round }: Run,
  server: string,
  { requests, seconds, serverCpuSeconds, own }: Outcome,
): void {
  const prefix = `${id}/${name}-p${depth}`;
  const label = `${name}, pipeline ${depth}`;
  const add = (quantity: string, text: string, unit: Unit, value: number | undefined): void =>
    metrics.add({ id: `${prefix}/${quantity}`, group: `${title}: ${text}`, label, unit }, server, round, value);
  add('per-second', 'throughput', 'per second', requests / seconds);
  add('cpu', 'server CPU time per request', 'us', serverCpuSeconds && (serverCpuSeconds * 1e6) / requests);
  if (own.cpuSeconds / seconds > CLIENT_BOUND) metrics.markBounded(`${prefix}/per-second`, server);
}
