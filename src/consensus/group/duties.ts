/** A node's cluster work other than replication: admin requests, WAIT, readmission and the set of peers. */
import { assert } from '../../base/assert.js';
import type {
  AdminAction,
  AdminOutcome,
  AdminRequest,
  FromConsensus,
  LogLine,
  Outlook,
  WaitRequest,
} from '../../rings/messages/consensus.js';
import type { Membership } from '../leaderless/membership.js';
import type { ControlValue } from '../peers/control.js';
import type { Pending } from '../propose/pending.js';
import type { NodeId } from '../raft/entry.js';
import type { Message } from '../raft/message.js';
import type { RaftNode } from '../raft/node.js';
import type { RaftStatus } from '../raft/status.js';
import type { Transport } from '../transport.js';
import { type AdminAnswer, AdminJobs, readAction } from './admin.js';
import { Blank } from './blank.js';
import { type CallBody, Calls } from './calls.js';
import { Founding, type FoundingParts } from './founding.js';
import { Members } from './members.js';
import { type Known, problemWithRecovery, whatIsMissing } from './missing.js';
import { OutlookWatch } from './outlook.js';
import { type KnownLog, Survey } from './survey.js';
import { UnconfirmedPeers } from './unconfirmed.js';
import { Waits } from './waits.js';
import { ConfiguredQuorum } from './write-quorum.js';

/** Timeout of a forwarded admin request. Longer than all of the leader's own timeouts. */
const ADMIN_MS = 70_000;
/** Minimum interval between membership checks. There are thousands of rounds per second. */
const CHECK_MS = 10;
/** After this long without a leader the node logs why. It repeats that on a change, or after WARN_AGAIN_MS. */
const WARN_AFTER_MS = 5000;
const WARN_AGAIN_MS = 60_000;

const UNANSWERED: AdminOutcome = {
  error: 'ERR the leader has not answered: it may be done, or still be done later',
};

const FIXED: AdminOutcome = {
  error: "ERR with cluster-storage memory, the nodes are those in 'peers': only a cluster with 'join' can change",
};

export interface DutiesParts {
  readonly id: NodeId;
  readonly raft: RaftNode;
  readonly transport: Transport;
  readonly pending: Pending;
  /** The highest index dispatched to the shards. */
  readonly applied: () => number;
  /** The feature level that a new member must support. */
  readonly neededLevel: () => number;
  /** Defers `run` until no slot is locked (propose/lock-permit.ts). */
  readonly withoutLocks?: (run: () => void) => void;
  /** The `write-quorum` option; 0 if it is not set. */
  readonly writeQuorum: number;
  readonly addresses: ReadonlyMap<NodeId, string>;
  /** See MembersParts and BlankParts. */
  readonly prefersLog?: boolean;
  readonly isNew?: boolean;
  readonly monotonic: () => number;
  readonly post: (message: FromConsensus) => void;
  readonly firstNumber: number;
  /** The newest snapshot, if any. It may have survived the loss of the log. */
  readonly newestSnapshot?: { readonly index: number; readonly term: number } | undefined;
  /** Called on readmission: the local snapshots are obsolete. */
  readonly readmitted?: () => void;
  /** Set with `cluster-storage memory`. `fixed` is for a group whose nodes are those in `peers`. */
  readonly diskless?: { readonly fixed: Pick<FoundingParts, 'nodes' | 'randomId' | 'enter'> | undefined } | undefined;
  /** The Paxos membership of the leaderless database, if there is one. */
  readonly acceptors?: Pick<Membership, 'isSettled' | 'lacksQuorum' | 'betterNode' | 'recover'> | undefined;
}

export class Duties {
  readonly #parts: DutiesParts;
  readonly #calls: Calls;
  readonly #waits: Waits;
  readonly #admin: AdminJobs;
  readonly #members: Members;
  readonly #survey: Survey;
  readonly unconfirmed: UnconfirmedPeers;
  readonly #blank: Blank;
  readonly #quorum: ConfiguredQuorum;
  readonly #founding: Founding | undefined;
  readonly #outlookWatch: OutlookWatch | undefined;
  /** Whether a node without a disk should keep its log (outlook.ts). Undefined with a disk. */
  outlook: Outlook | undefined;
  #missing = '';
  #warnedAt = 0;
  #checked: RaftStatus | undefined;
  #checkedAt = Number.NEGATIVE_INFINITY;

