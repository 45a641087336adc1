/** Periodic work on the main thread: the time, client limits, the cluster's state, eviction and saves. */

import { performance } from 'node:perf_hooks';
import { adviseIoThreads } from '../acceptor/sockets/threads/advice.js';
import { CAN_TRANSFER_SOCKETS } from '../acceptor/sockets/threads/io-threads.js';
import { watchCompression } from '../acceptor/turn/idle-compression.js';
import { memoLast } from '../base/memo.js';
import { automaticIoThreads, thisMachine } from '../config/index.js';
import { dismissSubscribers } from '../coordinator/handlers/pubsub.js';
import { watchTolerance } from '../coordinator/topology/tolerance.js';
import type { HttpService } from '../http/index.js';
import { watchBacklog } from './backlog.js';
import { Beat } from './beat.js';
import type { ServerClock } from './clock.js';
import type { DiskCache } from './disk-cache.js';
import { watchDisk } from './durability/disk-watch.js';
import type { TooSmall } from './durability/too-small.js';
import type { Listeners } from './listeners.js';
import { watchFullShards, watchGrowth, watchRefusals } from './memory-watch.js';
import { conditionOf, Rest } from './resting.js';
import type { Snapshots } from './snapshot/snapshots.js';
import type { SpareMemory } from './spare-memory.js';
import type { ServerParts } from './wiring/index.js';

const REVIEW_MS = 100;
/** A smaller change of the server's clock is not worth waking the shards. */
const JUMP_MS = 20;

export interface MaintenanceParts {
  readonly server: ServerParts;
  readonly clock: ServerClock;
  readonly listeners: Listeners;
  readonly snapshots: Snapshots;
  readonly spareMemory: SpareMemory;
  readonly diskCache: DiskCache | undefined;
  readonly guests: { readonly servers: readonly ServerParts[]; review(): void } | undefined;
  /** Set for a guest. */
  readonly host: Maintenance | undefined;
  readonly tooSmall: () => TooSmall | undefined;
  readonly http: () => HttpService | undefined;
}

export class Maintenance {
  readonly #parts: MaintenanceParts;
  readonly #rest: Rest;
  readonly #timer: Beat;
  readonly #memoryChecks: readonly (() => void)[];
  readonly #adviseIoThreads: () => void;
  readonly #checkTolerance: () => void;
  readonly #checkDisk: () => void;
  #isReviewingClients = false;
  readonly #conditionOf = memoLast(conditionOf);
  /** The server's clock minus the machine's, as of the last jump. */
  #clockOffset = 0;

