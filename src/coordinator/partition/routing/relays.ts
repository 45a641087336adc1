/**
 * This node's relays (relay.ts): its connections that carry clients' requests to other groups. Clients with the same
 * database, protocol and hop count share one for each group. A request that is long, may block or needs its user's
 * rules borrows one for itself, when its client has no other in flight.
 */

import type { Socket } from 'node:net';
import { setTimeout as after } from 'node:timers/promises';
import type { User } from '../../../acceptor/acl/user.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import { GROUP_LOST, lookupsWait } from '../../../acceptor/clients/misses.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import type { ConnectionRecords } from '../../../acceptor/connection/connection-records.js';
import type { Environment } from '../../../acceptor/environment.js';
import { MISS_WAIT_MS } from '../../../rings/messages/trouble.js';
import { abort, ticketOf } from '../links/dial.js';
import type { Links } from '../links/links.js';
import type { BrokenLink } from '../links/outcomes.js';
import type { Wait } from '../links/silence.js';
import { type ClusterMap, findGroup, type GroupId, type GroupNode } from '../protocol/map.js';
import { GROUP_DOWN } from './forwarded.js';
import { Relay, type RelayHost, type Sharing } from './relay.js';
import { awaitsForwarded, FORWARDED_REPLIES } from './send-window.js';

/** A spare relay is closed after this long. */
const SPARE_MS = 10_000;
const RETRY_MS = 50;
/** A probe's protocol, database and hops. Every node accepts these. */
const PROBE_SETTINGS: readonly Word[] = [2, 0, 1];

export interface RelaysOptions
  extends Pick<RelayHost, 'elapsed' | 'afterTurn'>,
    Omit<Sharing, 'onSlow'>,
    Pick<Environment, 'config'> {
  readonly links: Links;
  readonly records: ConnectionRecords;
  /** Called when shared relays have been replaced, so that a client's next requests could overtake its earlier ones. */
  readonly onReplaced: () => void;
}

export interface BorrowedRelay {
  readonly relay: Relay;
  /** Keeps the relay for other requests, unless it is pinned or closed. */
  readonly end: () => void;
}

export interface ExclusiveRelay extends BorrowedRelay {
  /** Whether the client still has the protocol, database and rights that the relay was opened with. */
  readonly fits: () => boolean;
}

interface Purpose {
  /** The arguments of GROUP LINK after the cluster. */
  readonly settings: readonly Word[];
  /** The leader is tried first, even if it has just failed. */
  readonly needsLeader?: boolean;
}

/** This node's open relays to one group. */
interface Destination {
  readonly shared: Map<number, Relay>;
  /** By the settings of the link, newest last. */
  spare: Map<string, { readonly relay: Relay; readonly since: number }[]>;
  /** The group's leader and nodes as text, to notice a change. */
  nodes: string;
  /** No node could be reached. Requests fail at once, until a probe succeeds. */
  isDown: boolean;
  /** A relay was opened to a follower, because the leader had failed or was unknown. */
  usesFollower: boolean;
  isProbing: boolean;
}

export class Relays {
  readonly #options: RelaysOptions;
  readonly #destinations = new Map<GroupId, Destination>();
  readonly #all = new Set<Relay>();
  readonly #links = new WeakMap<Socket, BrokenLink>();
  #map: ClusterMap | undefined;

  constructor(options: RelaysOptions) {
    this.#options = options;
  }

  /** Call when a forwarded request has been answered. After the last one, the client may take other relays. */
  releaseSender(sender: Connection): void {
    if (sender.forwarded.count === 0 && awaitsForwarded(sender)) sender.endWait(FORWARDED_REPLIES);
  }

