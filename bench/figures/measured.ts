/** The stored result of a run, from which all documents with figures are made. */
import { bestPeer, ratioOf } from '../support/comparison.js';
import type { Machine } from '../support/machine.js';
import type { Metric } from '../support/metrics.js';
import { type Spread, spreadOf } from '../support/statistics.js';
import { BASELINE, OURS } from '../types/context.js';
import { caseOf, type Mode, type Row } from './rows.js';

/** bench/figures/measured.json */
export interface Measured {
  /** As YYYY-MM-DD. */
  readonly date: string;
  readonly commit: string;
  readonly machine: Machine;
  readonly rounds: number;
  readonly requests: number;
  /** The unit of MEMORY_STEPS. */
  readonly keys: number;
  readonly note?: string | undefined;
  readonly metrics: readonly Metric[];
}

/** bench/figures/network.json, from `npm run bench:network -- --store`. Its samples are by the clients' place. */
export interface MeasuredNetwork extends Pick<Measured, 'date' | 'commit' | 'metrics'> {
  readonly setup: string;
}

/** bench/figures/replicated.json, from `npm run bench:cluster -- --replicated --store`. */
export interface MeasuredReplicated extends MeasuredNetwork {
  /** Its version. */
  readonly redis: string;
}

/** By file name. */
export interface Stored {
  readonly measured: Measured;
  readonly network: MeasuredNetwork;
  readonly replicated: MeasuredReplicated;
  /** From `npm run bench:cache -- --hits --store`. */
  readonly hits: MeasuredNetwork;
  /** From `npm run bench:cache -- --next --store`. */
  readonly next: MeasuredNetwork;
}

export type Samples = Pick<Measured, 'metrics'>;

/** Without the other build's samples, and with no more digits than a measurement can mean. */
export function toStore(metric: Metric): Metric {
  const samples = Object.entries(metric.samples)
    .filter(([server]) => server !== BASELINE)
    .map(([server, values]) => [server, values.map((value) => value && Number(value.toPrecision(4)))]);
  return { ...metric, samples: Object.fromEntries(samples) };
}

export interface Figure {
  /** Of the rounds' ratios to the better peer. */
  readonly ratio: Spread;
  /** The medians of the server and of that peer. */
  readonly ours: number;
  readonly theirs: number;
}

/** Undefined if it was not measured. `peer` takes the place of the better peer. */
export function figureOf({ metrics }: Samples, id: string, server = OURS, peer?: string): Figure | undefined {
  const metric = metrics.find((one) => one.id === id);
  if (metric === undefined) return undefined;
  const median = (name = '') => spreadOf(metric.samples[name] ?? [])?.median;
  const [ratio, ours, theirs] = [ratioOf(metric, server, peer), median(server), median(peer ?? bestPeer(metric)?.name)];
  return ratio && ours !== undefined && theirs !== undefined ? { ratio, ours, theirs } : undefined;
}

export const throughputOf = (measured: Samples, mode: Mode, row: Row, server = OURS): Figure | undefined =>
  figureOf(measured, `${caseOf(mode, row)}/per-second`, server);

export const cpuOf = (measured: Samples, mode: Mode, row: Row, server = OURS, peer?: string): Figure | undefined =>
  figureOf(measured, `${caseOf(mode, row)}/cpu`, server, peer);
