/**
 * Decides whether a node without a disk should keep its log while its group has no leader. Giving it up is always safe,
 * since that is the same as a restart. So these rules only weigh the data against the time without service.
 */
import { majorityOf } from '../../base/majority.js';
import type { Outlook } from '../../rings/messages/consensus.js';
import { PATIENCE_MS } from '../../rings/messages/trouble.js';
import type { Membership, NodeId } from '../raft/entry.js';
import { votersOf } from '../raft/membership.js';
import type { RaftNode } from '../raft/node.js';
import { unelectable } from '../raft/quorum.js';
import type { Survey } from './survey.js';

/** By then the survey has the answers of all nodes that run. */
const SURVEYED_MS = 2500;
/** A group that seems able to elect a leader and does not, counts as waiting after this time. */
const STUCK_MS = 3 * PATIENCE_MS;

export interface OutlookParts {
  readonly id: NodeId;
  readonly raft: RaftNode;
  readonly survey: Survey;
  readonly monotonic: () => number;
  /** The fixed `peers`. Undefined in a partitioned cluster, whose roster decides when to stop waiting. */
  readonly nodes: readonly NodeId[] | undefined;
  /** Called when this node has made itself the only voter. */
  readonly tookOver: () => void;
}

export class OutlookWatch {
  readonly #parts: OutlookParts;
  /** Since when this node has waited although it reaches a majority. */
  #waitingSince: number | undefined;

  constructor(parts: OutlookParts) {
    this.#parts = parts;
  }

  /** Call periodically, unless this node is blank. */
  review(): Outlook {
    const { id, nodes, survey, monotonic } = this.#parts;
    const outlook = this.#assess();
    const reached = nodes?.filter((node) => node === id || survey.logOf(node) !== undefined).length ?? 0;
    if (outlook !== 'waiting' || nodes === undefined || reached < majorityOf(nodes.length)) {
      this.#waitingSince = undefined;
      return outlook;
    }
    this.#waitingSince ??= monotonic();
    return monotonic() - this.#waitingSince < PATIENCE_MS ? outlook : 'lost';
  }

  #assess(): Outlook {
    const { id, raft, survey, nodes, tookOver } = this.#parts;
    if (survey.leaderlessMs < SURVEYED_MS || survey.leader !== '') return 'open';
    const { membership } = raft.status;
    const hasAllWrites = isInEveryQuorum(id, membership) && !raft.lacksLostEntries;
    // Among more than two fixed nodes, a sole voter could serve beside a majority that has begun anew.
    const mayGoAlone = (nodes?.length ?? 0) <= 2 && hasAllWrites && raft.mayLead;
    if (unelectable(membership, (voter) => survey.logOf(voter)?.isBlank !== true) !== undefined) {
      if (!mayGoAlone) return 'lost';
      // A voter that still has the log could take over too, now or later, and would serve old values.
      if (votersOf(membership).some((voter) => voter !== id && !survey.hasRestarted(voter)))
        return nodes === undefined ? 'alone' : 'waiting';
      if (!raft.takeOver()) return 'lost';
      tookOver();
      return 'open';
    }
    if (unelectable(membership, (voter) => voter === id || survey.logOf(voter) !== undefined) !== undefined)
      return mayGoAlone ? 'alone' : 'waiting';
    return survey.leaderlessMs < STUCK_MS ? 'open' : 'waiting';
  }
}

/** If so, the node has acknowledged every committed entry. */
function isInEveryQuorum(id: NodeId, { voters, outgoing }: Membership): boolean {
  const isNeeded = (nodes: readonly NodeId[]): boolean => nodes.includes(id) && nodes.length <= 2;
  return isNeeded(voters) && (outgoing.length === 0 || isNeeded(outgoing));
}
