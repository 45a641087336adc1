/**
 * Follows the nodes that are sent a snapshot until they also have the log after it. A newer snapshot meanwhile would
 * make them start over.
 */
import type { NodeId } from '../raft/entry.js';
import type { RaftNode } from '../raft/node.js';
import type { ChunkRequest } from '../raft/ready.js';

const REVIEW_MS = 1000;
/** A recipient that has not advanced for this long is no longer waited for. */
const STUCK_MS = 10_000;

interface Recipient {
  readonly offset: number;
  match: number;
  advancedAt: number;
}

export class Recipients {
  readonly #raft: Pick<RaftNode, 'status'>;
  readonly #nodes = new Map<NodeId, Recipient>();
  #reviewAt = 0;
  /** The end of the log at the last review. A node that has reached it has caught up. */
  #goal = Number.POSITIVE_INFINITY;

  constructor(raft: Pick<RaftNode, 'status'>) {
    this.#raft = raft;
  }

  note({ to, offset }: ChunkRequest, now: number): void {
    if (offset !== (this.#nodes.get(to)?.offset ?? 0)) this.#nodes.set(to, { offset, match: 0, advancedAt: now });
  }

  /** Whether some node is catching up, and advances. */
  isAwaited(now: number): boolean {
    if (this.#nodes.size === 0) return false;
    if (now >= this.#reviewAt) this.#review(now);
    for (const { advancedAt } of this.#nodes.values()) if (now - advancedAt < STUCK_MS) return true;
    return false;
  }

  #review(now: number): void {
    const { peers, lastIndex } = this.#raft.status;
    for (const [id, node] of this.#nodes) {
      const match = peers.find((peer) => peer.id === id)?.match;
      if (match === undefined || match >= this.#goal) this.#nodes.delete(id);
      else if (match > node.match) Object.assign(node, { match, advancedAt: now });
    }
    this.#goal = this.#nodes.size === 0 ? Number.POSITIVE_INFINITY : lastIndex;
    this.#reviewAt = now + REVIEW_MS;
  }
}
