/** Puts a feature level (commands/levels.ts) into effect on this node. */
import type { RequestParts } from '../acceptor/internal/parts.js';
import type { SchedulingParts } from '../acceptor/scheduling/parts.js';
import { NEWEST_LEVEL, supportedLevel } from '../config/commands/levels.js';
import type { Config } from '../config/index.js';

/** No log entry may be running on the shards. */
export function useLevel({ gate, ports }: RequestParts & SchedulingParts, level: number): void {
  for (const { engine } of ports) engine.exports.setLevel(level);
  gate.set({ level });
}

/** Returns why this node can't apply a log at `level`, if so. */
export function problemWithLogLevel(level: number, config: Config): string | undefined {
  if (level <= supportedLevel(config)) return undefined;
  const advice =
    level > NEWEST_LEVEL
      ? `this release supports only level ${NEWEST_LEVEL}: upgrade this node`
      : `max-feature-level is ${config.maxFeatureLevel}: raise or remove that option`;
  return `the data is at feature level ${level}, but ${advice}`;
}
