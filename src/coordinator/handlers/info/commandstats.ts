/** INFO commandstats: calls and time of each command that was used, subcommands as `config|get`. */

import type { CommandMetrics } from '../../../acceptor/stats/command-stats.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import type { Fields, Section } from './section.js';
import { ratio } from './units.js';

export function commandFields(metrics: ReadonlyMap<string, CommandMetrics>): Fields {
  return Object.fromEntries([...metrics].map(([name, of]) => [`cmdstat_${name}`, textOf(of)]));
}

/** For commands that run on shards, the time is estimated from a sample (wasm/meter.ts). */
function textOf({ calls, micros, rejected, failed }: CommandMetrics): string {
  const usec = Math.round(micros);
  return `calls=${calls},usec=${usec},usec_per_call=${ratio(micros, calls)},rejected_calls=${rejected},failed_calls=${failed}`;
}

export const COMMANDSTATS: Section<StatsParts> = {
  names: ['commandstats'],
  title: 'Commandstats',
  isDefault: false,
  fields: ({ stats }) => commandFields(stats.metrics()),
};