  shared(group: GroupId, sender: Connection): Relay {
    sender.forwarded.noteGroup(group);
    const { shared } = this.#destination(group);
    const key = (this.#options.records.dialect(sender) << 8) | sender.hops;
    const known = shared.get(key);
    if (known !== undefined) return known;
    const { onReplaced, onScriptsLost, sourceAdder } = this.#options;
    const onSlow = (): void => {
      if (shared.get(key) !== relay) return;
      shared.delete(key);
      relay.retire();
      onReplaced();
    };
    const relay: Relay = this.#open(
      group,
      { settings: this.#settings(sender) },
      { onSlow, onScriptsLost, sourceAdder },
    );
    shared.set(key, relay);
    return relay;
  }

  /** With `user`, the other node applies that user's rules, also to what a script does. */
  exclusive(group: GroupId, sender: Connection, user?: User): ExclusiveRelay {
    const [settings, rules] = [this.#settings(sender), rulesOf(user)];
    const fits = (): boolean =>
      this.#settings(sender).every((word, i) => word === settings[i]) &&
      rulesOf(sender.user).join(' ') === rules.join(' ');
    return { ...this.#borrow(group, [...settings, ...rules], false), fits };
  }

  /** Like `exclusive`, for slot locks, which no other member can grant. */
  toLeader(group: GroupId, how: { readonly database: number; readonly protocol: number }): BorrowedRelay {
    return this.#borrow(group, [how.protocol, how.database, 1], true);
  }

  #borrow(group: GroupId, settings: readonly Word[], needsLeader: boolean): BorrowedRelay {
    const key = `${needsLeader} ${settings.join(' ')}`;
    const { spare } = this.#destination(group);
    const relay = spare.get(key)?.pop()?.relay ?? this.#open(group, { settings, needsLeader });
    const end = (): void => {
      if (!relay.isReusable || this.#destination(group).spare !== spare) relay.retire();
      else spare.getOrInsert(key, []).push({ relay, since: this.#options.elapsed() });
    };
    return { relay, end };
  }

  #settings(sender: Connection): Word[] {
    const { records } = this.#options;
    return [records.protocol(sender), records.database(sender), sender.hops + 1];
  }

  #destination(group: GroupId): Destination {
    const known = this.#destinations.get(group);
    if (known !== undefined) return known;
    const added = {
      shared: new Map(),
      spare: new Map(),
      nodes: this.#nodesText(group),
      isDown: false,
      usesFollower: false,
      isProbing: false,
    };
    this.#destinations.set(group, added);
    return added;
  }

  #nodesText(id: GroupId): string {
    const group = this.#map && findGroup(this.#map, id);
    return JSON.stringify([group?.leader, group?.nodes.map(({ address }) => address)]);
  }

  #open(group: GroupId, purpose: Purpose, sharing?: Sharing): Relay {
    const relay: Relay = new Relay({
      elapsed: this.#options.elapsed,
      afterTurn: this.#options.afterTurn,
      protocol: purpose.settings[0] as number,
      downError: () => (this.#options.links.isLost(group) ? GROUP_LOST : GROUP_DOWN),
      connect: () => this.#connectPatiently(group, purpose, relay),
      awaitOutcomes: (socket) => this.#options.links.awaitOutcomes(this.#links.get(socket) as BrokenLink),
      sharing,
    });
    this.#all.add(relay);
    return relay;
  }

  /** In a cache, it waits for a group that may soon be back or given up. */
  async #connectPatiently(group: GroupId, purpose: Purpose, relay: Relay): Promise<Socket | undefined> {
    const { links, config } = this.#options;
    const { liveness } = links;
    const destination = this.#destination(group);
    const silences = links.nodesOf(group).map((node) => liveness.silentMs(links.addressOf(node)) ?? 0);
    const troubleAt = liveness.now() - Math.min(MISS_WAIT_MS, ...silences);
    while (!destination.isDown && !relay.isClosed) {
      const outcome = await this.#connect(group, purpose, () => relay.wait);
      if (typeof outcome !== 'string') return outcome;
      if (outcome === 'refused') break;
      // Closed ports do not prove that the keys are gone, since a firewall may answer for them. Only the roster does.
      const waits = outcome === 'away' || !config.current.clusterMissWhenDown;
      if (waits && lookupsWait(config.current) && !links.isLost(group) && liveness.now() - troubleAt < MISS_WAIT_MS)
        await after(RETRY_MS, undefined, { ref: false });
      else destination.isDown = true;
    }
    return undefined;
  }

  /**
   * Without a socket: a node has `refused` these settings, such as the database, but serves other clients; all nodes are
   * `gone`; or one is `away`, because it is silent or loads.
   */
  async #connect(
    group: GroupId,
    { settings, needsLeader }: Purpose,
    wait: () => Wait,
  ): Promise<Socket | 'refused' | 'gone' | 'away'> {
    const { links } = this.#options;
    let [isRefused, isAway] = [false, false];
    const rank = (node: GroupNode): number => Number(needsLeader === true && !links.leads(links.addressOf(node)));
    for (const node of links.nodesOf(group).sort((a, b) => rank(a) - rank(b))) {
      if (links.hangs(node)) {
        isAway = true;
        continue;
      }
      try {
        const socket = await links.dial(links.addressOf(node), wait, { settings, lendsData: true });
        const led = links.leads(links.addressOf(node));
        this.#links.set(socket, { group, node, ticket: ticketOf(socket), led });
        this.#destination(group).isDown = false;
        // If the leader has refused these settings, there is no returning to it: it would accept a probe, but not this relay.
        this.#destination(group).usesFollower ||= !led && !isRefused;
        return socket;
      } catch (error) {
        const { message, cause } = error as Error;
        isRefused ||= message.includes(': ERR ');
        isAway ||= (cause as NodeJS.ErrnoException).code !== 'ECONNREFUSED';
      }
    }
    if (!isRefused) return isAway ? 'away' : 'gone';
    this.#destination(group).isDown = false;
    return 'refused';
  }

