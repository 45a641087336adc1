/** Finds the members of this node's group that are away, or that answer but store nothing. */
import type { ConsensusStatus } from '../../rings/messages/consensus.js';
import type { NodeReport } from './protocol/report.js';

/** Far longer than a working member takes to store an entry. */
const STALLED_MS = 5000;

type Members = Pick<ConsensusStatus, 'id' | 'peers'>;

export class MemberWatch {
  /** When each disconnected member was first missed, by name. */
  #missedAt = new Map<string, number>();
  /** The voters that lag, with the end of their log and since when that is. Only a leader knows of any. */
  #lagging = new Map<string, { readonly matchIndex: number; readonly since: number }>();

  /** Called periodically on every node, so that a new leader knows how long a member has been away. */
  note({ id: self, peers }: Members, now: number): void {
    const others = peers.filter(({ id }) => id !== self);
    const missing = others.filter(({ isConnected }) => !isConnected);
    this.#missedAt = new Map(missing.map(({ id }) => [id, this.#missedAt.get(id) ?? now]));
    const lagging = others.filter((one) => one.isVoter && one.isConnected && one.lagEntries !== 0 && !one.image);
    this.#lagging = new Map(
      lagging.map(({ id, matchIndex }) => {
        const before = this.#lagging.get(id);
        return [id, before?.matchIndex === matchIndex ? before : { matchIndex, since: now }];
      }),
    );
  }

  reports({ id: self, peers }: Members, now: number): NodeReport[] {
    return peers.map(({ id, lagEntries }) => ({
      name: id,
      silentMs: Math.ceil(now - (this.#missedAt.get(id) ?? now)),
      lag: id === self ? 0 : lagEntries,
      isStalled: now - (this.#lagging.get(id)?.since ?? now) >= STALLED_MS,
    }));
  }
}
