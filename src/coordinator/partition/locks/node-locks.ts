/**
 * Connects slot locks to this node: the locks that it grants as a leader (lock-server.ts), the requests that wait for them,
 * and the locks that its own split transactions and scripts take (lock-client.ts). Only a node of a cluster loads this.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Client } from '../../../acceptor/clients/client.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import { SLOTS_LOCKED } from '../../../acceptor/connection/special-states.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { VictimLocks } from '../../../acceptor/replication/memory/evictor.js';
import type { Replication } from '../../../acceptor/replication/replication.js';
import { atOnce } from '../../../acceptor/scheduling/slices.js';
import { andThen } from '../../../acceptor/scheduling/work.js';
import { Fifo } from '../../../base/fifo.js';
import { monotonic } from '../../../base/system/clocks.js';
import { within } from '../../../base/system/within.js';
import { TIMER_MAX_MS } from '../../../base/timer.js';
import { runsScript } from '../../../config/commands/queueing.js';
import type { Command } from '../../../config/commands/table.js';
import { FRAME_ARGC } from '../../../engine/layout/batch.js';
import { ROUTE_HERE } from '../../../engine/layout/bins.js';
import { readFrame } from '../../../rings/messages/frames.js';
import type { Failure } from '../../../rings/messages/value.js';
import type { Groups } from '../groups.js';
import type { IncomingLinks } from '../links/incoming.js';
import type { GroupId } from '../protocol/map.js';
import { OwnConnection } from '../routing/own-connection.js';
import type { Relays } from '../routing/relays.js';
import { hasKeys, type Request, type RouteTable } from '../routing/route-table.js';
import { settleRequests, settleWrites } from '../routing/settle.js';
import { type ForwardingParts, mayWrite } from '../routing/single-forwarder.js';
import { type Channel, type Dialect, LocalChannel, RemoteChannel } from './channel.js';
import { LateScripts } from './late-scripts.js';
import { LOCKED, LockClient, type LockClientPorts } from './lock-client.js';
import { binOfLock, type LockId, lockOfKey, locksOfRequest } from './lock-id.js';
import {
  decodeCall,
  LOCK_REPLIES,
  type LockCall,
  type LockReply,
  lockPeriodMs,
  type SetTimer,
} from './lock-protocol.js';
import { LockServer } from './lock-server.js';
import type { Waiter } from './lock-table.js';

/** A longer request is assumed to have a key in any slot. */
const SEARCHED_MAX = 2048;
/** Each command or transaction that has locks, or waits for them, needs connections of its own. */
const TRANSACTIONS_MAX = 64;

export type LockParts = Environment & ForwardingParts & { readonly replication: () => Replication | undefined };

export interface LockRoutes {
  readonly groups: Groups;
  readonly table: RouteTable;
  readonly relays: Relays;
  readonly incoming: IncomingLinks;
}

type Wanted = Pick<Waiter, 'locks' | 'isRead'>;

const ALL_SLOTS: Wanted = { locks: undefined, isRead: false };

const lockOfVictim = (database: number, key: Uint8Array): Wanted => ({
  locks: [lockOfKey(database, key)],
  isRead: false,
});

const setTimer: SetTimer = (ms, run) => {
  const timer = setTimeout(run, Math.min(ms, TIMER_MAX_MS)).unref();
  return () => clearTimeout(timer);
};

export class NodeLocks {
  readonly #server: LockParts;
  readonly #routes: LockRoutes;
  readonly #granted: LockServer<Connection>;
  /** The log that the permit is from. A node gets another when it changes its group. */
  #log: Replication | undefined;
  /** The last term in which `knowsWrites` has found this node to lead. */
  #term = 0;
  #isStopping = false;
  readonly lateScripts = new LateScripts();
  #transactions = 0;
  readonly #queued = new Fifo<() => void>();