  /** Replaces the relays to groups whose leader or nodes have changed. */
  follow(map: ClusterMap): void {
    this.#map = map;
    for (const [group, destination] of this.#destinations) {
      const nodes = this.#nodesText(group);
      if (nodes === destination.nodes) continue;
      destination.nodes = nodes;
      this.#replace(destination);
    }
  }

  #replace(destination: Destination): void {
    const spare = [...destination.spare.values()].flat().map(({ relay }) => relay);
    for (const relay of [...destination.shared.values(), ...spare]) relay.retire();
    destination.shared.clear();
    Object.assign(destination, { spare: new Map(), isDown: false, usesFollower: false });
    this.#options.onReplaced();
  }

  /** Called periodically. */
  review(): void {
    const { elapsed, links } = this.#options;
    const now = elapsed();
    links.review();
    for (const relay of this.#all) {
      if (relay.isClosed && relay.isIdle) this.#all.delete(relay);
      const socket = relay.silentSocket(now, links.times.requestMs, links.times.answerMs);
      if (socket === undefined) continue;
      links.liveness.noteFailure(links.addressOf((this.#links.get(socket) as BrokenLink).node));
      abort(socket);
    }
    this.#reviewDestinations(now);
  }

  #reviewDestinations(now: number): void {
    for (const [group, destination] of this.#destinations) {
      for (const [key, list] of destination.spare) {
        while (list[0] !== undefined && now - list[0].since > SPARE_MS) list.shift()?.relay.close();
        if (list.length === 0) destination.spare.delete(key);
      }
      if (destination.isProbing) continue;
      const isNeeded = destination.isDown && this.#map?.claims.some(({ owner }) => owner === group) === true;
      if (isNeeded) void this.#probe(group, destination);
      else if (destination.usesFollower) void this.#returnToLeader(group, destination);
    }
  }

  async #probe(group: GroupId, destination: Destination): Promise<void> {
    destination.isProbing = true;
    const outcome = await this.#connect(group, { settings: PROBE_SETTINGS }, () => 'none');
    if (typeof outcome !== 'string') outcome.destroy();
    destination.isProbing = false;
  }

  /**
   * Replaces the relays if the leader serves again. A follower adds a hop, and if it goes silent, the errors of its
   * writes wait for the limit on a request (links/outcomes.ts).
   */
  async #returnToLeader(group: GroupId, destination: Destination): Promise<void> {
    const { links } = this.#options;
    const addresses = links.nodesOf(group).map((node) => links.addressOf(node));
    const leader = addresses.find((address) => links.leads(address));
    if (leader === undefined) return;
    destination.isProbing = true;
    const socket = await links.dial(leader, () => 'none', { settings: PROBE_SETTINGS }).catch(() => undefined);
    destination.isProbing = false;
    if (socket === undefined) return;
    socket.destroy();
    links.liveness.forgetFailure(leader);
    this.#replace(destination);
  }

  close(): void {
    for (const relay of this.#all) relay.close();
  }
}

function rulesOf(user: User | undefined): Word[] {
  if (user === undefined || user.isUnrestricted) return [];
  const [root, ...more] = user.selectors;
  const rules = [...root.describe().split(' '), ...more.map((selector) => `(${selector.describe()})`)];
  return [user.name, ...rules].map((word) => Buffer.from(word, 'latin1'));
}
