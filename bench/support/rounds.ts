/** Interleaves measurements, so that background noise affects all servers equally. */
import type { Metrics } from './metrics.js';
import { printProgress } from './run.js';
import type { Sample } from './statistics.js';

/** Rotates `items` so that each round starts with a different one. */
export function rotated<T>(items: readonly T[], round: number): T[] {
  const first = round % items.length;
  return [...items.slice(first), ...items.slice(0, first)];
}

/** The result of one workload on one server. */
export interface Measurement {
  readonly perSecond: number;
  /** Server CPU microseconds per request. */
  readonly cpuUs: Sample;
}

export function addMeasurement(
  metrics: Metrics,
  label: string,
  server: string,
  round: number,
  { perSecond, cpuUs }: Measurement,
): void {
  const add = (quantity: string, group: string, unit: 'per second' | 'us', value: Sample) =>
    metrics.add({ id: `${label}/${quantity}`, group, label, unit }, server, round, value);
  add('per-second', 'Throughput', 'per second', perSecond);
  add('cpu', 'Server CPU time per request', 'us', cpuUs);
}

interface Loads<Case, Server> {
  readonly rounds: number;
  readonly cases: readonly Case[];
  readonly servers: readonly Server[];
  readonly measure: (server: Server, one: Case) => Promise<Measurement>;
}

/** Runs every case on every server in each round, and records throughput and CPU time per request. */
export async function measureLoads<Case extends { readonly name: string }, Server extends { readonly name: string }>(
  metrics: Metrics,
  { rounds, cases, servers, measure }: Loads<Case, Server>,
): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    printProgress(`round ${round + 1} of ${rounds} `);
    for (const one of cases) {
      for (const server of rotated(servers, round)) {
        await metrics.attempt(`${one.name}, ${server.name}`, async () => {
          addMeasurement(metrics, one.name, server.name, round, await measure(server, one));
        });
      }
      printProgress('.');
    }
    printProgress('\n');
  }
}
