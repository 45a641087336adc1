/** The usual columns of a comparison with Redis and Valkey, and the commands that start ringshard for it. */
import { type Column, REDIS_COLUMNS } from './comparison.js';
import { withClient } from './resp-client.js';
import { MAIN, type RunningServer, ringshardCommand, type ServerCommand } from './servers.js';

export const OURS = 'ringshard';
export const BASELINE = 'baseline';
export const FLOOR = 'floor';

export const COLUMNS: readonly Column[] = [
  ...REDIS_COLUMNS,
  { name: BASELINE, title: 'baseline', role: 'peer' },
  { name: OURS, title: 'ringshard', role: 'ours' },
  { name: FLOOR, title: 'floor', role: 'ours' },
];

export function ourCommand(shards: number, nodeOptions: readonly string[] = []): ServerCommand {
  const options = ['--shards', String(shards), '--maxmemory', '3gb', '--http-port', '0', '--dir', '{dir}'];
  return ringshardCommand(OURS, options, nodeOptions);
}

/** The baseline, if there is one, and this build. */
export function buildCommands(
  { baseline }: { readonly baseline: string | undefined },
  shards: number,
): ServerCommand[] {
  const ours = ourCommand(shards);
  if (baseline === undefined) return [ours];
  return [{ ...ours, name: BASELINE, args: ours.args.map((arg) => (arg === MAIN ? baseline : arg)) }, ours];
}

export async function infoNumber({ port }: RunningServer, section: string, field: string): Promise<number> {
  const text = (await withClient(port, (client) => client.info(section))).get(field);
  if (text === undefined) throw new Error(`INFO ${section} has no ${field}`);
  return Number(text);
}