  constructor(parts: MaintenanceParts) {
    this.#parts = parts;
    this.#rest = new Rest(parts.host === undefined ? undefined : parts.host.#rest);
    this.#memoryChecks = [watchBacklog, watchCompression, watchRefusals, watchFullShards, watchGrowth].map((watch) =>
      watch(parts.server),
    );
    this.#checkTolerance = parts.host === undefined ? watchTolerance(parts.server) : () => {};
    this.#checkDisk = watchDisk(parts.server);
    this.#adviseIoThreads = parts.host === undefined && CAN_TRANSFER_SOCKETS ? watchLoad(parts.server) : () => {};
    if (parts.host === undefined) watchEventFeeds(parts.server);
    this.#timer = new Beat(REVIEW_MS, (dueAt) => this.review(dueAt));
  }

  unref(): void {
    this.#timer.unref();
  }

  stop(): void {
    this.#timer.stop();
  }

  /** `dueAt`: when the timer was to call this. Any other call skips nothing. */
  review(dueAt = Number.POSITIVE_INFINITY): void {
    const { server, clock, host, http } = this.#parts;
    clock.review();
    server.acceptor.time = server.elapsed();
    server.databaseLimits.review();
    server.dispatcher.order.review();
    this.#wakeShards();
    server.replication()?.availability.review(performance.now());
    this.#checkDisk();
    this.#parts.diskCache?.review();
    server.groups.standing.review();
    server.publisher.review();
    const isDue = this.#isClusterDue() || dueAt === Number.POSITIVE_INFINITY;
    if (isDue) this.#reviewCluster();
    // Requests go to a group's leader, so a guest that follows has nothing to review while its log stands still.
    if (isDue || host === undefined || server.groups.leads) this.#reviewService();
    http()?.review(Math.max(0, performance.now() - dueAt));
  }

  /** The consensus thread sends a status only if that differs from the last, as it does after any entry. */
  #isClusterDue(): boolean {
    const { cluster, groups, config, gate } = this.#parts.server;
    // A host and its guests share out the node's memory, which any entry may change.
    const sharesMemory = this.#parts.host !== undefined || (this.#parts.guests?.servers.length ?? 0) !== 0;
    const status = sharesMemory ? cluster.status : this.#conditionOf(cluster.status);
    const signs = [status, groups.map, groups.state, config.version, gate.isLoading];
    return this.#rest.isDue(signs, performance.now()) || gate.isLoading;
  }

  #reviewCluster(): void {
    const { server, guests, http } = this.#parts;
    server.cluster.review(server.toWallClock(server.now()));
    server.redirects.review();
    server.sentinelEvents.review();
    if (server.cluster.isOut) {
      dismissSubscribers(server);
      http()?.endListeners();
    }
    server.groups.review();
    this.#checkTolerance();
    guests?.review();
    this.#rest.noteReviewed(performance.now());
  }

  #reviewService(): void {
    const { server, clock, snapshots, spareMemory, tooSmall } = this.#parts;
    if (!server.gate.isLoading) clock.reportSkew(server.log);
    server.sampler.tick(server.elapsed());
    server.missCurve.tick(server.elapsed(), server.config.current.maxmemory);
    void this.#reviewClients();
    server.acceptor.pool.trim();
    server.acceptor.intake.review();
    server.acceptor.replyBudget.review();
    server.routing.review();
    if (!server.gate.isLoading) server.leaderless.review();
    tooSmall()?.review();
    server.replication()?.evictor.review();
    server.replication()?.sharedReads.review();
    snapshots.saves.review();
    spareMemory.review();
    for (const check of this.#memoryChecks) check();
    this.#adviseIoThreads();
  }

  /** A shard's thread sleeps until its next expiry, which the main thread's commands or a clock jump may bring forward. */
  #wakeShards(): void {
    const { ports, now } = this.#parts.server;
    const offset = now() - performance.now();
    const hasJumped = Math.abs(offset - this.#clockOffset) > JUMP_MS;
    if (hasJumped) this.#clockOffset = offset;
    for (const port of ports) {
      port.isUntidy ||= hasJumped;
      port.wakeIfUntidy();
    }
  }

  /** Runs in slices, because there may be very many clients. */
  async #reviewClients(): Promise<void> {
    if (this.#isReviewingClients) return;
    this.#isReviewingClients = true;
    const { slices, clients, clientMemory, acceptor } = this.#parts.server;
    try {
      await slices.run(clients.enforceLimits());
      await slices.run(acceptor.readAhead.noteAll(clients.checked));
      await slices.run(clientMemory.measure(clients.checked));
      await slices.run(this.#parts.listeners.count(clients.checked));
    } finally {
      this.#isReviewingClients = false;
    }
  }
}

function watchEventFeeds({ config, groups, eventFeeds }: ServerParts): void {
  groups.onChange(eventFeeds.review);
  config.on('notify-keyspace-events', () => queueMicrotask(eventFeeds.review));
}

function watchLoad({ config, log, clients }: ServerParts): () => void {
  return adviseIoThreads({
    config,
    log,
    threads: () => automaticIoThreads(thisMachine(), config.current),
    clients: () => clients.size,
    loopTimes: () => performance.eventLoopUtilization(),
  });
}
