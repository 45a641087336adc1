/**
 * A resident takes the lead back from a guest, so each node leads its own group. The resident asks, because only it
 * knows when it has loaded its data. Each fail-over stalls the group's clients, so a resident that keeps losing the lead
 * waits longer each time.
 */
import type { ConsensusStatus } from '../../../rings/messages/consensus.js';
import { isGuest } from '../../../rings/messages/guest-address.js';
import { ownGroup } from '../protocol/changes.js';
import type { GroupState } from '../protocol/state.js';
import type { MembershipParts } from './own-group.js';

/** How long the resident must have been fit to lead, by its relapses in a row. It is also the pause after an attempt. */
const PATIENCE_MS = [2000, 15_000, 60_000, 300_000] as const;
/** Losing leadership within this time of regaining it, or within twice the current patience, counts as a relapse. */
const RELAPSE_MS = 60_000;
/** A longer pause between reviews means that this node has stood still. */
const STALL_MS = 1500;
/** Writes wait until a new leader has applied the log. */
const UNAPPLIED_MAX = 1000;
/** With a slower disk, the resident might have to step aside again at once. */
const SYNC_MAX_MS = 1000;

export class Homecoming {
  readonly #parts: MembershipParts;
  #dueAt: number | undefined;
  #reviewedAt = 0;
  #relapses = 0;
  /** Since when it leads after asking for that. */
  #backSince: number | undefined;
  #hasAsked = false;

  constructor(parts: MembershipParts) {
    this.#parts = parts;
  }

  /** Called periodically, once the log is recovered. */
  review(state: GroupState, status: ConsensusStatus): void {
    const { elapsed, replication, log, isStopping } = this.#parts;
    const isSick = (replication()?.availability.trouble ?? '') !== '' || status.lastSyncMs > SYNC_MAX_MS;
    const now = elapsed();
    const hasStalled = now - this.#reviewedAt > STALL_MS;
    this.#reviewedAt = now;
    this.#noteRole(status, now);
    if (!isDue(status) || isSick || hasStalled || isStopping() || ownGroup(state).draining.includes(status.id)) {
      this.#dueAt = undefined;
      return;
    }
    this.#dueAt ??= now + this.#patienceMs;
    if (now < this.#dueAt || status.commitIndex - status.appliedIndex > UNAPPLIED_MAX) return;
    this.#dueAt = undefined;
    this.#hasAsked = true;
    void replication()
      ?.administer({ action: 'transfer', target: status.id })
      .then(({ error }) => error && log.verbose('this node does not lead its group yet', { error }));
  }

  get #patienceMs(): number {
    return PATIENCE_MS[Math.min(this.#relapses, PATIENCE_MS.length - 1)] as number;
  }

  #noteRole({ role }: ConsensusStatus, now: number): void {
    if (role === 'leader') {
      if (this.#hasAsked) this.#backSince ??= now;
      return;
    }
    if (this.#backSince === undefined) return;
    const isRelapse = now - this.#backSince < Math.max(RELAPSE_MS, 2 * this.#patienceMs);
    this.#relapses = isRelapse ? this.#relapses + 1 : 0;
    this.#backSince = undefined;
    this.#hasAsked = false;
    if (isRelapse && !this.#parts.isStopping())
      this.#parts.log.warning('This node has lost the lead of its group again, and leaves it to a guest for longer', {
        seconds: this.#patienceMs / 1000,
        action: 'check whether this machine stalls, and its network',
      });
  }
}

function isDue({ id, leader, peers, logError, snapshots }: ConsensusStatus): boolean {
  const own = peers.find((peer) => peer.id === id);
  const isFit =
    own?.isVoter === true && !isGuest(own) && logError === '' && !snapshots.isLoading && !snapshots.isDiskFull;
  return isFit && peers.some((peer) => peer.id === leader && isGuest(peer));
}
