/** This node's links to other nodes, opened on demand. A node answers one link's requests in order, so each purpose has its own. */

import type { Socket } from 'node:net';
import { type Reply, ReplyError } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import type { Environment } from '../../../acceptor/environment.js';
import { LOADING } from '../../../acceptor/scheduling/gate.js';
import { monotonic } from '../../../base/system/clocks.js';
import { TOO_OLD } from '../../../config/commands/levels.js';
import { hostPortText } from '../../../rings/messages/client-address.js';
import { guestGroupOf } from '../../../rings/messages/guest-address.js';
import { type FailureTimes, failureTimes } from '../../../rings/messages/trouble.js';
import { NOT_JOINED } from '../membership/join-protocol.js';
import { type ClusterMap, findGroup, type Group, type GroupId, type GroupNode, liveGroups } from '../protocol/map.js';
import { abort, type DialOptions, dial, type LinkAddress, NoAnswer, TooOld } from './dial.js';
import { type CallOptions, Link } from './link.js';
import { addressKey, Liveness } from './liveness.js';
import { awaitOutcomes, type BrokenLink } from './outcomes.js';
import { SilenceWatch, type Wait } from './silence.js';

/** Reviews are further apart only on a node that is stalled or rests. */
const STALL_MS = 300;

/** No connection could be opened, so the request has not run. */
export class Unreachable extends Error {}

export interface LinkOptions extends CallOptions {
  readonly purpose: string;
  /** A working node answers at once, so the wait counts as its silence. */
  readonly isPrompt?: boolean;
  /** The link outlasts a silence of its node for as long as that leads. */
  readonly isPatient?: boolean;
  /** Only for `callGroup`: it rejects when the request can no longer take effect (outcomes.ts). */
  readonly writes?: boolean;
}

