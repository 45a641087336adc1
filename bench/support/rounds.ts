/** Interleaves measurements, so that background noise affects all servers equally. */
import type { Metrics } from './metrics.js';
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
  /** The load generator was the bottleneck. */
  readonly isBounded?: boolean;
}

/** Each `section` has its own tables. */
export function addMeasurement(
  metrics: Metrics,
  label: string,
  server: string,
  round: number,
  { perSecond, cpuUs, isBounded }: Measurement,
  section?: string,
): void {
  const [id, suffix] = section === undefined ? [label, ''] : [`${section}/${label}`, `: ${section}`];
  const add = (quantity: string, group: string, unit: 'per second' | 'us', value: Sample) =>
    metrics.add({ id: `${id}/${quantity}`, group: group + suffix, label, unit }, server, round, value);
  add('per-second', 'Throughput', 'per second', perSecond);
  add('cpu', 'Server CPU time per request', 'us', cpuUs);
  if (isBounded) metrics.markBounded(`${id}/per-second`, server);
}
