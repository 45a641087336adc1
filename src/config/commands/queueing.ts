/** How the framer treats each command between MULTI and EXEC. */
import { QUEUEING_CHECKED, QUEUEING_EVERYWHERE, QUEUEING_NEVER } from '../../engine/layout/queue.js';
import type { Command } from './table.js';

const NEVER_QUEUED = ['multi', 'exec', 'discard', 'watch', 'quit', 'reset'];

/** EVAL, FCALL and their variants. */
export function runsScript({ group, subcommands, container }: Command): boolean {
  return group === 'scripting' && subcommands.size === 0 && container === undefined;
}

/** Returns bits of QUEUEING_... */
export function queueingOf(command: Command): number {
  const { name, place, group, flags, subcommands } = command;
  if (NEVER_QUEUED.includes(name)) return QUEUEING_NEVER;
  if (place !== 'acceptor') return 0;
  const isChecked = subcommands.size !== 0 || flags.has('no_multi');
  const needsNoShard = group === 'pubsub' || name === 'select' || name === 'unwatch';
  return (isChecked ? QUEUEING_CHECKED : 0) | (needsNoShard ? 0 : QUEUEING_EVERYWHERE);
}