  constructor(parts: DutiesParts) {
    const { id, raft, transport, pending, applied, addresses, monotonic, post, firstNumber, writeQuorum } = parts;
    const status = () => raft.status;
    this.#parts = parts;
    this.#calls = new Calls(transport, firstNumber, (from, body, answer) => this.#asked(from, body, answer));
    this.#waits = new Waits({ id, pending, calls: this.#calls, status, applied, monotonic });
    this.#admin = new AdminJobs(raft, transport, parts.neededLevel, () => parts.acceptors?.isSettled ?? true);
    const log = (line: Omit<LogLine, 'type'>) => post({ type: 'log', ...line });
    this.#members = new Members({ id, addresses, prefersLog: parts.prefersLog === true, transport, status, log });
    const ask: Calls['ask'] = (...question) => this.#calls.ask(...question);
    const fixed = parts.diskless?.fixed;
    const nodes = fixed?.nodes;
    const survey = new Survey({ id, status, own: () => this.#own, ask, monotonic, nodes });
    this.#survey = survey;
    this.unconfirmed = new UnconfirmedPeers(ask);
    this.#founding = fixed && new Founding({ ...fixed, id, monotonic });
    this.#admin.leastVoters = this.#founding?.leastVoters ?? 0;
    const tookOver = (): void =>
      log({ level: 'notice', message: 'the other voter has restarted: this node goes on with its data', fields: {} });
    this.#outlookWatch = parts.diskless && new OutlookWatch({ id, raft, survey, monotonic, nodes, tookOver });
    this.outlook = parts.diskless && 'blank';
    this.#quorum = new ConfiguredQuorum({ size: writeQuorum, raft, level: parts.neededLevel, log });
    this.#blank = new Blank({
      ...{ id, raft, ask, monotonic, log, writeQuorum },
      survey,
      founding: this.#founding,
      run: firstNumber,
      isNew: parts.isNew === true,
      isConnected: (node) => transport.isConnected(node),
      hadData: parts.newestSnapshot !== undefined,
      readmitted: () => parts.readmitted?.(),
    });
  }

