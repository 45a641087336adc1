/**
 * Keeps a group available when disks are slow or hang. Heartbeats need no disk, so they would keep a leader in office
 * that can apply nothing. Votes need one, so on slow disks every election would time out. Safety depends on none of this.
 */
import { bestVoter } from './change.js';
import type { Core, Leadership } from './core.js';
import { tallyJoint } from './quorum.js';
import { becomeFollower } from './role.js';
import { beginTransfer } from './transfer.js';

/** The estimate of a vote's time rises by at most this many election timeouts at once, so one hang counts for little. */
const RISE_MAX = 2;

export function tickDisk({ disk, log }: Core): void {
  if (!log.unstable.isSyncing) return;
  if (disk.stalledTicks++ === 0) disk.stalledIndex = log.lastIndex;
}

/** The appends up to `sequence` are durable. */
export function noteStored(core: Core, sequence: number): void {
  const { disk, options, rules } = core;
  disk.stalledTicks = 0;
  disk.outrunTicks = 0;
  if (disk.voteSequence === 0 || sequence < disk.voteSequence) return;
  disk.voteSequence = 0;
  disk.voteTicks = Math.min(core.tick - disk.voteSince, disk.voteTicks + RISE_MAX * options.electionTicks);
  // A quick sync may also span a tick.
  if (core.leader === '' && disk.voteTicks > 1)
    core.electionElapsed = -rules.electionDelay(disk.voteTicks, options.random());
}

/** Whether a campaign would only wait for the disk. Its higher term could depose a leader that works. */
export function awaitsDisk({ disk, options, rules, tick }: Core): boolean {
  const voteTicks = disk.voteSequence === 0 ? 0 : tick - disk.voteSince;
  return rules.awaitsDisk(Math.max(disk.stalledTicks, voteTicks), options.electionTicks);
}

/** Call on each tick. A leader whose disk is far slower than the others' hands over, and resigns if that fails. */
export function maybeStepAside(core: Core, leadership: Leadership): void {
  const { disk, options, rules } = core;
  disk.outrunTicks = disk.stalledTicks > 1 && isOutrun(core, leadership) ? disk.outrunTicks + 1 : 0;
  if (disk.outrunTicks === 0) return;
  const late = disk.outrunTicks - rules.diskPatience(disk.stalledTicks - disk.outrunTicks, options.electionTicks);
  if (late >= options.electionTicks) becomeFollower(core, core.term, '');
  else if (late >= 0 && leadership.transfer === undefined) beginTransfer(core, bestVoter(core, leadership)?.id ?? '');
}

/** Whether the voters that have stored what this node's disk has not could elect a leader without it. */
function isOutrun({ disk, log, history, rules, options, tick }: Core, { peers }: Leadership): boolean {
  const index = Math.max(disk.stalledIndex, log.stable + 1);
  const votes = new Map<string, boolean>();
  for (const { id, match, heardTick } of peers.all.values())
    votes.set(id, rules.isAhead(match, index) && tick - heardTick < options.electionTicks);
  return tallyJoint(history.latest, votes, rules.electionQuorum) === 'won';
}
