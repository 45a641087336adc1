/** State and helpers shared by the sections of bench:peers. */
import { decodeHistogram, type Histogram, merged } from '../../dist/cli/load/result/histogram.js';
import { type LoadResult, type LoadRun, runLoad } from '../support/load.js';
import type { Metrics } from '../support/metrics.js';
import { matchesFilter } from '../support/options.js';
import { type RunningServer, withServers } from '../support/servers.js';
import type { Contestant } from './contestants.js';
import type { Options } from './options.js';

/** Utilization above which the generator counts as the bottleneck. */
const BUSY = 0.95;

export interface Context {
  readonly options: Options;
  readonly metrics: Metrics;
  readonly contestants: readonly Contestant[];
  readonly curves: Curves;
}

export interface Running {
  readonly contestant: Contestant;
  readonly server: RunningServer;
}

/** Latency histograms for the charts, merged over all rounds, by case and server. */
export class Curves {
  readonly #histograms = new Map<string, Map<string, Histogram>>();

  add(name: string, server: string, { totals }: LoadResult): void {
    const servers = this.#histograms.get(name) ?? new Map<string, Histogram>();
    this.#histograms.set(name, servers);
    const one = decodeHistogram(totals.latency.histogram);
    const known = servers.get(server);
    servers.set(server, known === undefined ? one : merged([known, one]));
  }

  of(name: string): ReadonlyMap<string, Histogram> {
    return this.#histograms.get(name) ?? new Map();
  }
}

/** Whether `--only` selects a case. */
export function isWanted({ options }: Context, name: string): boolean {
  return matchesFilter(options.only, name);
}

/** Runs the servers for the duration of `use`. */
export async function withContestants(
  contestants: readonly Contestant[],
  use: (running: readonly Running[]) => Promise<void>,
): Promise<void> {
  await withServers(
    contestants.map(({ command }) => command),
    (servers) => use(servers.map((server, i) => ({ contestant: contestants[i] as Contestant, server }))),
  );
}

/** Runs a workload. `args` are options of `ringshard load`. */
export function load({ contestant, server }: Running, args: readonly string[], signal?: AbortSignal): Promise<LoadRun> {
  return runLoad([`${contestant.scheme}://127.0.0.1:${server.port}`, ...args], server.pid, signal);
}

/** Stores every key once. */
export async function fill(running: Running, keys: number, valueBytes: number): Promise<void> {
  const { result } = await load(running, ['-r', `${keys}`, '-d', `${valueBytes}`, '--preload', '-n', '1', '-t', 'get']);
  if (result.totals.hits !== 1) throw new Error(`${running.contestant.title} lost a preloaded key`);
}

/** Whether the generator was the bottleneck. */
export function isBounded({ result }: LoadRun): boolean {
  return !result.generator.valid || result.generator.utilization > BUSY;
}