  /** How much data this node has, as reported in the survey. */
  get #own(): KnownLog {
    const { raft, newestSnapshot } = this.#parts;
    const { lastIndex: index, lastTerm: term } = raft.status;
    const isBlank = this.#blank.isOn;
    if (this.#founding !== undefined) {
      const { incarnation, invitation } = this.#founding;
      return { index, term, isBlank, ...(isBlank ? { incarnation } : { invitation }) };
    }
    return isBlank && newestSnapshot !== undefined
      ? { index: newestSnapshot.index, term: newestSnapshot.term, isBlank }
      : { index, term, isBlank };
  }

  /** This node may have lost its disk, and takes no part in Raft before that is settled (blank.ts). */
  get isBlank(): boolean {
    return this.#blank.isOn;
  }

  /** Why no leader can be elected; '' if there is a leader or an election can succeed. */
  get missing(): string {
    return this.#missing;
  }

  /** A client's WAIT is open, and only a round notices its timeout. */
  get isAwaited(): boolean {
    return !this.#waits.isEmpty;
  }

  /** This node has been removed from the group, so it must not campaign. */
  get isRemoved(): boolean {
    return this.#members.isRemoved;
  }

  /** Call in every round, after the driver. */
  work(now: number = this.#parts.monotonic()): void {
    // Without disks, a learner too must notice that the leader is gone, since the group may have lost its quorum.
    if (this.#parts.diskless !== undefined) this.#parts.raft.forgetSilentLeader();
    if (now - this.#checkedAt >= CHECK_MS && !this.#isSettled) {
      this.#checkedAt = now;
      const { status } = this.#parts.raft;
      this.#checked = status;
      this.#members.work(status);
      this.#quorum.work(status);
      this.#survey.work(this.#parts.raft.leader);
      this.#blank.work();
      if (!this.#blank.isOn) this.outlook = this.#outlookWatch?.review();
      this.#review(now);
    }
    this.unconfirmed.work(now);
    this.#admin.work(now);
    this.#waits.work();
    this.#calls.review(now);
  }

  /** Whether the checks can be skipped: the last one saw the same leader and term, and the whole log applied. */
  get #isSettled(): boolean {
    const { raft, writeQuorum } = this.#parts;
    const checked = this.#checked;
    if (checked === undefined || raft.leader === '' || this.#blank.isOn) return false;
    // The proposal of the configured quorum may have been refused.
    if (writeQuorum !== 0 && checked.membership.writeQuorum === undefined) return false;
    return checked.leader === raft.leader && checked.term === raft.term && checked.applied === raft.lastIndex;
  }

  /** Observes an incoming Raft message. Returns whether to pass it to the core. */
  heard(message: Message): boolean {
    this.#survey.heard(message);
    if (this.#blank.isOn) {
      this.#blank.heard(message);
      return false;
    }
    this.#members.heard(message);
    return !this.#blank.isOutdated(message);
  }

  /** A node with another log has tried to connect. */
  noteForeign(node: NodeId): void {
    if (this.#parts.diskless !== undefined) this.#survey.noteForeign(node);
  }

  /** The id that a new log must have, or ''. */
  get foundedGroup(): string {
    return this.#founding?.group ?? '';
  }

  /** Logs why there has been no leader for a long time. */
  #review(now: number): void {
    const before = this.#missing;
    // If the peers have a leader, there is no warning here: blank.ts reports on a node that awaits readmission.
    const { leaderlessMs } = this.#survey;
    const isQuiet = leaderlessMs < WARN_AFTER_MS || this.isRemoved || this.#survey.leader !== '';
    this.#missing = isQuiet
      ? ''
      : whatIsMissing(this.#known, leaderlessMs >= WARN_AGAIN_MS, this.#parts.diskless === undefined);
    if (this.#missing === '' || (this.#missing === before && now - this.#warnedAt < WARN_AGAIN_MS)) return;
    this.#warnedAt = now;
    const fields = { missing: this.#missing, action: 'start the missing nodes, or mend the network to them' };
    this.#parts.post({ type: 'log', level: 'warning', message: 'there is no leader: this node can not serve', fields });
  }

  get #known(): Known {
    const { id, raft } = this.#parts;
    return { id, status: raft.status, own: this.#own, logOf: (node) => this.#survey.logOf(node) };
  }

  /** Takes over without a quorum, after an operator has declared the other nodes' data lost. */
  #recover(gone: readonly NodeId[]): AdminOutcome {
    const { raft, post, acceptors } = this.#parts;
    const isOnlyPaxos = raft.role === 'leader' && acceptors?.lacksQuorum(gone) === true;
    const better = isOnlyPaxos ? acceptors.betterNode(gone) : undefined;
    if (better !== undefined)
      return { error: `ERR node ${better} has the leaderless database: transfer the leadership and recover that one` };
    const error = isOnlyPaxos ? undefined : problemWithRecovery(this.#known, gone);
    if (error !== undefined) return { error };
    assert(isOnlyPaxos || !this.#blank.isOn, 'a blank node does not take over');
    if (!isOnlyPaxos && !raft.takeOver()) return { error: 'ERR this node is getting its data from another one' };
    acceptors?.recover(gone);
    if (this.#parts.diskless !== undefined) return {};
    const message = 'this node goes on without a quorum, as an operator wants it: what only others had is lost';
    const action = 'never start a node that is gone with its old disk';
    post({ type: 'log', level: 'warning', message, fields: { gone: gone.join(' '), action } });
    return {};
  }

  /** Returns whether the control frame was handled. */
  take(from: NodeId, value: ControlValue): boolean {
    return this.#members.take(from, value) || this.#calls.take(from, value);
  }

  wait({ number, replicas, timeoutMs }: WaitRequest): void {
    const { post } = this.#parts;
    this.#waits.add({ replicas, timeoutMs }, (found) => {
      post({ type: 'wait-result', number, replicas: found, isLocal: true });
    });
  }

  administer({ number, type: _, ...action }: AdminRequest): void {
    const { raft, monotonic, post } = this.#parts;
    const answer = (outcome: AdminOutcome) => post({ type: 'admin-result', number, ...outcome });
    const { role, leader } = raft;
    if (this.#founding !== undefined && action.action !== 'transfer') {
      answer(FIXED);
    } else if (action.action === 'recover') {
      answer(this.#recover(action.gone));
    } else if (role === 'leader') {
      this.#begin(action, answer);
    } else if (leader === '') {
      answer({ error: 'CLUSTERDOWN there is no leader' });
    } else {
      this.#calls.ask(leader, { what: 'admin', action }, monotonic() + ADMIN_MS, (reply) => {
        answer(reply === undefined ? UNANSWERED : readOutcome(reply));
      });
    }
  }

  #asked(from: NodeId, body: CallBody, answer: (body: CallBody) => void): void {
    if (this.#waits.asked(from, body, answer) || this.#survey.asked(from, body, answer) || body.what !== 'admin')
      return;
    const action = readAction((body.action ?? {}) as CallBody);
    if (action === undefined) answer({ error: 'ERR this node does not know what is asked' });
    else this.#begin(action, (outcome) => answer({ ...outcome, group: this.#founding?.group }));
  }

  /** Starts an admin job. One that changes the leader waits for the slot locks, whose holders it would fail. */
  #begin(action: AdminAction, answer: AdminAnswer): void {
    const { id, monotonic, withoutLocks } = this.#parts;
    const begin = (): void => this.#admin.begin(action, monotonic(), answer);
    const endsTerm = action.action === 'transfer' || (action.action === 'remove' && action.id === id);
    if (endsTerm && withoutLocks !== undefined) withoutLocks(begin);
    else begin();
  }
}

/** Validates an outcome received from the leader. */
function readOutcome({ error, later }: CallBody): AdminOutcome {
  if (typeof error === 'string') return { error };
  return typeof later === 'string' ? { later } : {};
}
