import type { Metrics } from '../support/metrics.js';
import type { ServerCommand } from '../support/servers.js';
import type { Options, WorkloadName } from './options.js';

export interface Context {
  readonly options: Options;
  readonly metrics: Metrics;
  /** Redis and Valkey, if they are measured, and this build. */
  readonly contestants: readonly ServerCommand[];
  /** The other build's entry point. */
  readonly baseline: string | undefined;
}

/** The workloads that `--workloads` names, and those that they need. */
export function selected<T extends { readonly name: WorkloadName; readonly needs?: WorkloadName }>(
  { options }: Context,
  workloads: readonly T[],
): T[] {
  const named = workloads.filter(({ name }) => options.workloads.includes(name));
  return workloads.filter((one) => named.some(({ name, needs }) => one.name === name || one.name === needs));
}