  constructor(server: LockParts, routes: LockRoutes) {
    const { table } = routes;
    this.#server = server;
    this.#routes = routes;
    this.#granted = new LockServer({
      periodMs: () => this.#periodMs,
      now: monotonic,
      setTimer,
      mark: (locks, mode) => {
        table.markLocks(locks, mode);
        server.acceptor.states.set(SLOTS_LOCKED, this.#granted.hasLocks);
      },
      isHere: (lock) => routes.groups.isPartitioned && table.routeOfBin(binOfLock(lock)) === ROUTE_HERE,
      settle: () => this.#settle(),
      confirm: async () => (await Promise.allSettled([this.#log?.confirmed()]))[0].status === 'fulfilled',
      permit: (step) => this.#log?.tell({ type: 'lock-permit', step }),
      activityOf: (connection) => (this.#isServed(connection) ? undefined : connection.lastRead),
      close: (connection) => {
        const client = server.clients.find(connection);
        if (client !== undefined) server.clients.close(client);
      },
    });
  }

  get #periodMs(): number {
    return lockPeriodMs(this.#server.config.current.clusterTick);
  }

  /** A holder must find the effects of earlier writes and evictions, and earlier reads must not find those of the holder. */
  #settle(): boolean | Promise<boolean> {
    const log = this.#log as Replication;
    const writes = settleWrites(this.#server);
    const evictions = log.evictor.proposed;
    const letReadsPass = (isSettled: boolean): boolean | Promise<boolean> => {
      const passed = isSettled ? log.lane.begun.letPass()?.then(() => true) : undefined;
      return passed === undefined
        ? isSettled
        : within(this.#server.config.current.clusterWriteTimeout, passed).then(Boolean);
    };
    if (evictions.size === 0 && log.lane.reads.isEmpty) return andThen(writes, letReadsPass);
    return Promise.all([writes, log.confirmed(), ...evictions]).then(
      // The reads that were parked begin within this turn.
      ([isSettled]) => nextTurn(isSettled).then(letReadsPass),
      () => false,
    );
  }

  /** A holder that does not read its replies, or whose write is paused, counts as idle. */
  #isServed(connection: Connection): boolean {
    const { clients, blocked } = this.#server;
    const client = clients.find(connection);
    const isWaiting = connection.isBusy || connection.command.isRunning;
    return isWaiting && connection.socket.writableLength === 0 && client !== undefined && !blocked.has(client);
  }

  get leads(): boolean {
    return this.#server.replication()?.status?.role === 'leader';
  }

  /** The term in which this node leads. Undefined also if another may have been elected without its knowing. */
  get certainTerm(): number | undefined {
    const log = this.#server.replication();
    return log?.status?.role === 'leader' && log.lane.leadsForCertain ? log.status.term : undefined;
  }

  /**
   * Whether split units may be at work in this group under another leader. False for the connection of a holder here,
   * which is closed if this node is replaced.
   */
  mayBeElsewhere(connection?: Connection): boolean {
    const { config, gate } = this.#server;
    const maySplit = this.#routes.table.isDivided && config.current.clusterCrossSlot === 'split';
    if (!maySplit || gate.downError !== undefined || this.certainTerm !== undefined) return false;
    return connection === undefined || !this.#granted.isHolder(connection);
  }

  /**
   * Whether the framer can tell how long a slot has been quiet. Only a leader can, and holders may have had any slot at its
   * predecessor.
   */
  get knowsWrites(): boolean {
    const term = this.certainTerm;
    if (term === undefined) return false;
    if (term !== this.#term) this.#routes.table.markAllWritten();
    this.#term = term;
    return true;
  }

  /** Whether this connection's requests may have to wait for a lock. */
  binds(connection?: Connection): boolean {
    return this.#granted.hasLocks && (connection === undefined || !this.#granted.isHolder(connection));
  }

  /** GROUP LOCK. Throws if the arguments are wrong. */
  answer(client: Client, args: readonly Uint8Array[]): number | Promise<number> {
    return andThen(this.lock(client, decodeCall(args)), (reply) => LOCK_REPLIES.indexOf(reply));
  }

  lock(client: Client, call: LockCall): LockReply | Promise<LockReply> {
    const { connection } = client;
    const { replication, pause } = this.#server;
    const isNew = !this.#granted.isHolder(connection);
    // A unit that met the pause midway would lose its locks.
    if (pause.mode !== undefined && isNew && !call.isShared && !client.isGone)
      return pause.waitForEnd(client).then(() => this.lock(client, call));
    if (client.isGone || !this.leads || (this.#isStopping && isNew && !client.isInternal)) return 'elsewhere';
    const log = replication() as Replication;
    if (log !== this.#log) {
      this.#granted.takePermit('lost');
      this.#log = log;
      log.onLockPermit = (news) => this.#granted.takePermit(news);
      log.evictor.locks = this.#forEvictor;
    }
    // As in an atomic script, a blocking command does not wait.
    client.mayBlock = false;
    return this.#granted.lock(connection, call);
  }

  readonly #forEvictor: VictimLocks = {
    isLocked: (database, key) => this.#granted.hasLocks && this.#granted.blocks(lockOfVictim(database, key)),
    reserve: (database, key, ms) => this.#granted.reserve(lockOfVictim(database, key), ms),
  };

  /** GROUP UNLOCK. Also call it when a client has closed. */
  unlock(client: Client): void {
    this.#granted.unlock(client.connection);
  }

  followRoutes(): void {
    this.#granted.followRoutes();
  }

  /** The slots that a request must wait for. Undefined if it need not. */
  #obstacleOf(database: number, command: Command, request: Request): Wanted | undefined {
    const { bytes, unsigned, exports } = this.#server.acceptor.engine;
    const { frame } = request;
    const isRead = !mayWrite(command);
    if (!hasKeys(command)) return isRead ? undefined : ALL_SLOTS;
    if (frame !== undefined && !runsScript(command) && exports.meetsLock(frame, database) === 0) return undefined;
    const count = frame === undefined ? request.args.length : (unsigned[(frame + FRAME_ARGC) >>> 2] as number);
    if (count > SEARCHED_MAX) return ALL_SLOTS;
    const { args } = frame === undefined ? request : readFrame(bytes, frame);
    const locks = [...atOnce(locksOfRequest(database, command, args))];
    // Such a script is not confined to the slot of its keys.
    if (runsScript(command) && (locks.length === 0 || !this.#routes.table.isDivided)) return ALL_SLOTS;
    return this.#granted.blocks({ locks, isRead }) ? { locks, isRead } : undefined;
  }

  /** Undefined if no lock is in the way of these requests. Otherwise a function that waits like `waitFor`. */
  waitOf(
    connection: Connection,
    requests: Iterable<readonly [Command, Request]>,
  ): (() => Promise<Failure | undefined>) | undefined {
    const database = this.#server.acceptor.records.database(connection);
    for (const [command, request] of requests) {
      const wanted = this.#obstacleOf(database, command, request);
      if (wanted !== undefined) return () => this.waitFor(connection, wanted);
    }
    return undefined;
  }

  /** Resolves when the slots are free, or to an error. The caller must then look again, because the routes may have changed. */
  async waitFor(connection: Connection, wanted = ALL_SLOTS): Promise<Failure | undefined> {
    const end = await this.#granted.reserve(wanted, this.#server.config.current.clusterWriteTimeout);
    if (end === undefined) return LOCKED;
    void this.#afterPipeline(connection).then(end);
    return undefined;
  }

  /** A relay may have many requests behind the one that has waited. Those that have arrived pass with it. */
  async #afterPipeline(connection: Connection): Promise<void> {
    await nextTurn();
    await settleRequests(this.#server, [connection]);
    await nextTurn();
  }

  /** Runs `change` while no slot is locked. After `limitMs` or `cluster-write-timeout`, it runs all the same. */
  async withoutLocks(change: () => Promise<void>, limitMs: number): Promise<void> {
    const ms = Math.min(limitMs, this.#server.config.current.clusterWriteTimeout);
    const end = await this.#granted.reserve(ALL_SLOTS, ms);
    try {
      await change();
    } finally {
      end?.();
    }
  }

  /** Lets the holders of other nodes finish, for at most `ms`, and admits no further ones. Undefined if there are none. */
  stop(ms: number): Promise<void> | undefined {
    this.#isStopping = true;
    const drained = this.#granted.drain(ms);
    return this.#granted.hasLocks ? drained : undefined;
  }

  /** Runs a command or transaction that takes locks, as soon as few enough others do. Scripts are limited by their threads. */
  async admit<T>(run: () => Promise<T>): Promise<T> {
    if (++this.#transactions > TRANSACTIONS_MAX) await new Promise<void>((resolve) => this.#queued.push(resolve));
    try {
      return await run();
    } finally {
      this.#transactions--;
      this.#queued.shift()?.();
    }
  }

  /** The locks of one unit. Its channels check no ACL rules. */
  clientFor(
    client: Client,
    how: Pick<LockClientPorts<Channel>, 'beforeRelease'> & {
      readonly isShared: boolean;
      readonly dialect: () => Dialect;
    },
  ): LockClient<Channel> {
    const server = this.#server;
    const { groups, relays, incoming } = this.#routes;
    const { nodeId, clusterWriteTimeout: timeoutMs } = server.config.current;
    const open = (group: GroupId): Channel => {
      if (group === groups.state?.id && this.leads)
        return new LocalChannel(new OwnConnection(server, client, false), this, incoming, nodeId);
      const dialect = how.dialect();
      const relay = relays.toLeader(group, dialect);
      return new RemoteChannel(server, client, relay, dialect, nodeId);
    };
    const ownerOf = (lock: LockId): GroupId => groups.map?.claims[binOfLock(lock)]?.owner ?? '';
    const { beforeRelease, isShared } = how;
    return new LockClient(
      { periodMs: this.#periodMs, timeoutMs, now: monotonic, setTimer, ownerOf, open, beforeRelease },
      isShared,
    );
  }
}
