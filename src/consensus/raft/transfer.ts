/** Leadership transfer (section 3.10). */
import type { Core, Leadership } from './core.js';
import type { NodeId } from './entry.js';
import type { Progress } from './progress.js';

/** Returns false if this node is not the leader, or if `target` is this node or not a voter. */
export function beginTransfer(core: Core, target: NodeId): boolean {
  const { leadership } = core;
  if (leadership === undefined || target === core.id || !core.history.latest.voters.includes(target)) return false;
  if (leadership.transfer?.target === target) return true;
  leadership.transfer = { target, tick: core.tick, isSent: false };
  maybeHandOver(core, leadership);
  return true;
}

/**
 * Sends timeout-now once the target has the whole log, and no read lease holds. Proposals are refused meanwhile so that it
 * can catch up.
 */
export function maybeHandOver(core: Core, leadership: Leadership): void {
  const { transfer, peers } = leadership;
  if (transfer === undefined || transfer.isSent) return;
  const target = peers.all.get(transfer.target);
  if (target?.match !== core.log.lastIndex) return;
  if (core.rules.successorWaits(leadership.grants.ticksLeft(core.tick)) > 0) return;
  transfer.isSent = true;
  handOver(core, leadership, target);
}

export function handOver(core: Core, leadership: Leadership, { id: to }: Progress): void {
  leadership.hasHandedOver = true;
  core.messages.push({ type: 'timeout-now', from: core.id, to, term: core.term });
}

/** Aborts a transfer after an election timeout: the target is presumably down or partitioned. */
export function maybeAbortTransfer(core: Core, leadership: Leadership): void {
  const { transfer } = leadership;
  if (transfer === undefined || core.tick - transfer.tick < core.options.electionTicks) return;
  leadership.transfer = undefined;
}
