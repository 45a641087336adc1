/**
 * Takes each request with keys to the group that owns them (docs/reference/clusters.md). The framer stages or forwards
 * most requests by itself (route-table.ts, forwarder.ts). For the others, the acceptor asks here before it runs them.
 */

import type { Client } from '../../../acceptor/clients/client.js';
import type { Answer } from '../../../acceptor/clients/handler.js';
import type { Watch } from '../../../acceptor/clients/watcher.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import { DIVIDED } from '../../../acceptor/connection/special-states.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { Replication } from '../../../acceptor/replication/replication.js';
import { slotOf } from '../../../base/slots.js';
import { blocks } from '../../../config/commands/blocking.js';
import { runsScript } from '../../../config/commands/queueing.js';
import type { Command } from '../../../config/commands/table.js';
import { ROUTE_ELSEWHERE, ROUTE_HERE, ROUTE_WAIT } from '../../../engine/layout/bins.js';
import { CONN_CLUSTERED } from '../../../engine/layout/connection.js';
import { PLACE_AWAY, PLACE_REACHING, PLACE_SCATTERED, PLACE_SLOT } from '../../../engine/layout/routes.js';
import { endpointOf } from '../../../rings/messages/endpoint.js';
import { Failure } from '../../../rings/messages/value.js';
import type { Groups } from '../groups.js';
import { IncomingLinks, type IncomingParts } from '../links/incoming.js';
import type { NodeLocks } from '../locks/node-locks.js';
import { binOf, type Claim, type ClusterMap, findGroup, type GroupId } from '../protocol/map.js';
import { sourceAdder } from './call.js';
import { CrossSlot } from './cross-slot.js';
import { Forwarder } from './forwarder.js';
import { reachRefusal, STILL_MOVING } from './refusals.js';
import { Relays } from './relays.js';
import { type Request, RouteTable, routeOf } from './route-table.js';
import { awaitsForwarded } from './send-window.js';
import { settleRequests } from './settle.js';
import { type Here, isShort, mayWrite, SingleForwarder, type SingleParts } from './single-forwarder.js';
import { splitOf } from './split.js';

/** A request that has been passed on this often is passed on again only by a node that is up to date with its log. */
export const CAREFUL_HOPS = 3;
export const HOPS_MAX = 8;

export const WAIT = Symbol('wait');
/** The next step for a request. Undefined: run it here. A function sends it elsewhere. */
export type Plan = undefined | typeof WAIT | Failure | (() => Promise<Answer | undefined>);
/** Undefined: run the request here. A promise of undefined: route it again. */
export type Diversion = undefined | Failure | Promise<Answer | undefined>;

/** The ways to run a request that the router provides. */
export interface Ways {
  /** Runs this group's share of it. */
  readonly here: Here['run'];
  /** These isolate it over several slots (transactions/split). The second is for an MGET. */
  readonly underLocks: () => Promise<Answer>;
  readonly quietly: (ownerOf: (slot: number) => GroupId, here: Here) => Promise<Answer>;
}

/** A longer request is assumed to have a key in any bin that is changing hands. */
const SEARCHED_MAX = 2048;

const NO_OWNER = new Failure('CLUSTERDOWN the groups disagree about who owns the key');

type Parts = Environment &
  IncomingParts &
  SingleParts & {
    readonly replication: () => Replication | undefined;
    readonly watches: { spoil(isLost: (watch: Watch) => boolean, ofGuards?: boolean): void };
  };

export class Routing {
  readonly table: RouteTable;
  readonly singles: SingleForwarder;
  readonly crossSlot: CrossSlot;
  readonly incoming: IncomingLinks;
  readonly #server: Parts;
  readonly #groups: Groups;
  readonly #forwarder: Forwarder;
  /** The requests that wait for a change of the routes. */
  readonly #waiting = new Set<() => void>();
  #routes: Uint8Array | undefined;
  /** Undefined until `load` has resolved. */
  locks: NodeLocks | undefined;

