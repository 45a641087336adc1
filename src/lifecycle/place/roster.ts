/** Runs the roster's keeper (partition/roster/keeper.ts) for a node without a disk: its timer, its links and its log lines. */
import { randomBytes } from 'node:crypto';
import { setTimeout as after } from 'node:timers/promises';
import { ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import { majorityOf } from '../../base/majority.js';
import { monotonic } from '../../base/system/clocks.js';
import { leaseClock } from '../../base/system/suspends.js';
import { parseJoin } from '../../config/peers.js';
import type { Link } from '../../coordinator/partition/links/link.js';
import type { GroupId } from '../../coordinator/partition/protocol/map.js';
import type { Incarnation } from '../../coordinator/partition/roster/incarnation.js';
import { Keeper, type KeeperEvent, LIST_ROUNDS, type Listed } from '../../coordinator/partition/roster/keeper.js';
import {
  type Holdings,
  parseRosterMessage,
  quorumOf,
  type Roster,
  type RosterReply,
  type RosterRequest,
} from '../../coordinator/partition/roster/roster.js';
import { type HostPort, hostPortText } from '../../rings/messages/client-address.js';
import { LEASE_ROUNDS } from '../../rings/messages/trouble.js';
import { Beat } from '../beat.js';
import type { ServerParts } from '../wiring/index.js';
import { type Contact, contact, type Setback, setback, setbackOf } from './contacts.js';
import { addressesOf, clientPortOf, defaultName, reachableHost } from './identity.js';

const POLL_MS = 20;
/** Waiting is logged after this many rounds without a lease, and again after the second number. */
const QUIET_ROUNDS = 2 * LEASE_ROUNDS;
const REPEAT_ROUNDS = 240;

export interface RosterServiceOptions {
  /** The node's guests. */
  readonly guests: () => readonly ServerParts[];
  /** The node's incarnation has ended, so its servers must drop their data. */
  readonly onEnded: () => void;
}

export class RosterService {
  readonly #server: ServerParts;
  readonly #options: RosterServiceOptions;
  readonly #keeper: Keeper;
  readonly #timer: Beat;
  readonly #links = new Map<string, Promise<Contact | Setback>>();
  /** By entry of `join`, its addresses when they were last found. */
  readonly #found = new Map<string, Listed[]>();
  #listed: readonly Listed[] = [];
  #isLookingUp = false;
  #isClosed = false;
  #roundsWithoutLease = 0;
  /** This node's end of its connections to the others. */
  local: string | undefined;

  /** The server must be listening. */
  constructor(server: ServerParts, options: RosterServiceOptions) {
    const { current } = server.config;
    const { nodeId, replicas, clusterName, clusterTick, databases } = current;
    const port = clientPortOf(server);
    const name = nodeId || defaultName(port);
    const shared = { 'cluster-name': clusterName, 'cluster-tick': `${clusterTick}`, databases: `${databases}` };
    this.#server = server;
    this.#options = options;
    const { liveness, times } = server.groups.links;
    let own: { readonly local: string | undefined; readonly address: HostPort } | undefined;
    const describe = () => {
      if (own === undefined || own.local !== this.local) own = { local: this.local, address: this.#addressAt(port) };
      return { name, address: own.address, options: shared, replicas };
    };
    this.#keeper = new Keeper({
      liveness,
      roundMs: times.roundMs,
      patienceMs: times.patienceMs,
      replaceAfterMs: () => current.replaceAfter * 1000,
      now: monotonic,
      leaseClock,
      randomId: () => randomBytes(8).toString('hex'),
      describe,
      holdings: (incarnation) => this.#holdings(incarnation),
      map: () => (server.groups.standing.incarnation === this.#keeper.incarnation ? server.groups.map : undefined),
      listed: () => this.#listed,
      call: (address, request) => this.#call(address, request),
      notify: (event) => this.#notify(event),
    });
    server.groups.standing.keeper = this.#keeper;
    this.#timer = new Beat(times.roundMs, () => this.#round()).unref();
    server.config.on('join', () => queueMicrotask(() => void this.#lookUp()));
    void this.#lookUp();
  }

  #addressAt(port: number): HostPort {
    const { config, addresses, tlsAddresses } = this.#server;
    const { clusterAnnounceIp, clusterAnnounceHostname, clusterAnnouncePort, clusterAnnounceTlsPort, tlsCluster } =
      config.current;
    const listening = [...addresses(), ...tlsAddresses()];
    let host = clusterAnnounceIp || clusterAnnounceHostname;
    try {
      host ||= reachableHost(listening, this.local);
    } catch {
      // The search for a place reports this.
      host = this.local as string;
    }
    return { host, port: (tlsCluster ? clusterAnnounceTlsPort : clusterAnnouncePort) || port };
  }

  /** Resolves once this node is in a roster. Rejects if the nodes of `join` refuse it. */
  async enter(signal: AbortSignal): Promise<Incarnation> {
    const keeper = this.#keeper;
    while (keeper.incarnation.roster === undefined) {
      const refusal = this.#refusal;
      const isAlone = keeper.contacts.reports.length === 0 && this.#roundsWithoutLease > QUIET_ROUNDS;
      if (refusal !== undefined && isAlone) throw new Error(`can't join ${refusal}`);
      await after(POLL_MS, undefined, { signal });
    }
    return keeper.incarnation;
  }

  get #refusal(): string | undefined {
    const failures = this.#listed.map((address) => this.#keeper.contacts.failureAt(address));
    return failures.find((failure) => failure?.kind === 'refused')?.reason;
  }

  #holdings(incarnation: Incarnation): Holdings {
    const { groups } = this.#server;
    const logs: GroupId[] = [];
    const leads: GroupId[] = [];
    const awaited: string[] = [];
    let copies: GroupId[] | undefined = [];
    for (const server of [this.#server, ...this.#options.guests()]) {
      if (server.groups.standing.incarnation !== incarnation) continue;
      const held = server.groups.standing.holdings();
      logs.push(...held.logs);
      leads.push(...held.leads);
      awaited.push(...held.awaited);
      if (held.copies === undefined) copies = undefined;
      else copies?.push(...held.copies);
    }
    return {
      logs,
      leads,
      copies,
      awaited,
      home: groups.standing.incarnation === incarnation ? (groups.state?.id ?? '') : '',
      isDrained: groups.membership.isDrained,
    };
  }

  #round(): void {
    const keeper = this.#keeper;
    const { hasLease } = keeper.incarnation;
    if (hasLease && this.#roundsWithoutLease >= QUIET_ROUNDS) this.#server.log.notice('This node has a lease');
    this.#roundsWithoutLease = hasLease ? 0 : this.#roundsWithoutLease + 1;
    if (this.#roundsWithoutLease % REPEAT_ROUNDS === QUIET_ROUNDS) this.#explainWait();
    if (!hasLease || keeper.contacts.round % LIST_ROUNDS === 0) void this.#lookUp();
    keeper.round();
  }

  /** A name that can't be found keeps its addresses: fewer would make a minority look like a majority. */
  async #lookUp(): Promise<void> {
    if (this.#isLookingUp) return;
    this.#isLookingUp = true;
    const entries = parseJoin(this.#server.config.current.join);
    const update = (): void => {
      this.#listed = entries.flatMap((entry) => this.#found.get(hostPortText(entry)) ?? entry);
    };
    update();
    await Promise.allSettled(
      entries.map(async ({ host, port }) => {
        const found = await addressesOf(host);
        const ipv4 = found.filter((address) => !address.includes(':'));
        // A node with two addresses would count twice.
        this.#found.set(
          hostPortText({ host, port }),
          (ipv4.length !== 0 ? ipv4 : found).map((one) => ({ host: one, port, entry: host })),
        );
        update();
      }),
    );
    this.#isLookingUp = false;
  }

  async #call(address: HostPort, request: RosterRequest): Promise<RosterReply | Setback> {
    const { current } = this.#server.config;
    const link = await this.#linkTo(address);
    if ('kind' in link) return link;
    try {
      const timeoutMs = LEASE_ROUNDS * this.#server.groups.links.times.roundMs;
      return parseRosterMessage(String(await link.call(['GROUP', 'ROSTER', JSON.stringify(request)], { timeoutMs })));
    } catch (error) {
      if (!(error instanceof ReplyError)) return setbackOf(current, address, error as Error);
      const isOld = error.message.includes('unknown subcommand');
      return setback(
        'refused',
        address,
        isOld ? 'its release has no cluster-storage memory' : error.message.replace(/^ERR /, ''),
      );
    }
  }

  async #linkTo(address: HostPort): Promise<Link | Setback> {
    const key = hostPortText(address);
    const opened = this.#links.get(key) ?? contact(this.#server.config.current, address, false);
    this.#links.set(key, opened);
    const result = await opened;
    if (('kind' in result || result.link.isClosed) && this.#links.get(key) === opened) this.#links.delete(key);
    if ('kind' in result) return result;
    // A link that has closed meanwhile says nothing about the node that is there now.
    if (result.link.isClosed)
      return this.#isClosed ? setback('absent', address, 'this node stops') : this.#linkTo(address);
    if (this.#keeper.incarnation.roster === undefined) this.local = result.local;
    return result.link;
  }

  #notify(event: KeeperEvent): void {
    const { log, groups } = this.#server;
    if (event.type === 'changed') {
      this.#changed(event.roster, event.before);
      return;
    }
    if (event.type === 'keys left') {
      groups.standing.forgotten++;
      log.warning('a node has stopped without handing everything over: its coldest keys are forgotten', {
        node: event.node,
        action: 'raise shutdown-timeout, or under noeviction leave room for the keys of one node',
      });
      return;
    }
    if (event.type === 'expelled') {
      log.warning('The other nodes have gone on without this one: it drops its data and joins again', {
        action: 'if this repeats, check the network and whether this machine stalls',
      });
    } else {
      groups.standing.forgotten++;
      log.warning(
        'The cluster has lost a majority of its nodes, or all its groups: its keys are forgotten, and it begins anew',
        {
          action: 'none; restart nodes one at a time, and wait for /readyz in between',
        },
      );
    }
    this.#options.onEnded();
  }

  #changed(roster: Roster, before: Roster | undefined): void {
    const { members, lost, size } = roster;
    const { log, groups, tracking } = this.#server;
    log.notice('the roster has changed', {
      nodes: members.map(({ name }) => name).join(' '),
      quorum: quorumOf(roster),
      size,
    });
    const given = before === undefined ? [] : lost.slice(before.lost.length);
    groups.standing.forgotten += given.length;
    // A node that hangs can't tell its clients, but a cluster client has one cache for all its connections.
    if (given.length !== 0) tracking.invalidateAll();
    for (const group of given)
      log.warning('a group is lost: its keys are forgotten', {
        group,
        action: 'none; the other groups take its slots',
      });
  }

  #explainWait(): void {
    const { log, groups } = this.#server;
    if (groups.membership.isDrained) return;
    const { incarnation, contacts, nodes, shortList } = this.#keeper;
    if (shortList !== undefined) {
      log.warning('The cluster refuses this node, because a list of nodes would be too short', {
        reason: `'join' of node ${shortList.node} leads to too few of the ${shortList.members} nodes`,
        action: 'give all nodes the whole list, with CONFIG SET join or a restart; this node then joins by itself',
      });
      return;
    }
    const { roster } = incarnation;
    const [needed, all] = roster === undefined ? [majorityOf(nodes), nodes] : [incarnation.quorum, roster.size];
    const { reports } = contacts;
    const isWaitedFor = roster === undefined && reports.some(({ cluster }) => cluster !== '');
    const shortage =
      reports.length + 1 < needed
        ? `${needed} of ${all} nodes are needed, and ${reports.length + 1} answer`
        : 'enough nodes answer, but some have just started, and are not members yet';
    const reason = isWaitedFor ? 'the cluster has no majority, or another node has this name (node-id)' : shortage;
    const refusal = this.#refusal;
    log.warning('This node serves nothing without a lease from a majority of the nodes', {
      reason,
      ...(refusal !== undefined && { refusal }),
      action: "start the missing nodes, or check 'join' and the network to them",
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#timer.stop();
    for (const opened of this.#links.values()) void opened.then((result) => 'link' in result && result.link.close());
  }
}
