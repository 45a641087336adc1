/** The commands that CLIENT PAUSE WRITE delays: writes, and the others that Redis propagates to replicas. */
import type { Command } from './table.js';

const PROPAGATED: ReadonlySet<string> = new Set(['publish', 'spublish', 'pfcount']);

export function isPausable({ name, flags }: Command): boolean {
  return flags.has('write') || PROPAGATED.has(name);
}
