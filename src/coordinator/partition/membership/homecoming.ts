/**
 * A resident takes the lead back from a guest, so each node leads its own group. The resident asks, because only it
 * knows when it has loaded its data.
 */
import type { ConsensusStatus } from '../../../rings/messages/consensus.js';
import { isGuest } from '../../../rings/messages/guest-address.js';
import { ownGroup } from '../protocol/changes.js';
import type { GroupState } from '../protocol/state.js';
import type { MembershipParts } from './own-group.js';

/** The resident must have been fit to lead for this long. It is also the pause after an attempt. */
const PATIENCE_MS = 2000;
/** Writes wait until a new leader has applied the log. */
const UNAPPLIED_MAX = 1000;
/** With a slower disk, the resident might have to step aside again at once. */
const SYNC_MAX_MS = 1000;

export class Homecoming {
  readonly #parts: MembershipParts;
  #dueAt: number | undefined;

  constructor(parts: MembershipParts) {
    this.#parts = parts;
  }

  /** Called periodically, once the log is recovered. */
  review(state: GroupState, status: ConsensusStatus): void {
    const { elapsed, replication, log, isStopping } = this.#parts;
    const isSick = (replication()?.availability.trouble ?? '') !== '' || status.lastSyncMs > SYNC_MAX_MS;
    if (!isDue(status) || isSick || isStopping() || ownGroup(state).draining.includes(status.id)) {
      this.#dueAt = undefined;
      return;
    }
    this.#dueAt ??= elapsed() + PATIENCE_MS;
    if (elapsed() < this.#dueAt || status.commitIndex - status.appliedIndex > UNAPPLIED_MAX) return;
    this.#dueAt = undefined;
    void replication()
      ?.administer({ action: 'transfer', target: status.id })
      .then(({ error }) => error && log.verbose('this node does not lead its group yet', { error }));
  }
}

function isDue({ id, leader, peers, logError, snapshots }: ConsensusStatus): boolean {
  const own = peers.find((peer) => peer.id === id);
  const isFit =
    own?.isVoter === true && !isGuest(own) && logError === '' && !snapshots.isLoading && !snapshots.isDiskFull;
  return isFit && peers.some((peer) => peer.id === leader && isGuest(peer));
}
