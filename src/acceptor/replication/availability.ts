/**
 * Makes a node that is down answer at once. The gate refuses its writes, and reads/parked-reads.ts its reads.
 *
 * The consensus thread reports its troubles (consensus/health.ts), except one: it makes short disk calls itself, and is
 * stuck if one of them hangs. This file notices that by the missing rounds.
 */

import type { Flag } from '../../rings/flag.js';
import type { ConsensusStatus } from '../../rings/messages/consensus.js';
import { MISS_WAIT_MS, overdueTicks, TROUBLES, type Trouble } from '../../rings/messages/trouble.js';
import type { Client } from '../clients/client.js';
import { lookupsWait } from '../clients/misses.js';
import type { ClientParts } from '../clients/parts.js';
import type { TrackingParts } from '../clients/tracking/parts.js';
import type { Environment } from '../environment.js';
import type { SchedulingParts } from '../scheduling/parts.js';
import type { ParkedReads } from './reads/parked-reads.js';

/** A longer time between two reviews counts as this much: the whole process may have been suspended. */
const STEP_MAX_MS = 500;
/** However short the ticks are, an idle consensus thread must not count as stuck. */
const STUCK_MIN_MS = 2000;

export type AvailabilityParts = Environment &
  SchedulingParts &
  ClientParts &
  TrackingParts & { readonly groups: { readonly isPartitioned: boolean } };

export class Availability {
  readonly #server: AvailabilityParts;
  readonly #reads: ParkedReads;
  readonly #pulse: Flag;
  readonly #overdueMs: number;
  #status: ConsensusStatus | undefined;
  #reviewedAt = 0;
  #hasStopped = false;
  /** The time for which the consensus thread has run no round. */
  #stuckMs = 0;
  /** The time for which this node has been down, and the error that its reads get. */
  #downMs = 0;
  #readError: string | undefined;
  /** The clients that wait for a stuck thread, with `#stuckMs` when they were first seen to. */
  #waiting = new Map<Client, number>();

  constructor(server: AvailabilityParts, reads: ParkedReads, pulse: Flag) {
    const { clusterTick, clusterWriteTimeout } = server.config.current;
    this.#server = server;
    this.#reads = reads;
    this.#pulse = pulse;
    this.#overdueMs = Math.max(STUCK_MIN_MS, clusterTick * overdueTicks(clusterTick, clusterWriteTimeout));
    reads.allowsStale = () => server.config.current.clusterAllowReadsWhenDown && !server.gate.isLoading;
  }

  /** Why this node is not ready; '' if it is, as far as the log is concerned. */
  get trouble(): Trouble | '' {
    return this.#stuckMs >= this.#overdueMs / 2 ? 'disk hangs' : (this.#status?.trouble ?? '');
  }

  /** The error for anything that needs the consensus thread, while that is stuck. */
  get stuckError(): string | undefined {
    return this.#stuckMs >= this.#overdueMs ? this.#server.gate.downError : undefined;
  }

  take(status: ConsensusStatus): void {
    this.#status = status;
    this.#stuckMs = 0;
    this.#update();
  }

  /** Call when the consensus thread has ended, so that its silence is not taken for a disk that hangs. */
  stop(): void {
    this.#hasStopped = true;
  }

  /** Called periodically, with the machine's monotonic clock. */
  review(now: number): void {
    const isAlive = this.#pulse.take() !== 0 || this.#status === undefined || this.#hasStopped;
    const stepMs = Math.min(now - this.#reviewedAt, STEP_MAX_MS);
    this.#stuckMs = isAlive ? 0 : this.#stuckMs + stepMs;
    this.#downMs += stepMs;
    this.#reviewedAt = now;
    this.#update();
    const { stuckError } = this;
    if (stuckError !== undefined) this.#dropWaiting(stuckError);
    else if (this.#waiting.size !== 0) this.#waiting.clear();
  }

  #update(): void {
    this.#updateGate();
    const { config, gate } = this.#server;
    if (gate.downError === undefined) this.#downMs = 0;
    // A cache's clients expect no error from a lookup, so reads wait out an election.
    const waits =
      lookupsWait(config.current) &&
      !config.current.clusterAllowReadsWhenDown &&
      this.#overdueMs + this.#downMs < MISS_WAIT_MS;
    const error = waits ? undefined : gate.downError;
    if (error === this.#readError) return;
    this.#readError = error;
    this.#reads.setDown(error);
  }

  #updateGate(): void {
    const { gate, tracking, blocked, log } = this.#server;
    const reason = this.#isDown ? TROUBLES[this.trouble as Trouble] : undefined;
    const downError = reason && `CLUSTERDOWN ${reason}`;
    if (downError === gate.downError) return;
    const wasUp = gate.downError === undefined;
    gate.set({ downError });
    if (downError === undefined) log.notice('this node takes requests again');
    if (!wasUp) return;
    const action = "check the other nodes, the network and this node's disk";
    log.warning('this node is down: requests fail at once', { reason: reason as string, action });
    // Other nodes may change any key now, and this one would not hear of it.
    tracking.invalidateAll();
    blocked.review();
  }

  get #isDown(): boolean {
    const status = this.#status;
    // A node that has left its group forwards requests to the others.
    if (status === undefined || (status.isRemoved && this.#server.groups.isPartitioned)) return false;
    // The only voter misses no write, and its clients have no other node to turn to.
    const isAlone = status.peers.every(({ id, isVoter }) => isVoter === (id === status.id));
    return !isAlone && (status.isDown || this.#stuckMs >= this.#overdueMs);
  }

  /**
   * Only the stuck thread could time out the requests that it has. It may yet carry them out, and a closed connection
   * says just that in every protocol.
   */
  #dropWaiting(refusal: string): void {
    const { clients, config } = this.#server;
    const before = this.#waiting;
    this.#waiting = new Map();
    for (const client of clients) {
      const { logged, units, command } = client.connection;
      if (logged === 0 && units.count === 0 && (!command.isRunning || command.isDiverted)) continue;
      const since = before.get(client) ?? this.#stuckMs;
      if (this.#stuckMs - since < config.current.clusterWriteTimeout / 2) this.#waiting.set(client, since);
      else if (client.giveUp === undefined) clients.close(client);
      else client.giveUp(refusal);
    }
  }
}
