/** Passes slow commands reported by shards to the slow log and the latency monitor. Each has its own threshold. */

import { commandById } from '../../config/commands/table.js';
import type { Config, LiveConfig } from '../../config/index.js';
import { FRAME_COMMAND } from '../../engine/layout/batch.js';
import type { SlowNote } from '../../rings/messages/slow.js';
import type { Client } from '../clients/client.js';
import { INTERNAL } from '../shards/internal-connection.js';
import type { ShardPort } from '../shards/shard-port.js';
import type { LatencyMonitor } from './latency-monitor.js';
import { type SlowLog, wordsOfNote } from './slow-log.js';

export interface SlowCommandsOptions {
  readonly config: LiveConfig;
  readonly slowLog: SlowLog;
  readonly latency: LatencyMonitor;
  /** Returns the client for a connection id, or undefined if it has disconnected. */
  readonly client: (connection: number) => Client | undefined;
  readonly toWallClock: (at: number) => number;
}

/** Shards read the threshold as a 32-bit integer. */
const MICROS_MAX = 2 ** 31 - 1;
const NO_CLIENT = { address: '', name: '' };

/** Creates the handler for the shards' slow-command notes. */
export function slowCommands(options: SlowCommandsOptions): (note: SlowNote) => void {
  const { config, slowLog, latency, client, toWallClock } = options;
  return (note) => {
    // Internal requests are parts of a command that is timed as a whole (handlers/router.ts).
    if (note.connection === INTERNAL) return;
    const { micros } = note;
    const at = toWallClock(note.at);
    const command = commandById(commandOf(note));
    if (command !== undefined) latency.noteCommand(command, at, micros);
    const threshold = config.current.slowlogLogSlowerThan;
    if (threshold < 0 || micros < threshold) return;
    const { words, missing } = wordsOfNote(note);
    const { address, name } = client(note.connection) ?? NO_CLIENT;
    slowLog.add({ at: Math.floor(at / 1000), amount: micros, address, name }, words, missing);
  };
}

function commandOf({ frame }: SlowNote): number {
  return new DataView(frame.buffer, frame.byteOffset, frame.byteLength).getUint16(FRAME_COMMAND, true);
}

/** Keeps the shards' reporting threshold at the lower of the two options, including after CONFIG SET. */
export function watchThresholds(config: LiveConfig, ports: readonly ShardPort[]): void {
  const apply = () => {
    for (const port of ports) port.setSlowThreshold(lowestThreshold(config.current));
  };
  config.on('slowlog-log-slower-than', apply);
  config.on('latency-monitor-threshold', apply);
  apply();
}

/** In microseconds; -1 if both are disabled. */
function lowestThreshold({ slowlogLogSlowerThan, latencyMonitorThreshold }: Config): number {
  const thresholds: number[] = [];
  if (slowlogLogSlowerThan >= 0) thresholds.push(slowlogLogSlowerThan);
  if (latencyMonitorThreshold > 0) thresholds.push(latencyMonitorThreshold * 1000);
  return thresholds.length === 0 ? -1 : Math.min(MICROS_MAX, ...thresholds);
}
