/**
 * WAIT: counts the other nodes that have stored this node's proposals so far. Only the leader knows that. A follower
 * first waits until its proposals are applied, which gives it an index, and then asks the leader about that index.
 */
import type { WaitRequest } from '../../rings/messages/consensus.js';
import { ONLY_APPLIED } from '../../rings/messages/to-consensus.js';
import type { Pending } from '../propose/pending.js';
import type { NodeId } from '../raft/entry.js';
import type { RaftStatus } from '../raft/status.js';
import type { CallBody, Calls } from './calls.js';

/** How long the leader may hold a request while it waits for more replicas (long polling). */
const HOLD_MS = 1000;
/** How much longer than that a follower waits for the response. */
const GRACE_MS = 1000;
/** Retry interval after a failed request. */
const RETRY_MS = 50;

interface Wait {
  readonly replicas: number;
  readonly until: number;
  /** The requesting node, whose own copy is not counted. */
  readonly asker: NodeId;
  /** The last proposal to wait for; 0 if only `index` matters. */
  readonly sequence: number;
  readonly done: (replicas: number) => void;
  /** The index that replicas must have; -1 until it is known. */
  index: number;
  /** The number of replicas known to have it. */
  found: number;
  isAsking: boolean;
  /** The leader has answered once, so further requests may be held. */
  wasAsked: boolean;
  askAt: number;
}

export interface WaitsParts {
  readonly id: NodeId;
  readonly pending: Pending;
  readonly calls: Calls;
  readonly status: () => RaftStatus;
  readonly applied: () => number;
  readonly monotonic: () => number;
}

export class Waits {
  readonly #parts: WaitsParts;
  #waits: Wait[] = [];

  constructor(parts: WaitsParts) {
    this.#parts = parts;
  }

  /** Starts a wait for a local client. A timeout of 0 means none. */
  add({ replicas, timeoutMs }: Pick<WaitRequest, 'replicas' | 'timeoutMs'>, done: (replicas: number) => void): void {
    const { id, pending, monotonic } = this.#parts;
    const until = timeoutMs === 0 ? Number.POSITIVE_INFINITY : monotonic() + timeoutMs;
    this.#waits.push({ ...newWait(id, replicas, until, done), sequence: pending.newest });
    this.work();
  }

  /** Starts a wait for a follower. Returns false for other requests. */
  asked(from: NodeId, body: CallBody, answer: (body: CallBody) => void): boolean {
    const { what, index, replicas, holdMs } = body;
    if (what !== 'replicas') return false;
    if (!isCount(index) || !isCount(replicas) || !isCount(holdMs)) return true;
    const until = this.#parts.monotonic() + Math.min(holdMs, HOLD_MS);
    this.#waits.push({ ...newWait(from, replicas, until, (found) => answer({ replicas: found })), index });
    this.work();
    return true;
  }

  get isEmpty(): boolean {
    return this.#waits.length === 0;
  }

  /** Completes the waits that are satisfied or have timed out. */
  work(): void {
    if (this.#waits.length === 0) return;
    const now = this.#parts.monotonic();
    const status = this.#parts.status();
    const all = this.#waits;
    this.#waits = [];
    for (const wait of all) {
      this.#update(wait, status, now);
      const isMet = wait.replicas === ONLY_APPLIED ? wait.index >= 0 : wait.found >= wait.replicas;
      if (isMet || now >= wait.until) wait.done(wait.found);
      else this.#waits.push(wait);
    }
  }

  #update(wait: Wait, { role, leader, peers }: RaftStatus, now: number): void {
    const { id, pending, applied } = this.#parts;
    if (wait.index < 0 && pending.isDone(wait.sequence)) wait.index = applied();
    if (wait.index < 0 || wait.replicas === ONLY_APPLIED) return;
    if (role === 'leader') {
      wait.found = peers.filter((peer) => peer.id !== wait.asker && peer.match >= wait.index).length;
    } else if (wait.asker === id && leader !== '') {
      this.#ask(wait, leader, now);
    }
  }

  #ask(wait: Wait, leader: NodeId, now: number): void {
    if (wait.isAsking || now < wait.askAt) return;
    const { index, replicas, until } = wait;
    const holdMs = wait.wasAsked ? Math.min(HOLD_MS, Math.max(0, Math.floor(until - now))) : 0;
    wait.isAsking = true;
    this.#parts.calls.ask(leader, { what: 'replicas', index, replicas, holdMs }, now + holdMs + GRACE_MS, (answer) => {
      wait.isAsking = false;
      if (isCount(answer?.replicas)) {
        wait.wasAsked = true;
        wait.found = Math.max(wait.found, answer.replicas);
      } else {
        wait.askAt = now + RETRY_MS;
      }
    });
  }
}

function newWait(asker: NodeId, replicas: number, until: number, done: (replicas: number) => void): Wait {
  const state = { index: -1, found: 0, isAsking: false, wasAsked: false, askAt: Number.NEGATIVE_INFINITY };
  return { asker, replicas, until, sequence: 0, done, ...state };
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}
