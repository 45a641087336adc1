/**
 * Keeps the transport's peers in step with the membership. Also notifies removed nodes, which receive no more entries
 * and would not find out otherwise.
 */
import type { LogLine } from '../../rings/messages/consensus.js';
import { guestGroupOf } from '../../rings/messages/guest-address.js';
import type { ControlValue } from '../peers/control.js';
import type { Membership, NodeId } from '../raft/entry.js';
import { isMember } from '../raft/membership.js';
import type { Message } from '../raft/message.js';
import type { RaftStatus } from '../raft/status.js';
import type { Transport } from '../transport.js';

const REMOVED = 'removed';

export interface MembersParts {
  readonly id: NodeId;
  /** Configured addresses. They override those in the log, unless `prefersLog` or the member is a guest. */
  readonly addresses: ReadonlyMap<NodeId, string>;
  readonly prefersLog?: boolean;
  readonly transport: Transport;
  readonly status: () => RaftStatus;
  readonly log: (line: Omit<LogLine, 'type'>) => void;
}

export class Members {
  readonly #parts: MembersParts;
  #index = -1;
  #leader: NodeId | '' = '';
  #isRemoved = false;
  #wasMember = false;

  constructor(parts: MembersParts) {
    this.#parts = parts;
  }

  /** This node does not belong to the cluster any more: it must not campaign. */
  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  /** Follows the latest membership, committed or not, as the core does. */
  work({ membership, membershipIndex, isMembershipCommitted, leader }: RaftStatus): void {
    const { id } = this.#parts;
    if (isMember(membership, id)) this.#wasMember = true;
    else if (this.#wasMember && isMembershipCommitted) this.#leave();
    if (membershipIndex === this.#index && leader === this.#leader) return;
    this.#leader = leader;
    this.#index = membershipIndex;
    this.#connect(membership);
  }

  #connect(membership: Membership): void {
    const { voters, outgoing, learners } = membership;
    const { id: own, addresses, prefersLog, transport, log } = this.#parts;
    const peers = [...new Set([...voters, ...outgoing, ...learners])].map((id) => {
      const logged = membership.addresses?.[id];
      const isFinal = logged !== undefined && (prefersLog === true || guestGroupOf(logged) !== undefined);
      const configured = isFinal ? undefined : addresses.get(id);
      // A node that catches up passes through old memberships, in which its leader may have had another address.
      const isKept = id === this.#leader && transport.isConnected(id);
      return { id, address: configured ?? (isKept ? undefined : logged) ?? transport.peerAddress(id) };
    });
    for (const { id, address } of peers) {
      if (address !== '' || id === own) continue;
      log({ level: 'warning', message: "nobody has said where a node is: name it in 'peers'", fields: { node: id } });
    }
    transport.setPeers(peers.filter(({ address }) => address !== ''));
  }

  /** Observes an incoming Raft message. A non-member that campaigns is sent a removal notice. */
  heard({ type, from }: Message): void {
    if (type === 'append' || type === 'heartbeat' || type === 'snapshot') {
      this.#isRemoved = false;
      return;
    }
    if (type !== 'pre-vote' && type !== 'vote') return;
    const { membership, membershipIndex: index, isMembershipCommitted } = this.#parts.status();
    if (!isMembershipCommitted || isMember(membership, from)) return;
    this.#parts.transport.control(from, { kind: REMOVED, index });
  }

  /** Handles a removal notice, unless the sender's membership is no newer than ours. Returns false for other frames. */
  take(from: NodeId, { kind, index }: ControlValue): boolean {
    if (kind !== REMOVED) return false;
    const { membershipIndex } = this.#parts.status();
    if (typeof index === 'number' && index > membershipIndex && isMember(this.#parts.status().membership, from)) {
      this.#leave();
    }
    return true;
  }

  #leave(): void {
    if (this.#isRemoved) return;
    this.#isRemoved = true;
    this.#wasMember = false;
    const action = "stop it, unless 'ringshard cluster status' lists it again";
    const message = 'this node was removed from the cluster: it takes no part in it any more';
    this.#parts.log({ level: 'warning', message, fields: { action }, isRemoval: true });
  }
}
