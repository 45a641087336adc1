/**
 * Keeps followers' clocks with the leader's while the log has no new entries to carry the time. The leader sends its time
 * ahead of the answer to a read index request. A node recovers only after such an answer, so it never serves by the time
 * of an old entry. Ahead of the answer to a strict request, the frame also has the safe time (propose/uncommitted.ts).
 */
import type { SteadyClock } from '../../base/steady-clock.js';
import type { ControlValue } from '../peers/control.js';
import type { Uncommitted } from '../propose/uncommitted.js';
import type { NodeId } from '../raft/entry.js';
import type { ReadIndex } from '../raft/message.js';
import type { RaftNode } from '../raft/node.js';
import type { Transport } from '../transport.js';
import { isStrict } from './reads.js';

/** Kind of the control frame. */
export const LEADER_TIME = 'time';
/** Shortest interval between two frames on one connection. */
const EVERY_MS = 900;

export interface LeaderTimeParts {
  readonly raft: Pick<RaftNode, 'role' | 'leader' | 'readIndex' | 'step'>;
  readonly uncommitted: Uncommitted;
  readonly clock: SteadyClock;
  readonly transport: Pick<Transport, 'control'>;
  readonly monotonic: () => number;
  /** The time that a new entry would get. */
  readonly time: () => number;
  /** The leader is about to answer a strict request of this node. */
  readonly onSafe: (request: number, safeMs: number) => void;
}

export class LeaderTime {
  readonly #parts: LeaderTimeParts;
  readonly #sentAt = new Map<NodeId, number>();

  constructor(parts: LeaderTimeParts) {
    this.#parts = parts;
  }

  /** Asks the core for a read index for this node's reads. */
  askReadIndex(request: number): void {
    const { raft, onSafe } = this.#parts;
    this.#admit(request, (safeMs) => {
      if (safeMs !== undefined && raft.role === 'leader') onSafe(request, safeMs);
      raft.readIndex(request);
    });
  }

  /** Passes another node's request on to the core. */
  takeReadRequest(message: ReadIndex): void {
    const { from, request } = message;
    this.#admit(request, (safeMs) => {
      this.#tell(from, safeMs === undefined ? undefined : { request, safeMs });
      this.#parts.raft.step(message);
    });
  }

  /** Calls `ask` when the core may have the request. A strict one on the leader waits for its safe time. */
  #admit(request: number, ask: (safeMs?: number) => void): void {
    const { raft, uncommitted, time } = this.#parts;
    if (isStrict(request) && raft.role === 'leader') uncommitted.hold(time(), ask);
    else ask();
  }

  #tell(to: NodeId, safe?: { readonly request: number; readonly safeMs: number }): void {
    const { raft, clock, transport, monotonic, time } = this.#parts;
    const now = monotonic();
    const isDue = safe !== undefined || now - (this.#sentAt.get(to) ?? Number.NEGATIVE_INFINITY) >= EVERY_MS;
    if (raft.role !== 'leader' || !isDue) return;
    const value = { kind: LEADER_TIME, timeMs: time(), aheadMs: clock.ahead, ...safe };
    if (transport.control(to, value, undefined, true)) this.#sentAt.set(to, now);
  }

  /** The connection to a node has opened or closed, so the node may have restarted. */
  forget(id: NodeId): void {
    this.#sentAt.delete(id);
  }

  take(from: NodeId, { timeMs, aheadMs, request, safeMs }: ControlValue): void {
    const { raft, clock, onSafe } = this.#parts;
    if (from !== raft.leader || !Number.isFinite(timeMs) || !Number.isFinite(aheadMs)) return;
    clock.followOther(timeMs as number, aheadMs as number);
    if (Number.isFinite(request) && Number.isFinite(safeMs)) onSafe(request as number, safeMs as number);
  }
}
