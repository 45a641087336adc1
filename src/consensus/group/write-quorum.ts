/** Which changes would cost a group its quorum, and the `write-quorum` option, which makes a cluster's first choice. */

import { majorityOf } from '../../base/majority.js';
import { LOWEST_LEVEL } from '../../config/commands/levels.js';
import type { LogLine } from '../../rings/messages/consensus.js';
import type { NodeId } from '../raft/entry.js';
import type { RaftNode } from '../raft/node.js';
import { RAFT_DEFAULTS } from '../raft/options.js';
import { electionQuorum, unelectable, writeQuorum } from '../raft/quorum.js';
import type { RaftStatus } from '../raft/status.js';

/** On the leader: returns an error if an operator may not choose `size` now. 0 means a majority. */
export function problemWithQuorum(size: number, status: RaftStatus): string | undefined {
  const { voters } = status.membership;
  const most = majorityOf(voters.length);
  if (size > most) {
    return `ERR the write quorum is at most a majority, ${most} of ${voters.length} voters: WAIT waits for more copies`;
  }
  // The change could not commit, and the leader would step down without a successor.
  const lack = lackOf(voters, writeQuorum(voters.length, size), (voter) => answers(status, voter));
  return lack && `ERR ${lack.needed} would be needed for a write; ${lack.silent}`;
}

/** A leader that needs less than a majority may lead although no successor could be elected. */
export function problemWithTransfer(status: RaftStatus): string | undefined {
  if (!status.membership.writeQuorum) return undefined;
  const lacking = unelectable(status.membership, (voter) => answers(status, voter));
  if (lacking === undefined) return undefined;
  const { voters, chosen } = lacking;
  const lack = lackOf(voters, electionQuorum(voters.length, chosen), (voter) => answers(status, voter));
  return lack && `ERR ${lack.needed} are needed for an election; ${lack.silent}`;
}

/** Without a quorum of the remaining voters, the change would stop all writes, and could not be taken back. */
export function problemWithRemoval(
  node: NodeId,
  status: RaftStatus,
  isConnected: (node: NodeId) => boolean,
): string | undefined {
  const { id: own, membership } = status;
  const voters = membership.voters.filter((voter) => voter !== node);
  if (voters.length === 0 || voters.length === membership.voters.length) return undefined;
  const needed = (node === own ? electionQuorum : writeQuorum)(voters.length, membership.writeQuorum);
  const lack = lackOf(voters, needed, (voter) => voter === own || (answers(status, voter) && isConnected(voter)));
  return lack && `ERR without node ${node}, ${lack.needed} would be needed; ${lack.silent}`;
}

/** The parts of an error message, if fewer than `needed` voters are up. */
function lackOf(
  voters: readonly NodeId[],
  needed: number,
  isUp: (voter: NodeId) => boolean,
): { readonly needed: string; readonly silent: string } | undefined {
  const silent = voters.filter((voter) => !isUp(voter));
  if (voters.length - silent.length >= needed) return undefined;
  return { needed: `${needed} of ${voters.length} voters`, silent: `can't be reached: ${silent.join(', ')}` };
}

function answers({ peers }: RaftStatus, node: NodeId): boolean {
  const silentTicks = peers.find(({ id }) => id === node)?.silentTicks;
  return silentTicks !== undefined && silentTicks < RAFT_DEFAULTS.electionTicks;
}

export interface ConfiguredQuorumParts {
  /** The option; 0 if it is not set. */
  readonly size: number;
  readonly raft: RaftNode;
  readonly level: () => number;
  readonly log: (line: Omit<LogLine, 'type'>) => void;
}

/**
 * The option is not part of the initial membership, since nodes that disagreed on it could lose writes. A leader
 * proposes it as a change, unless the membership has a choice already.
 */
export class ConfiguredQuorum {
  readonly #parts: ConfiguredQuorumParts;
  #logged = '';

  constructor(parts: ConfiguredQuorumParts) {
    this.#parts = parts;
  }

  /** Call periodically. */
  work({ role, leader, membership }: RaftStatus): void {
    const { size, raft, level } = this.#parts;
    const chosen = membership.writeQuorum;
    if (size === 0 || chosen === size || leader === '') return;
    if (chosen !== undefined) {
      this.#warn(`the cluster has chosen ${chosen || 'a majority'}; 'ringshard cluster quorum' changes that`);
    } else if (role === 'leader' && level() >= LOWEST_LEVEL) {
      raft.changeWriteQuorum(size);
    }
  }

  #warn(reason: string): void {
    if (reason === this.#logged) return;
    this.#logged = reason;
    this.#parts.log({ level: 'warning', message: 'the option write-quorum has no effect', fields: { reason } });
  }
}