  constructor(server: Parts, groups: Groups) {
    const { engine, records } = server.acceptor;
    const relays = new Relays({
      ...server,
      records,
      links: groups.links,
      afterTurn: (run) => server.dispatcher.afterTurn(run),
      onReplaced: () => this.#forwarder.fence(),
      onScriptsLost: () => this.table.forgetScripts(),
      sourceAdder: () => sourceAdder((sha) => server.sourceOf(sha, true)),
    });
    this.#server = server;
    this.#groups = groups;
    this.incoming = new IncomingLinks(server);
    this.table = new RouteTable(engine);
    this.crossSlot = new CrossSlot(server, this.table);
    this.singles = new SingleForwarder(server, relays, this.table, this.crossSlot);
    this.#forwarder = new Forwarder(server, this.table, relays, () => this.locks);
    groups.onChange((change) => {
      if (change?.type === 'close') this.#breakGuards();
      this.#follow();
    });
    groups.moves.settleRequests = () => settleRequests(server);
  }

  /** A node of a cluster calls this at its start. A single server starts with less code. */
  async load(): Promise<void> {
    const { NodeLocks } = await import('../locks/node-locks.js');
    const { table, incoming, singles } = this;
    const locks = new NodeLocks(this.#server, { groups: this.#groups, table, incoming, relays: singles.relays });
    this.#groups.moves.withoutLocks = (change, limitMs) => locks.withoutLocks(change, limitMs);
    this.locks = locks;
  }

  get isDivided(): boolean {
    return this.table.isDivided;
  }

  /** Whether a request with keys may not just run here. Even a group that has all keys has locks. */
  get checksKeys(): boolean {
    return this.table.isDivided || this.mayMeetLock();
  }

  /** Whether some slot is locked here, and not by this connection. */
  mayMeetLock(connection?: Connection): boolean {
    return this.locks?.binds(connection) === true;
  }

  /** The plan for requests whose keys are here: to wait, if their slots are locked. */
  planForLocks(connection: Connection, requests: () => Iterable<readonly [Command, Request]>): Plan {
    return this.mayMeetLock(connection) ? this.locks?.waitOf(connection, requests()) : undefined;
  }

  /** Runs a write to whole databases, such as a flush, when no other connection has locked a slot. */
  async afterLocks(connection: Connection, write: () => Promise<Answer>): Promise<Answer> {
    while (this.mayMeetLock(connection)) {
      connection.command.setDiverted(true);
      const error = await this.locks?.waitFor(connection);
      connection.command.setDiverted(false);
      if (error !== undefined) return error;
    }
    return write();
  }

  /**
   * Breaks the logged watches on the bins that a move closes. They follow the log's change and not the routes, because
   * routes also depend on gossip, which differs between replicas.
   */
  #breakGuards(): void {
    const { bins = [] } = this.#groups.state?.outgoing ?? {};
    this.#server.watches.spoil(({ database, key }) => bins.includes(binOf(database, slotOf(key))), true);
  }

  #follow(): void {
    const { dispatcher, blocked, watches, tracking } = this.#server;
    const { state, map, routes } = this.#groups;
    const before = this.#routes;
    this.#routes = routes;
    dispatcher.forwarding = routes && this.#forwarder;
    if (state === undefined || map === undefined || routes === undefined) this.table.clear();
    else {
      this.singles.relays.follow(map);
      const { hasSlotRules: hadSlotRules, isDivided: wasDivided } = this.table;
      const hasChanged = this.table.update(state, map, routes, this.#groups.ledByGuests);
      // Earlier watches were not held to one slot, so their transaction could run in another group, unguarded.
      if (this.table.hasSlotRules && !hadSlotRules) watches.spoil(() => true);
      if (this.table.isDivided && !wasDivided) this.#closeBroadcastClients();
      if (!hasChanged) return;
    }
    this.#server.acceptor.states.set(DIVIDED, this.table.isDivided);
    this.#forwarder.fence();
    this.locks?.followRoutes();
    for (const wake of this.#waiting) wake();
    blocked.review();
    watches.spoil(({ database, key }) => this.table.routeOfKey(database, key) !== ROUTE_HERE);
    if (routes?.some((route, bin) => route === ROUTE_ELSEWHERE && before?.[bin] !== route)) tracking.invalidateAll();
  }

  /** A plain client that tracks with BCAST would not hear of the keys that are about to leave. */
  #closeBroadcastClients(): void {
    const { clients } = this.#server;
    for (const client of clients)
      if (client.tracking?.broadcast === true && !client.isClusterAware) clients.close(client);
  }

