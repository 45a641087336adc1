/** This node's links to other nodes, opened on demand. A node answers one link's requests in order, so each purpose has its own. */
import type { Socket } from 'node:net';
import { type Reply, ReplyError } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import type { Environment } from '../../../acceptor/environment.js';
import { hostPortText } from '../../../rings/messages/client-address.js';
import { guestGroupOf } from '../../../rings/messages/guest-address.js';
import { type ClusterMap, findGroup, type Group, type GroupId, type GroupNode, liveGroups } from '../protocol/map.js';
import { type DialOptions, dial, type LinkAddress, NoAnswer } from './dial.js';
import { type CallOptions, Link } from './link.js';
import { addressKey, SilenceWatch, type Wait } from './silence.js';

/** A node that has failed is tried last for this long. */
const SUSPECT_MS = 5000;
/** A node is silent if a probe takes this long, which is about as long as its group takes to replace it. */
const SILENT_TICKS = 16;

/** No connection could be opened, so the request has not run. */
export class Unreachable extends Error {}

export interface LinkOptions extends CallOptions {
  readonly purpose: string;
}

export class Links {
  readonly #environment: Environment;
  readonly #map: () => ClusterMap | undefined;
  readonly #isLost: (group: GroupId) => boolean;
  /** By purpose and address. */
  readonly #links = new Map<string, Promise<Link>>();
  /** When each member last failed, by `addressKey`. A node's guest may fail while the node works. */
  readonly #failedAt = new Map<string, number>();
  readonly #silence = new SilenceWatch({
    leads: (address) => this.#leads(address),
    probe: (address) =>
      this.callAddress(address, ['PING'], { purpose: 'probe' }).then(
        () => true,
        (error) => error instanceof ReplyError,
      ),
    limitMs: () => SILENT_TICKS * this.#environment.config.current.clusterTick,
  });
  /** A map's groups by the `addressKey` of their leaders. */
  #leaders: { readonly map?: ClusterMap | undefined; readonly groups: Map<string, GroupId> } = { groups: new Map() };
  #isClosed = false;

  /** `isLost`: a cluster without disks has given the group up. */
  constructor(environment: Environment, map: () => ClusterMap | undefined, isLost: (group: GroupId) => boolean) {
    this.#environment = environment;
    this.#map = map;
    this.#isLost = isLost;
  }

  /** The address at which nodes reach each other. */
  addressOf({ address, peerAddress }: GroupNode): LinkAddress {
    const port = this.#environment.config.current.tlsCluster ? address.tlsPort : address.port;
    return { host: address.host, port, guest: guestGroupOf(peerAddress) };
  }

  /** A group's nodes in the order to try them: the leader first, unless it has just failed. */
  nodesOf(id: GroupId): GroupNode[] {
    const map = this.#map();
    const group = map === undefined || this.#isLost(id) ? undefined : findGroup(map, id);
    const since = this.#environment.elapsed() - SUSPECT_MS;
    const rank = (node: GroupNode): number =>
      Math.max(this.#failedAt.get(addressKey(this.addressOf(node))) ?? since, since) -
      Number(node.name === group?.leader);
    // A new member has no address until its leader has met it.
    return (group?.nodes ?? []).filter((node) => this.addressOf(node).port !== 0).sort((a, b) => rank(a) - rank(b));
  }

  noteFailure(node: GroupNode): void {
    this.#failedAt.set(addressKey(this.addressOf(node)), this.#environment.elapsed());
  }

  /**
   * A new connection, logged in, for a caller that reads the replies itself. It is ended if its node goes silent
   * (silence.ts), for which `wait` says what it waits for. A relay has settings.
   */
  async dial(address: LinkAddress, wait: () => Wait, options: DialOptions = {}): Promise<Socket> {
    const { config, elapsed } = this.#environment;
    const began = elapsed();
    const silent = new AbortController();
    const opening = { address, isReplaceable: false, dialMs: 0, bytesRead: () => 0 };
    const opened = this.#silence.add({ ...opening, wait: () => 'owed', end: () => silent.abort() });
    try {
      const socket = await dial(config.current, address, this.#map()?.cluster ?? '', {
        ...options,
        signal: silent.signal,
      });
      const closed = this.#silence.add({
        ...{ address, wait, isReplaceable: options.settings !== undefined, dialMs: elapsed() - began },
        bytesRead: () => socket.bytesRead,
        end: () => {
          this.#failedAt.set(addressKey(address), elapsed());
          socket.destroy(new NoAnswer(true));
        },
      });
      return socket.once('close', closed);
    } catch (error) {
      throw new Unreachable(`${hostPortText(address)}: ${(error as Error).message}`);
    } finally {
      opened();
    }
  }

  #leads(address: LinkAddress): boolean {
    const map = this.#map();
    if (map !== this.#leaders.map) {
      const keysOf = ({ id, nodes, leader }: Group): [string, GroupId][] =>
        nodes.flatMap((node) => (node.name === leader ? [[addressKey(this.addressOf(node)), id]] : []));
      this.#leaders = { map, groups: new Map((map ? liveGroups(map) : []).flatMap(keysOf)) };
    }
    const group = this.#leaders.groups.get(addressKey(address));
    return group !== undefined && !this.#isLost(group);
  }

  /** Called periodically. */
  review(): void {
    this.#silence.review();
  }

  /** Sends a request to one node of a group. Only a node that is unreachable or loading is passed over. */
  callGroup(id: GroupId, words: readonly Word[], options: LinkOptions): Promise<Reply> {
    return this.#tryNodes(id, (node) => this.callNode(node, words, options));
  }

  /** Like `callGroup`, but also returns the link, for requests that must reach one process in order or fail. */
  converse(id: GroupId, words: readonly Word[], options: LinkOptions): Promise<[Reply, Link]> {
    return this.#tryNodes(id, async (node) => [
      await this.callNode(node, words, options),
      await this.#linkTo(this.addressOf(node), options),
    ]);
  }

  async #tryNodes<T>(id: GroupId, call: (node: GroupNode) => Promise<T>): Promise<T> {
    let last: Error = new Unreachable(`no node of group ${id} is known`);
    for (const node of this.nodesOf(id)) {
      try {
        return await call(node);
      } catch (error) {
        if (!(error instanceof Unreachable) && (error as ReplyError).code !== 'LOADING') throw error;
        last = error as Error;
      }
    }
    throw last;
  }

  async callNode(node: GroupNode, words: readonly Word[], options: LinkOptions): Promise<Reply> {
    try {
      return await this.callAddress(this.addressOf(node), words, options);
    } catch (error) {
      if (!(error instanceof ReplyError)) this.noteFailure(node);
      throw error;
    }
  }

  async callAddress(address: LinkAddress, words: readonly Word[], options: LinkOptions): Promise<Reply> {
    return (await this.#linkTo(address, options)).call(words, options);
  }

  #linkTo(address: LinkAddress, { purpose }: LinkOptions): Promise<Link> {
    const key = `${purpose} ${addressKey(address)}`;
    return this.#links.get(key) ?? this.#open(key, address);
  }

  #open(key: string, address: LinkAddress): Promise<Link> {
    if (this.#isClosed) return Promise.reject(new Unreachable('this node is stopping'));
    const forget = (): void => void this.#links.delete(key);
    let link: Link | undefined;
    const opened = this.dial(address, () => (link?.isWaiting ? 'owed' : 'none')).then((socket) => {
      link = new Link(socket.once('close', forget));
      return link;
    });
    opened.catch(forget);
    this.#links.set(key, opened);
    return opened;
  }

  close(): void {
    this.#isClosed = true;
    for (const opened of this.#links.values()) opened.then((link) => link.close()).catch(() => {});
  }
}
