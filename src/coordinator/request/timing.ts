/** Records a finished acceptor command in the statistics, the latency monitor and the slow log. */

import type { Client } from '../../acceptor/clients/client.js';
import type { Environment } from '../../acceptor/environment.js';
import type { StatsParts } from '../../acceptor/stats/parts.js';
import type { SlowWords } from '../../acceptor/stats/slow-log.js';
import type { Command } from '../../config/commands/table.js';
import type { Config } from '../../config/index.js';

export function noteTime(
  server: Environment & StatsParts,
  command: Command,
  client: Client,
  micros: number,
  failed: boolean,
  words: () => SlowWords,
): void {
  server.stats.note(command, micros, failed);
  noteIfSlow(server, command, client, micros, words);
}

export function noteIfSlow(
  server: Environment & StatsParts,
  command: Command,
  client: Client,
  micros: number,
  words: () => SlowWords,
): void {
  const { slowLog, latency, config, now, toWallClock } = server;
  if (!reachesSlowThreshold(config.current, micros)) return;
  const at = toWallClock(now());
  latency.noteCommand(command, at, micros);
  const threshold = config.current.slowlogLogSlowerThan;
  if (threshold < 0 || micros < threshold || command.flags.has('skip_slowlog')) return;
  const { address, name } = client;
  const { words: kept, missing } = words();
  slowLog.add({ at: Math.floor(at / 1000), amount: micros, address, name }, kept, missing);
}

/** Whether the duration reaches the threshold of the slow log or the latency monitor. */
export function reachesSlowThreshold(
  { slowlogLogSlowerThan, latencyMonitorThreshold }: Config,
  micros: number,
): boolean {
  const isSlow = slowlogLogSlowerThan >= 0 && micros >= slowlogLogSlowerThan;
  return isSlow || (latencyMonitorThreshold !== 0 && micros >= latencyMonitorThreshold * 1000);
}