export class Links {
  readonly #environment: Environment;
  readonly #map: () => ClusterMap | undefined;
  /** Whether a cluster without disks has given the group up. */
  readonly isLost: (group: GroupId) => boolean;
  /** By purpose and address. */
  readonly #links = new Map<string, Promise<Link>>();
  readonly liveness = new Liveness(monotonic, STALL_MS);
  /** The `addressKey`s with a probe under way. */
  readonly #probed = new Set<string>();
  readonly #silence = new SilenceWatch({
    liveness: this.liveness,
    leads: (address) => this.leads(address),
    probe: (address) => this.#probe(address),
    times: () => this.times,
  });
  /** A map's groups by the `addressKey` of their leaders. */
  #leaders: { readonly map?: ClusterMap | undefined; readonly groups: Map<string, GroupId> } = { groups: new Map() };
  #isClosed = false;

  constructor(environment: Environment, map: () => ClusterMap | undefined, isLost: (group: GroupId) => boolean) {
    this.#environment = environment;
    this.#map = map;
    this.isLost = isLost;
  }

  get times(): FailureTimes {
    return failureTimes(this.#environment.config.current);
  }

  /** The address at which nodes reach each other. */
  addressOf({ address, peerAddress }: GroupNode): LinkAddress {
    const port = this.#environment.config.current.tlsCluster ? address.tlsPort : address.port;
    return { host: address.host, port, guest: guestGroupOf(peerAddress) };
  }

  /** A group's nodes in the order to try them: the leader first, unless it has just failed. */
  nodesOf(id: GroupId): GroupNode[] {
    const map = this.#map();
    const group = map === undefined || this.isLost(id) ? undefined : findGroup(map, id);
    const { downMs } = this.times;
    const rank = (node: GroupNode): number =>
      Math.max(downMs - this.liveness.msSinceFailure(this.addressOf(node)), 0) - Number(node.name === group?.leader);
    // A new member has no address until its leader has met it.
    return (group?.nodes ?? []).filter((node) => this.addressOf(node).port !== 0).sort((a, b) => rank(a) - rank(b));
  }

  /** Whether a request should not wait for this node. If so, the node is probed. */
  hangs(node: GroupNode): boolean {
    const hangs = this.liveness.hangs(this.addressOf(node), this.times.unreachableMs);
    if (hangs) this.#probe(this.addressOf(node));
    return hangs;
  }

  #probe(address: LinkAddress): void {
    const key = addressKey(address);
    if (this.#probed.has(key)) return;
    this.#probed.add(key);
    const options = { purpose: 'probe', isPrompt: true };
    void Promise.allSettled([this.callAddress(address, ['PING'], options)]).then(() => this.#probed.delete(key));
  }

  /** A member that loads is alive, but serves nothing. */
  #noteError(address: LinkAddress, error: Error): void {
    const isLoading = error.message === LOADING;
    const isAnswer = error instanceof ReplyError && error.message !== NOT_JOINED;
    if (isLoading || !isAnswer) this.liveness.noteFailure(address, !(error instanceof NoAnswer));
    if (isLoading || isAnswer) this.liveness.noteAnswer(address);
  }

  /** Resolves when the writes on a link are in a log, or never will be. */
  awaitOutcomes(broken: BrokenLink): Promise<void> {
    const ports = {
      ...{ config: () => this.#environment.config.current, liveness: this.liveness, isLost: this.isLost },
      map: () => (this.#isClosed ? undefined : this.#map()),
      addressOf: (node: GroupNode) => this.addressOf(node),
    };
    return awaitOutcomes(ports, broken);
  }

  /**
   * A new connection, logged in, for a caller that reads the replies itself. It is ended if its node goes silent
   * (silence.ts), for which `wait` says what it waits for. A relay has settings.
   */
  async dial(address: LinkAddress, wait: () => Wait, options: DialOptions, end = abort): Promise<Socket> {
    const { config, elapsed, log } = this.#environment;
    const began = elapsed();
    const silent = new AbortController();
    const opening = { address, isReplaceable: false, dialMs: 0, bytesRead: () => 0 };
    const opened = this.#silence.add({ ...opening, wait: () => 'owed', end: () => silent.abort() });
    try {
      const cluster = this.#map()?.cluster ?? '';
      const socket = await dial(config.current, address, cluster, { ...options, signal: silent.signal });
      const closed = this.#silence.add({
        ...{ address, wait, isReplaceable: options.settings !== undefined, dialMs: elapsed() - began },
        bytesRead: () => socket.bytesRead,
        end: () => {
          this.liveness.noteFailure(address);
          end(socket);
        },
      });
      this.liveness.noteAnswer(address);
      return socket.once('close', closed);
    } catch (error) {
      this.#noteError(address, error as Error);
      if (error instanceof TooOld) log.warningOnce(`a node ${TOO_OLD}`, { address: hostPortText(address) });
      throw new Unreachable(`${hostPortText(address)}: ${(error as Error).message}`, { cause: error });
    } finally {
      opened();
    }
  }

  leads(address: LinkAddress): boolean {
    const map = this.#map();
    if (map !== this.#leaders.map) {
      const keysOf = ({ id, nodes, leader }: Group): [string, GroupId][] =>
        nodes.flatMap((node) => (node.name === leader ? [[addressKey(this.addressOf(node)), id]] : []));
      this.#leaders = { map, groups: new Map((map ? liveGroups(map) : []).flatMap(keysOf)) };
    }
    const group = this.#leaders.groups.get(addressKey(address));
    return group !== undefined && !this.isLost(group);
  }

  /** Called periodically. */
  review(): void {
    this.#silence.review();
  }

  /** Sends a request to one node of a group. Only a node that is unreachable or loading is passed over. */
  callGroup(id: GroupId, words: readonly Word[], options: LinkOptions): Promise<Reply> {
    return this.#tryNodes(id, (node) =>
      options.writes === true ? this.#write(id, node, words, options) : this.callNode(node, words, options),
    );
  }

  async #write(group: GroupId, node: GroupNode, words: readonly Word[], options: LinkOptions): Promise<Reply> {
    const address = this.addressOf(node);
    const link = await this.#linkTo(address, options);
    const led = this.leads(address);
    try {
      return await this.#call(address, link, words, options);
    } catch (error) {
      if (!(error instanceof ReplyError)) await this.awaitOutcomes({ group, node, ticket: link.ticket, led });
      throw error;
    }
  }

  /** Like `callGroup`, but also returns the link, for requests that must reach one process in order or fail. */
  converse(id: GroupId, words: readonly Word[], options: LinkOptions): Promise<[Reply, Link]> {
    return this.#tryNodes(id, async (node) => [
      await this.callNode(node, words, options),
      await this.#linkTo(this.addressOf(node), options),
    ]);
  }

  async #tryNodes<T>(id: GroupId, call: (node: GroupNode) => Promise<T>): Promise<T> {
    let last: Error | undefined;
    for (const node of this.nodesOf(id)) {
      try {
        if (this.hangs(node)) throw new Unreachable(`${hostPortText(this.addressOf(node))}: no answer`);
        return await call(node);
      } catch (error) {
        if (!(error instanceof Unreachable) && (error as ReplyError).code !== 'LOADING') throw error;
        last = error as Error;
      }
    }
    throw last ?? new Unreachable(`no node of group ${id} is known`);
  }

  callNode(node: GroupNode, words: readonly Word[], options: LinkOptions): Promise<Reply> {
    return this.callAddress(this.addressOf(node), words, options);
  }

  async callAddress(address: LinkAddress, words: readonly Word[], options: LinkOptions): Promise<Reply> {
    if (options.isPrompt === true) this.liveness.noteAsked(address);
    const limit = options.isPrompt === true ? { timeoutMs: this.times.answerMs } : {};
    return this.#call(address, await this.#linkTo(address, options), words, { ...limit, ...options });
  }

  async #call(address: LinkAddress, link: Link, words: readonly Word[], options: CallOptions): Promise<Reply> {
    try {
      const reply = await link.call(words, options);
      this.liveness.noteAnswer(address);
      return reply;
    } catch (error) {
      this.#noteError(address, error as Error);
      throw error;
    }
  }

  #linkTo(address: LinkAddress, { purpose, isPatient }: LinkOptions): Promise<Link> {
    const key = `${purpose} ${addressKey(address)}`;
    return this.#links.get(key) ?? this.#open(key, address, isPatient === true ? 'patient' : 'owed');
  }

  #open(key: string, address: LinkAddress, wait: Wait): Promise<Link> {
    if (this.#isClosed) return Promise.reject(new Unreachable('this node is stopping'));
    const forget = (): void => void this.#links.delete(key);
    let link: Link | undefined;
    const opened = this.dial(
      address,
      () => (link?.isWaiting ? wait : 'none'),
      {},
      () => link?.giveUp(),
    ).then((socket) => {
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
