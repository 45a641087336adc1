/** This node's links to other nodes, opened on demand. A node answers one link's requests in order, so each purpose has its own. */
import type { Socket } from 'node:net';
import { type Reply, ReplyError } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import type { Environment } from '../../../acceptor/environment.js';
import { hostPortText } from '../../../rings/messages/client-address.js';
import { guestGroupOf } from '../../../rings/messages/guest-address.js';
import { type ClusterMap, findGroup, type GroupId, type GroupNode } from '../protocol/map.js';
import { dial, type LinkAddress } from './dial.js';
import { type CallOptions, Link } from './link.js';

/** A node that has failed is tried last for this long. */
const SUSPECT_MS = 5000;

/** No connection could be opened, so the request has not run. */
export class Unreachable extends Error {}

export interface LinkOptions extends CallOptions {
  readonly purpose: string;
}

/** A node's guest may fail while the node works. */
function keyOf({ name, peerAddress }: GroupNode): string {
  return `${name} ${guestGroupOf(peerAddress)}`;
}

export class Links {
  readonly #environment: Environment;
  readonly #map: () => ClusterMap | undefined;
  /** By purpose and address. */
  readonly #links = new Map<string, Promise<Link>>();
  /** When each member last failed, by `keyOf`. */
  readonly #failedAt = new Map<string, number>();
  #isClosed = false;

  constructor(environment: Environment, map: () => ClusterMap | undefined) {
    this.#environment = environment;
    this.#map = map;
  }

  /** The address at which nodes reach each other. */
  addressOf({ address, peerAddress }: GroupNode): LinkAddress {
    const port = this.#environment.config.current.tlsCluster ? address.tlsPort : address.port;
    return { host: address.host, port, guest: guestGroupOf(peerAddress) };
  }

  /** A group's nodes in the order to try them: the leader first, unless it has just failed. */
  nodesOf(id: GroupId): GroupNode[] {
    const map = this.#map();
    const group = map && findGroup(map, id);
    const since = this.#environment.elapsed() - SUSPECT_MS;
    const rank = (node: GroupNode): number =>
      Math.max(this.#failedAt.get(keyOf(node)) ?? since, since) - Number(node.name === group?.leader);
    // A new member has no address until its leader has met it.
    return (group?.nodes ?? []).filter((node) => this.addressOf(node).port !== 0).sort((a, b) => rank(a) - rank(b));
  }

  noteFailure(node: GroupNode): void {
    this.#failedAt.set(keyOf(node), this.#environment.elapsed());
  }

  /** A new connection, logged in, for a caller that reads the replies itself. See `dial` for `lendsData`. */
  async dial(address: LinkAddress, settings: readonly Word[] = [], lendsData = false): Promise<Socket> {
    try {
      return await dial(this.#environment.config.current, address, this.#map()?.cluster ?? '', settings, lendsData);
    } catch (error) {
      throw new Unreachable(`${hostPortText(address)}: ${(error as Error).message}`);
    }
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
    const key = `${purpose} ${hostPortText(address)} ${address.guest}`;
    return this.#links.get(key) ?? this.#open(key, address);
  }

  #open(key: string, address: LinkAddress): Promise<Link> {
    if (this.#isClosed) return Promise.reject(new Unreachable('this node is stopping'));
    const forget = (): void => void this.#links.delete(key);
    const opened = this.dial(address).then((socket) => new Link(socket.once('close', forget)));
    opened.catch(forget);
    this.#links.set(key, opened);
    return opened;
  }

  close(): void {
    this.#isClosed = true;
    for (const opened of this.#links.values()) opened.then((link) => link.close()).catch(() => {});
  }
}