  /** Decides where a request with keys runs, and takes it there unless that is here. It must have passed the ACL check. */
  divert(client: Client, command: Command, request: Request, ways: Ways): Diversion {
    return this.carryOut(client.connection, () => this.#plan(client, command, request, ways));
  }

  #plan(client: Client, command: Command, request: Request, ways: Ways): Plan {
    const { connection } = client;
    const database = this.#server.acceptor.records.database(connection);
    const place = this.table.locate(command, request, database);
    const isDivisible = splitOf(command) !== undefined && !this.isRedirected(connection);
    const isolates = !runsScript(command) && this.crossSlot.modeOf(client) === 'split';
    const refusal = this.#refusal(client, place, isDivisible || isolates, command, request);
    if (refusal !== undefined) return refusal;
    if (!isDivisible && this.table.isCross(place)) return ways.underLocks;
    if ((place & PLACE_SCATTERED) !== 0) return this.#planScattered(client, command, request, ways, isolates);
    if (connection.forwarded.pendingSlots !== undefined) return this.planAfterEarlier(connection);
    // Plain commands share a relay, as in the framer. Otherwise the end of a move would open a link for every client
    // that it has held.
    const mayShare = command.place === 'shard' && !blocks(command) && (place & PLACE_REACHING) === 0;
    const forward = (group: GroupId): Promise<Answer> =>
      this.singles[mayShare ? 'forwardShared' : 'forward'](group, client, command, request.args);
    // Not every such read can go through the log, so a follower has the leader run it.
    const isForLeader = isolates && !mayWrite(command) && this.#server.replication()?.lane.logsReads(connection);
    const here = (): Plan =>
      isForLeader && !connection.isMemcached
        ? ways.underLocks
        : this.planForLocks(connection, () => [[command, request]]);
    return this.planFor(connection, place, forward) ?? here();
  }

