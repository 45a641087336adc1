/** The servers and state shared by the parts of bench:types. */
import { type Column, REDIS_COLUMNS } from '../support/comparison.js';
import type { Metrics } from '../support/metrics.js';
import { withClient } from '../support/resp-client.js';
import { MAIN, type RunningServer, ringshardCommand, type ServerCommand } from '../support/servers.js';
import type { Options, WorkloadName } from './options.js';

export const OURS = 'ringshard';
export const BASELINE = 'baseline';
export const FLOOR = 'floor';

export const COLUMNS: readonly Column[] = [
  ...REDIS_COLUMNS,
  { name: BASELINE, title: 'baseline', role: 'peer' },
  { name: OURS, title: 'ringshard', role: 'ours' },
  { name: FLOOR, title: 'floor', role: 'ours' },
];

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

export function ourCommand(shards: number, nodeOptions: readonly string[] = []): ServerCommand {
  const options = ['--shards', String(shards), '--maxmemory', '3gb', '--http-port', '0', '--dir', '{dir}'];
  return ringshardCommand(OURS, options, nodeOptions);
}

/** The baseline, if there is one, and this build. */
export function buildCommands({ baseline }: Pick<Context, 'baseline'>, shards: number): ServerCommand[] {
  const ours = ourCommand(shards);
  if (baseline === undefined) return [ours];
  return [{ ...ours, name: BASELINE, args: ours.args.map((arg) => (arg === MAIN ? baseline : arg)) }, ours];
}

export async function infoNumber({ port }: RunningServer, section: string, field: string): Promise<number> {
  const text = (await withClient(port, (client) => client.info(section))).get(field);
  if (text === undefined) throw new Error(`INFO ${section} has no ${field}`);
  return Number(text);
}
