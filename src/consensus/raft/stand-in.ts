/**
 * A halted node can never serve. But if its log is the longest, it must refuse its vote, and no other node may be able to
 * win. So it wins an ordinary election itself, and spends its whole term on a transfer to the candidate that it has
 * refused. Safety depends on none of this.
 */
import type { Core, Leadership } from './core.js';
import { becomeFollower } from './role.js';
import { beginTransfer } from './transfer.js';

/** Call when a halted node has been elected, and whenever its transfer has timed out. */
export function standIn(core: Core, { peers, sinceTick }: Leadership): void {
  const heir = peers.all.get(core.heir);
  const isHeard = heir !== undefined && core.tick - Math.max(heir.heardTick, sinceTick) < core.options.electionTicks;
  // Once a quorum has the log, one of them may win, so a slow heir is not waited for. A snapshot would start over.
  const isNeeded = isHeard && (!core.hasCommittedInTerm || heir.state === 'snapshot');
  if (isNeeded && beginTransfer(core, core.heir)) return;
  core.heir = '';
  becomeFollower(core, core.term, '');
}
