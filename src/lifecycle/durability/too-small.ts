/**
 * A node that cannot hold the committed data halts until it is restarted: it applies no entries, refuses commands on
 * data and gives up the lead. It still stores the log and votes, so its group keeps its quorum. An exit would only repeat
 * itself at each start.
 */

import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { TrackingParts } from '../../acceptor/clients/tracking/parts.js';
import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import { dataBytes, overshootOf, slackOf } from '../../acceptor/replication/memory/evictor.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { NO_MORE_MEMORY } from '../../base/system/growing-memory.js';

const MORE_SHARDS = 'start with more --shards. The keys of one hash tag must fit in one shard';
const CAUSES = {
  write: {
    reason: 'a write of the log has failed because a shard is full, whatever maxmemory says',
    action: MORE_SHARDS,
  },
  growth: {
    reason: `a write of the log has failed because ${NO_MORE_MEMORY}`,
    action: 'raise that limit, and start it again',
  },
  snapshot: { reason: 'a snapshot does not fit into the shards', action: MORE_SHARDS },
  machine: {
    reason: "the data is far over maxmemory, and fills the machine's memory",
    action: 'start it with more memory',
  },
} as const;

/** From this share of the machine's memory on, the system may soon kill the process. */
const RESIDENT_MAX = 0.9;

export interface TooSmallOptions {
  readonly server: Environment & RequestParts & SchedulingParts & ClientParts & TrackingParts;
  /** Stops all that applies the log or saves the data. */
  readonly haltLog: () => void;
  /** Adds the entry that has failed to a reason. */
  readonly explain: (reason: string) => string;
}

export class TooSmall {
  readonly #options: TooSmallOptions;
  #isHalted = false;
  readonly #halt = Promise.withResolvers<void>();
  readonly halted: Promise<void> = this.#halt.promise;

  constructor(options: TooSmallOptions) {
    this.#options = options;
    for (const { engine } of options.server.ports) engine.onLostWrite = () => this.halt('write');
  }

  /** Call periodically, and before the node begins to serve. Returns whether it has halted. */
  review(): boolean {
    const { ports, gate } = this.#options.server;
    if (this.#isHalted) return true;
    // The gate may be closed since the log of an earlier group.
    if (gate.isTooSmall || ports.some(({ engine }) => engine.exports.logFailures() !== 0)) this.halt('write');
    else if (this.#fillsMachine()) this.halt('machine');
    return this.#isHalted;
  }

  /** This node admits no write that far. So the data is from a node with a higher limit, or from an earlier start. */
  #fillsMachine(): boolean {
    const { ports, config } = this.#options.server;
    const { memoryBudget, machineBudget, machineBytes } = config;
    const most =
      Math.max(memoryBudget + slackOf(memoryBudget, ports.length), machineBudget) + overshootOf(memoryBudget);
    const total = ports.reduce((sum, port) => sum + dataBytes(port), 0);
    return total > most && process.memoryUsage.rss() > machineBytes * RESIDENT_MAX;
  }

  halt(cause: keyof typeof CAUSES): void {
    if (this.#isHalted) return;
    this.#isHalted = true;
    const { server, haltLog, explain } = this.#options;
    const wasRefused = server.ports.some(({ engine }) => engine.exports.refusedGrowths() !== 0);
    const { reason, action } = CAUSES[cause === 'write' && wasRefused ? 'growth' : cause];
    for (const { engine } of server.ports) engine.exports.refuseData();
    server.gate.set({ isTooSmall: true });
    haltLog();
    server.log.warning('this node is too small for its data, and serves none of it', {
      reason: cause === 'write' ? explain(reason) : reason,
      action,
    });
    this.#halt.resolve();
    // The caller may be inside a command.
    setImmediate(() => this.#releaseClients());
  }

  /** No change of a key will reach the clients that wait for one. */
  #releaseClients(): void {
    const { clients, tracking } = this.#options.server;
    tracking.invalidateAll();
    for (const client of clients) if (client.connection.command.isAsleep) clients.close(client);
  }
}
