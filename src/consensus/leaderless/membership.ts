/** Keeps the acceptors in step with the Raft group: applies what the log has agreed on, and proposes the next step. */
import { LOWEST_LEVEL } from '../../config/commands/levels.js';
import type { RegisterCommand } from '../../rings/messages/registers.js';
import { type Acceptors, writeAcceptors } from '../apply/acceptors.js';
import { isMajority, type Member } from '../paxos/configuration.js';
import type { PaxosNode } from '../paxos/node.js';
import { isSettled } from '../paxos/plan.js';
import type { NodeId } from '../raft/entry.js';
import type { RaftNode } from '../raft/node.js';

const CHECK_MS = 50;
/** A proposal that has not been applied after this long is repeated. */
const REPEAT_MS = 500;

const LOST = "most acceptors have lost their files: 'ringshard cluster recover' at the leader goes on with what it has";

export interface MembershipParts {
  readonly id: NodeId;
  readonly database: number;
  readonly node: PaxosNode<RegisterCommand, string>;
  readonly raft: RaftNode;
  /** As of the last applied entry. */
  readonly applied: () => { readonly level: number; readonly acceptors: Acceptors | undefined };
  readonly propose: (data: Uint8Array) => boolean;
  readonly isConnected: (node: NodeId) => boolean;
  /** Whether Raft has removed this node. */
  readonly isRemoved: () => boolean;
}

export class Membership {
  readonly #parts: MembershipParts;
  #checkedAt = Number.NEGATIVE_INFINITY;
  #proposed = { epoch: 0, at: 0 };
  /** The nodes whose data an operator has declared lost, and the voters at that time. */
  #loss: { readonly gone: readonly NodeId[]; readonly voters: string } | undefined;

  constructor(parts: MembershipParts) {
    this.#parts = parts;
  }

  /** Whether the nodes that Raft has removed may be stopped. */
  get isSettled(): boolean {
    const { node, raft } = this.#parts;
    return isSettled(node.configuration, raft.status.membership);
  }

  /** Whether this node is a member of neither Raft nor Paxos any more. */
  get hasLeft(): boolean {
    return this.#parts.node.seat === 0 && this.#parts.isRemoved();
  }

  /** What keeps this node from serving, other than nodes that do not answer; '' if nothing does. */
  get problem(): string {
    const { node, raft } = this.#parts;
    if (this.hasLeft) return 'this node was removed from the cluster: use another one';
    if (this.lacksQuorum([])) return LOST;
    if (node.seat !== 0) return '';
    if (!node.isWilling) return 'this node is starting, or has ordinary keys in that database: see its server log';
    if (raft.leader === '') return 'this node becomes an acceptor only when Raft has a leader';
    if (node.configuration.epoch !== 0) return 'this node is not among its acceptors';
    return "it begins when all nodes are running with the same 'leaderless-database', and have no keys in it";
  }

  /** Whether most voters of Paxos are among the nodes `gone`, or have lost their registers. */
  lacksQuorum(gone: readonly NodeId[]): boolean {
    const { voters } = this.#parts.node.configuration;
    const seats = this.#survivors(gone).map(({ seat }) => seat);
    return voters.length !== 0 && !isMajority(voters, seats);
  }

  /** A voter that still has its registers, if this node is none. Taking over here would discard them. */
  betterNode(gone: readonly NodeId[]): NodeId | undefined {
    const survivors = this.#survivors(gone);
    return survivors.some(({ seat }) => seat === this.#parts.node.seat) ? undefined : survivors[0]?.node;
  }

  #survivors(gone: readonly NodeId[]): Member[] {
    const { id, node, isConnected } = this.#parts;
    const { members, voters } = node.configuration;
    return members.filter(
      (member) =>
        voters.includes(member.seat) &&
        (!gone.includes(member.node) || member.node === id || isConnected(member.node)) &&
        members.findLast((other) => other.node === member.node) === member,
    );
  }

  /** Makes this node the only voter if it leads Raft and the present voters turn out to lack a quorum. */
  recover(gone: readonly NodeId[]): void {
    this.#loss = { gone, voters: String(this.#parts.node.configuration.voters) };
  }

  work(now: number): void {
    const { node, raft, applied } = this.#parts;
    const { acceptors, level } = applied();
    if (acceptors !== undefined) node.adopt(acceptors.configuration);
    if (now - this.#checkedAt < CHECK_MS) return;
    this.#checkedAt = now;
    if (raft.role !== 'leader') node.follow(raft.leader);
    else if (level >= LOWEST_LEVEL) this.#lead(now);
  }

  #lead(now: number): void {
    const { node, raft, database, propose } = this.#parts;
    const { membership, isMembershipCommitted } = raft.status;
    if (!isMembershipCommitted) return;
    if (this.#loss?.voters !== String(node.configuration.voters)) this.#loss = undefined;
    const gone = node.seat === 0 ? undefined : this.#loss?.gone;
    const isTakingOver = gone !== undefined && this.lacksQuorum(gone) && this.betterNode(gone) === undefined;
    const configuration = isTakingOver ? node.planTakeOver() : node.lead(membership);
    if (configuration === undefined) return;
    const { epoch } = configuration;
    if (epoch === this.#proposed.epoch && now - this.#proposed.at < REPEAT_MS) return;
    if (propose(writeAcceptors({ database, configuration }))) this.#proposed = { epoch, at: now };
  }
}
