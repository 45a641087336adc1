/**
 * A node without a leader polls the other voters for the state of their logs. Blank nodes learn from this whether the
 * cluster has any data, and other nodes learn why no leader can be elected.
 */
import type { NodeId } from '../raft/entry.js';
import { votersOf } from '../raft/membership.js';
import type { Message } from '../raft/message.js';
import type { RaftStatus } from '../raft/status.js';
import type { CallBody, Calls } from './calls.js';

const ASK_MS = 100;
/** How long an answer stays valid. */
const FRESH_MS = 3000;
/** A node with data starts polling only after this long without a leader, to allow for a normal election. */
const ELECTION_GRACE_MS = 2000;

/** To begin a log without disks (founding.ts). */
export interface Invitation {
  /** The id of the new log. */
  readonly group: string;
  /** The incarnation of each founding node. */
  readonly founders: Readonly<Record<NodeId, string>>;
}

/** A node's last entry, or its newest snapshot if the log is gone. Index 0 means no data. */
export interface KnownLog {
  readonly index: number;
  readonly term: number;
  /** The node does not vote (blank.ts). */
  readonly isBlank: boolean;
  /** Among fixed peers without disks (founding.ts): a blank node's incarnation, and the invitation that a founder has. */
  readonly incarnation?: string | undefined;
  readonly invitation?: Invitation | undefined;
}

interface Answer extends KnownLog {
  readonly leader: NodeId | '';
  readonly at: number;
}

export interface SurveyParts {
  readonly id: NodeId;
  readonly status: () => RaftStatus;
  readonly own: () => KnownLog;
  readonly ask: Calls['ask'];
  readonly monotonic: () => number;
  /** The nodes to poll, if not the voters. */
  readonly nodes?: readonly NodeId[] | undefined;
}

export class Survey {
  readonly #parts: SurveyParts;
  readonly #answers = new Map<NodeId, Answer>();
  /** Nodes seen with an empty log at any time since this node started. */
  readonly #wereEmpty = new Set<NodeId>();
  /** For each node that has answered as blank and uninvited: when it was asked. It was blank at some time after that. */
  readonly #foundRestartedAt = new Map<NodeId, number>();
  #askAt = 0;
  #leaderlessSince: number | undefined;

  constructor(parts: SurveyParts) {
    this.#parts = parts;
  }

  /** Call periodically with the current leader, or ''. */
  work(leader: NodeId | ''): void {
    const { id, ask, status, own, monotonic, nodes } = this.#parts;
    const now = monotonic();
    if (leader !== '') {
      this.#leaderlessSince = undefined;
      return;
    }
    this.#leaderlessSince ??= now;
    if (now < this.#askAt || (!own().isBlank && this.leaderlessMs < ELECTION_GRACE_MS)) return;
    this.#askAt = now + ASK_MS;
    const question = { what: 'log', ...own() };
    for (const to of nodes ?? votersOf(status().membership)) {
      if (to === id) continue;
      ask(to, question, now + FRESH_MS, (answer) => {
        this.#note(to, answer);
        const invited = question.invitation?.founders[to];
        const isInvited = invited !== undefined && invited === answer?.incarnation;
        if (answer?.isBlank === true && !isInvited) this.#foundRestartedAt.set(to, now);
      });
    }
  }

  /** Call when this node stops being blank: the time that it has waited says nothing about the log it has now. */
  restartClock(): void {
    this.#leaderlessSince = undefined;
  }

  /** For how long this node has known of no leader. */
  get leaderlessMs(): number {
    return this.#leaderlessSince === undefined ? 0 : this.#parts.monotonic() - this.#leaderlessSince;
  }

  /** Answers a peer's poll. Returns false for other requests. */
  asked(from: NodeId, body: CallBody, answer: (body: CallBody) => void): boolean {
    if (body.what !== 'log') return false;
    this.#note(from, body);
    const { own, status } = this.#parts;
    answer({ ...own(), leader: status().leader });
    return true;
  }

  /** A vote request carries the same information as an answer. */
  heard(message: Message): void {
    if (message.type !== 'pre-vote' && message.type !== 'vote') return;
    this.#note(message.from, { index: message.lastIndex, term: message.lastTerm });
  }

  /** The node has another log, so it is of no more use to this one than a blank node. */
  noteForeign(from: NodeId): void {
    this.#note(from, { index: 0, term: 0, isBlank: true });
  }

  #note(from: NodeId, { index, term, leader, isBlank, incarnation, invitation }: CallBody = {}): void {
    if (!Number.isSafeInteger(index) || !Number.isSafeInteger(term)) return;
    const at = this.#parts.monotonic();
    this.#answers.set(from, {
      index: index as number,
      term: term as number,
      isBlank: isBlank === true,
      incarnation: typeof incarnation === 'string' ? incarnation : undefined,
      invitation: readInvitation(invitation),
      leader: typeof leader === 'string' ? leader : '',
      at,
    });
    if (index === 0) this.#wereEmpty.add(from);
  }

  /** Returns undefined without a recent answer. */
  logOf(node: NodeId): KnownLog | undefined {
    return this.#fresh.find(([id]) => id === node)?.[1];
  }

  /**
   * Whether a node is certain to have been blank since this one last knew a leader, and unable to enter the log by itself.
   * `logOf` is no proof: a report may be late or about the node's guest, and an invited node is about to enter.
   */
  hasRestarted(node: NodeId): boolean {
    const askedAt = this.#foundRestartedAt.get(node);
    return askedAt !== undefined && this.#leaderlessSince !== undefined && askedAt >= this.#leaderlessSince;
  }

  wasEmpty(node: NodeId): boolean {
    return this.#wereEmpty.has(node);
  }

  /** Whether any node, member or not, has reported entries. */
  get hasAnyLog(): boolean {
    return [...this.#answers.values()].some(({ index }) => index > 0);
  }

  /** The leader that the peers report; '' if none. */
  get leader(): NodeId | '' {
    return this.#fresh.find(([, { leader }]) => leader !== '')?.[1].leader ?? '';
  }

  get #fresh(): [NodeId, Answer][] {
    const since = this.#parts.monotonic() - FRESH_MS;
    return [...this.#answers].filter(([, { at }]) => at >= since);
  }
}

function readInvitation(value: unknown): Invitation | undefined {
  const { group, founders } = (value ?? {}) as Partial<Invitation>;
  return typeof group === 'string' && typeof founders === 'object' && founders !== null
    ? { group, founders }
    : undefined;
}
