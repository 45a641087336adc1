/**
 * Routes input from other nodes. Raft messages go to driver.ts, forwarded writes to propose/router.ts, and published
 * messages and questions to the main thread (replication/replication.ts). Other control frames go by their kind.
 */
import type { FromConsensus, PublishedHead } from '../rings/messages/consensus.js';
import { type Driver, HURRY } from './driver.js';
import type { Duties } from './group/duties.js';
import { AUDIT, PAXOS, type PaxosService } from './leaderless/service.js';
import type { ControlValue } from './peers/control.js';
import { FORWARD_LEASE, FORWARD_OFFER } from './propose/forward-leases.js';
import { RUN_LASTS } from './propose/long-runs.js';
import type { RaftNode } from './raft/node.js';
import { LEADER_TIME } from './read/leader-time.js';
import type { TransportEvents } from './transport.js';

/** Kind of the control frames that carry published messages. */
export const PUBLISHED = 'published';
/** Kinds of the control frames that carry questions and their replies (messages/questions.ts). */
export const QUESTION = 'question';
export const REPLY = 'reply';

export interface PeerMessagesParts {
  readonly raft: RaftNode;
  /** These three are functions, because their objects need the transport and are created after it. */
  readonly driver: () => Driver;
  readonly duties: () => Duties;
  readonly paxos: () => PaxosService | undefined;
  readonly post: (message: FromConsensus) => void;
  /** Schedules a round. */
  readonly wake: () => void;
  /** Runs a round, unless one is scheduled. */
  readonly work: () => void;
}

export function peerEvents({ raft, driver, duties, paxos, post, wake, work }: PeerMessagesParts): TransportEvents {
  let hasStepped = false;
  return {
    message: (message) => {
      driver().recallTail(false);
      if (duties().heard(message)) driver().step(message);
      hasStepped = true;
    },
    read: (hasMore) => {
      if (!hasStepped) return;
      hasStepped = false;
      if (hasMore) wake();
      else work();
    },
    forwarded: (sender, data) => {
      driver().recallTail(false);
      driver().parts.router.takeForwarded(sender, data);
      wake();
    },
    control: (sender, value, payload) => {
      driver().recallTail(false);
      if (value.kind === PAXOS) paxos()?.take(sender, payload);
      else if (value.kind === AUDIT) paxos()?.compare(sender, payload);
      else if (value.kind === PUBLISHED) postPublished(post, value, payload);
      else if (value.kind === QUESTION || value.kind === REPLY) postQuestion(post, sender, value, payload);
      else if (!takeInDriver(driver(), sender, value, payload)) duties().take(sender, value);
      wake();
    },
    connected: (id, isConnected) => {
      driver().parts.leaderTime.forget(id);
      duties().unconfirmed.connected(id, isConnected);
      if (isConnected) driver().reconnected(id);
      else raft.reportUnreachable(id);
      wake();
    },
    foreign: (id) => duties().noteForeign(id),
    carrying: (id, bytes) => driver().carrying(id, bytes),
    unreachable: (id) => raft.reportUnreachable(id),
  };
}

/** Passes a control frame to the driver's component for its kind. Returns false if there is none. */
function takeInDriver({ parts }: Driver, sender: string, value: ControlValue, payload: Uint8Array): boolean {
  const { raft, router, leaderTime, own, snapshots } = parts;
  if (value.kind === RUN_LASTS) router.longRuns.takeControl(sender, value);
  else if (value.kind === HURRY) raft.hurryCommit(sender);
  else if (value.kind === LEADER_TIME) leaderTime.take(sender, value);
  else if (value.kind === FORWARD_OFFER) own.takeOffer(value);
  else if (value.kind === FORWARD_LEASE) router.forwardLeases.take(sender, value);
  else return snapshots.control(sender, value, payload);
  return true;
}

/** Validates messages published on another node and passes them to the main thread. */
function postPublished(post: PeerMessagesParts['post'], { heads }: ControlValue, bytes: Uint8Array): void {
  const isHead = (head: unknown): head is PublishedHead =>
    Array.isArray(head) && typeof head[0] === 'boolean' && typeof head[1] === 'string' && Number.isInteger(head[2]);
  if (!Array.isArray(heads) || !heads.every(isHead)) return;
  const total = heads.reduce((sum, [, , length]) => sum + length, 0);
  if (total === bytes.byteLength && heads.every(([, , length]) => length >= 0))
    post({ type: 'published', heads, bytes });
}

function postQuestion(post: PeerMessagesParts['post'], from: string, value: ControlValue, bytes: Uint8Array): void {
  const { kind, number, topic } = value;
  if (typeof number !== 'number') return;
  if (kind === REPLY) post({ type: 'peer-answers', number, bytes });
  else if (typeof topic === 'string') post({ type: 'peer-asks', from, number, topic, bytes });
}