  /** For an MGET, DEL or the like whose keys have several routes. */
  #planScattered(client: Client, command: Command, request: Request, ways: Ways, isolates: boolean): Plan {
    const { args } = request;
    if (isolates && (command.name !== 'mget' || !isShort(args))) return ways.underLocks;
    const { claims } = this.#groups.map as ClusterMap;
    const ownerOf = (slot: number): GroupId => (claims[binOf(0, slot)] as Claim).owner;
    const step = command.keys[0]?.step ?? 1;
    const isMoving = (key: Uint8Array, i: number): boolean =>
      i % step === 0 && this.table.routeOfKey(0, key) === ROUTE_WAIT;
    if (this.table.has(ROUTE_WAIT) && (args.length > SEARCHED_MAX || args.some(isMoving))) return WAIT;
    const here = {
      group: this.table.has(ROUTE_HERE) ? this.table.ownerOf(ROUTE_HERE) : undefined,
      run: ways.here,
    };
    const send = (): Promise<Answer> =>
      isolates
        ? ways.quietly(ownerOf, here)
        : this.singles.split((key) => ownerOf(slotOf(key)), client, command, args, here);
    return this.planForLocks(client.connection, () => [[command, request]]) ?? send;
  }

  /** The error for a command that may not join a transaction. */
  queueRefusal(client: Client, command: Command, request: Request): Failure | undefined {
    const { connection } = client;
    const place = this.table.locate(command, request, this.#server.acceptor.records.database(connection));
    return (
      this.#refusal(client, place, this.crossSlot.splits(client), command, request) ?? this.#moved(connection, place)
    );
  }

  #refusal(client: Client, place: number, maySplit: boolean, command: Command, request: Request): Failure | undefined {
    if (this.table.isCross(place) && !maySplit) return this.crossSlot.refuse(client);
    if (!this.table.hasSlotRules || (place & PLACE_REACHING) === 0) return undefined;
    return reachRefusal(command, request.args, this.#server.acceptor.records.database(client.connection));
  }

  /** The plan for keys that have one route. */
  planFor(connection: Connection, place: number, forward: (group: GroupId) => Promise<Answer>): Plan {
    if ((place & PLACE_AWAY) === 0) return undefined;
    if (routeOf(place) === ROUTE_WAIT) return WAIT;
    const group = this.table.ownerOf(routeOf(place));
    return this.#moved(connection, place) ?? (() => forward(group));
  }

  /** Whether the client gets MOVED in place of forwarding. MOVED names a slot, which only database 0 has. */
  isRedirected(connection: Connection): boolean {
    const { records } = this.#server.acceptor;
    return (records.flags(connection) & CONN_CLUSTERED) !== 0 && records.database(connection) === 0;
  }

  /**
   * The MOVED error for keys of another group. Undefined if the request is to be forwarded: also if the owner's leader
   * is a guest of this node, or has no port for this client.
   */
  #moved(connection: Connection, place: number): Failure | undefined {
    if (routeOf(place) < ROUTE_ELSEWHERE || !this.isRedirected(connection)) return undefined;
    const group = findGroup(this.#groups.map as ClusterMap, this.table.ownerOf(routeOf(place)));
    const address = group?.nodes.find(({ name }) => name === group.leader)?.address;
    const port = connection.socket.encrypted ? address?.tlsPort : address?.port;
    if (address === undefined || port === 0 || group?.leader === this.#server.config.current.nodeId) return undefined;
    const endpoint = endpointOf(
      { host: address.host, address },
      this.#server.config.current.clusterPreferredEndpointType,
    );
    return new Failure(`MOVED ${place & PLACE_SLOT} ${endpoint}:${port}`);
  }

  /** The plan to route a request again once the connection's earlier ones are answered. */
  planAfterEarlier(connection: Connection): Plan {
    return async () => void (await this.singles.afterEarlier(connection));
  }

  /** Makes the client's current command wait for its earlier requests, and the later ones for its reply. */
  runAlone(connection: Connection): Promise<void> | undefined {
    connection.onProposed = undefined;
    if (connection.exchanges.length === 0) return undefined;
    connection.command.setDiverted(true);
    return this.singles.afterEarlier(connection)?.then(() => {
      connection.command.setDiverted(false);
    });
  }

  /** Follows a request's plan, which is made anew after every wait. */
  carryOut(connection: Connection, plan: () => Plan): Diversion {
    const first = plan();
    // After a change of the routes, the request could overtake those that have taken the old one.
    if (connection.forwarded.count !== 0 && (awaitsForwarded(connection) || first === WAIT))
      return this.#takeAway(connection, plan, this.planAfterEarlier(connection));
    return first === undefined || first instanceof Failure ? first : this.#takeAway(connection, plan, first);
  }

  async #takeAway(connection: Connection, plan: () => Plan, first: Plan): Promise<Answer | undefined> {
    const { config, elapsed, replication } = this.#server;
    const deadline = elapsed() + config.current.clusterWriteTimeout;
    const commands = connection.command.ended;
    let step = first;
    connection.command.setDiverted(true);
    try {
      if (connection.hops >= CAREFUL_HOPS) {
        const error = await replication()
          ?.confirmed()
          .catch((failed: Error) => failed);
        step = error === undefined ? plan() : new Failure(error.message);
      }
      while (step === WAIT) step = (await this.#change(deadline - elapsed())) ? plan() : STILL_MOVING;
      if (typeof step !== 'function') return step;
      return connection.hops < HOPS_MAX ? await step() : NO_OWNER;
    } finally {
      // A command that has let later ones pass is no longer the connection's current one.
      if (connection.command.ended === commands) connection.command.setDiverted(false);
    }
  }

  /** Resolves to whether a route has changed within `ms`. */
  #change(ms: number): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (hasChanged: boolean): void => {
        clearTimeout(timer);
        this.#waiting.delete(wake);
        resolve(hasChanged);
      };
      const wake = (): void => end(true);
      const timer = setTimeout(end, Math.max(ms, 0), false).unref();
      this.#waiting.add(wake);
    });
  }

  /** Called periodically. */
  review(): void {
    this.incoming.review();
    // A group may evict a script, and only the acceptor can send its source again.
    this.table.forgetScripts();
    this.singles.relays.review();
  }

  close(): void {
    this.singles.relays.close();
  }
}
