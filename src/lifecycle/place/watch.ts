/**
 * Keeps a running node's place file up to date, and detects the node's removal from the cluster. Its own log may
 * never show that, because a removed node gets no more entries.
 */

import { assert } from '../../base/assert.js';
import { formatPeers, parseJoin } from '../../config/peers.js';
import type { News } from '../../coordinator/partition/gossip.js';
import type { LinkAddress } from '../../coordinator/partition/links/dial.js';
import { type Seat, seatOf } from '../../coordinator/partition/membership/join-protocol.js';
import {
  binsOf,
  type ClusterMap,
  findGroup,
  type Group,
  groupIdOf,
  isOldFor,
  liveGroups,
  residentsOf,
} from '../../coordinator/partition/protocol/map.js';
import { checkMap } from '../../coordinator/partition/protocol/parse.js';
import type { ClusterDocument } from '../../coordinator/topology/document.js';
import { isGuest } from '../../rings/messages/guest-address.js';
import { isAcceptor } from '../../rings/messages/registers.js';
import { Beat } from '../beat.js';
import type { ServerParts } from '../wiring/index.js';
import { OriginWatch } from './origins.js';
import { type Place, writePlace } from './place-file.js';
import { adoptReplicas } from './replicas.js';

const REVIEW_MS = 250;
/** A learner without a commit for this long may have been removed. An idle leader's entries are more frequent. */
const QUIET_MS = 2500;

/** Whether `map` proves that nothing needs the log of node `name`, which had `seat` as a resident or as a guest. */
export function provesLeft(map: ClusterMap, name: string, seat: Seat, asGuest = false): boolean {
  const group = findGroup(map, seat.group);
  if (group === undefined) return isOldFor(map, seat);
  if (group.isRetired) return binsOf(map, group.id).length === 0;
  return group.version > seat.version && !lists(group, name, asGuest);
}

function lists({ nodes }: Group, name: string, asGuest = false): boolean {
  return nodes.some((node) => node.name === name && isGuest(node) === asGuest);
}

export class PlaceWatch {
  readonly #server: ServerParts;
  readonly #onFree: () => void;
  readonly #timer: Beat;
  readonly #origins: OriginWatch;
  #place: Place | undefined;
  /** The map that the place file reflects. */
  #remembered: ClusterMap | undefined;
  /** Whether this node was being drained when this run last saw it as a member. */
  #isDraining = false;
  #asked = 0;
  /** Since when the commit index has not risen, and how many peers have answered without a map meanwhile. */
  #quiet = { commit: -1, since: 0, answers: 0 };
  #review: Promise<void> | undefined;
  #writing: Promise<unknown> | undefined;
  #hasWarned = false;

  /** `onFree` is called when the node has lost its place without being drained. */
  constructor(server: ServerParts, place: Place | undefined, onFree: () => void) {
    this.#server = server;
    this.#place = place;
    this.#onFree = onFree;
    this.#origins = new OriginWatch(server, () => this.#place);
    this.#timer = new Beat(REVIEW_MS, () => {
      this.#origins.review();
      this.#review ??= this.#run().finally(() => {
        this.#review = undefined;
      });
    }).unref();
  }

  /** Resolves when the file is no longer being written. */
  async close(): Promise<void> {
    this.#timer.stop();
    this.#origins.close();
    await this.#writing;
  }

  async #run(): Promise<void> {
    assert(this.#place?.hasLeft !== true, 'a place that was left is not updated');
    const { groups, replication, config, log } = this.#server;
    const { map, state } = groups;
    const { isRecovered = false, status } = replication() ?? {};
    const { older } = groups.seniority;
    // A node that hands over looks like a drained one, but is expected back.
    if (groups.membership.isStopping) return;
    try {
      if (this.#place !== undefined && older.length !== (this.#place.older?.length ?? 0))
        await this.#store({ ...this.#place, older });
      if (isRecovered && map !== undefined && state !== undefined) {
        const group = findGroup(map, state.id) as Group;
        const isMember = !group.isRetired && lists(group, config.current.nodeId);
        if (isMember) this.#isDraining = group.draining.includes(config.current.nodeId);
        if (map !== this.#remembered) await this.#remember(map, group, isMember);
        if (isMember && status?.leader !== '') return;
      }
      if (this.#place?.seat === undefined) await this.#findSeat();
      if (await this.#hasLeft()) await this.#leave();
    } catch (error) {
      if (!this.#hasWarned)
        log.warning(`This node's place can't be stored: ${(error as Error).message}`, {
          action: "free space in 'dir', or mend its permissions or its disk",
        });
      this.#hasWarned = true;
    }
  }

  async #remember(map: ClusterMap, group: Group, isMember: boolean, wasMember = false): Promise<void> {
    const { config, groups } = this.#server;
    const { nodeId: name, peers } = config.current;
    adoptReplicas(this.#server, map.replicas);
    const known: Place = this.#place ?? { origin: 'options', name, peers, replicas: 0, cluster: '', members: [] };
    const others = liveGroups(map).flatMap((one) => residentsOf(one).filter((node) => node.name !== name));
    // Only a group's first node has a seat before the map lists it.
    const first = wasMember || known.origin === 'begin' ? { ...seatOf(group), version: 0 } : undefined;
    const place: Place = {
      ...known,
      peers: isMember && known.origin !== 'options' ? peersOf(group) : known.peers,
      replicas: map.replicas,
      cluster: map.cluster,
      seat: isMember ? seatOf(group) : (known.seat ?? first),
      members: others.map((node) => groups.links.addressOf(node)).filter(({ port }) => port !== 0),
    };
    if (JSON.stringify(place) !== JSON.stringify(this.#place)) await this.#store(place);
    this.#remembered = map;
  }

  /**
   * Gets the seat from a former peer's map, for a node that was removed before it learned of the partitioning.
   * Only a voter is told of its removal; a learner just gets no more entries.
   */
  async #findSeat(): Promise<void> {
    const { groups, replication, elapsed } = this.#server;
    const { status, clusterId = '' } = replication() ?? {};
    if (status === undefined) return;
    const { id, commitIndex: commit, isRemoved, role, peers } = status;
    if (commit !== this.#quiet.commit) this.#quiet = { commit, since: elapsed(), answers: 0 };
    const mayBeOut = isRemoved || (role === 'learner' && elapsed() - this.#quiet.since > QUIET_MS);
    if (!mayBeOut || this.#quiet.answers >= peers.length) return;
    const addresses = peers.flatMap(({ id: name, clientAddress: address, peerAddress, isVoter }) =>
      name === id ? [] : groups.links.addressOf({ name, address, peerAddress, isVoter }),
    );
    const news = await this.#askMap(this.#next(addresses.filter(({ port }) => port !== 0)));
    if (news === undefined) return;
    // A node that was removed from a cluster without a map stays out, also if that is partitioned later.
    if (news.map === undefined) return void this.#quiet.answers++;
    // A restarted node may not know its log's id. The cluster has the id of the group that was first partitioned.
    const group = findGroup(news.map, groupIdOf(clusterId || (isRemoved ? news.map.cluster : '')));
    if (group !== undefined && group.version !== 0 && !lists(group, id))
      await this.#remember(news.map, group, false, true);
  }

  /** One of `addresses`, in rotation. */
  #next(addresses: readonly LinkAddress[]): LinkAddress | undefined {
    return addresses[this.#asked++ % addresses.length];
  }

  async #ask<Reply>(address: LinkAddress, ...words: string[]): Promise<Reply> {
    const options = { purpose: 'place', isPrompt: true };
    return JSON.parse(String(await this.#server.groups.links.callAddress(address, words, options)));
  }

  /** Returns undefined if that node does not answer. */
  async #askMap(address: LinkAddress | undefined): Promise<News | undefined> {
    if (address === undefined) return undefined;
    try {
      const { map } = await this.#ask<News>(address, 'GROUP', 'GOSSIP', '');
      return { map: map && checkMap(map) };
    } catch {
      return undefined;
    }
  }

  /** A member is asked, because this node may have missed the last change of acceptors. */
  async #mayBeAcceptor(member: LinkAddress, name: string): Promise<boolean> {
    if (!this.#server.leaderless.hasRegisters) return false;
    return this.#ask<ClusterDocument>(member, 'RAFT', 'STATUS').then(
      ({ paxos }) => isAcceptor(paxos, name),
      () => true,
    );
  }

  /** Checks a peer's map for this node's removal. The local map is not enough: others must know before this node goes. */
  async #hasLeft(): Promise<boolean> {
    const { config, groups } = this.#server;
    if (this.#place?.seat === undefined) return false;
    const { name, cluster, seat, members } = this.#place;
    const address = this.#next([...members, ...parseJoin(config.current.join)]);
    const { map } = (await this.#askMap(address)) ?? {};
    if (address === undefined || map === undefined) return false;
    const isNeeded = this.#isDraining && liveGroups(map).some((group) => lists(group, name, true));
    // With the newer map, this node forwards its clients' requests to the new owners.
    groups.hear(map);
    if (map.cluster !== cluster || !provesLeft(map, name, seat) || isNeeded) return false;
    // A node that joins again keeps its registers. A drained one may be stopped for good.
    return !this.#isDraining || !(await this.#mayBeAcceptor(address, name));
  }

  async #leave(): Promise<void> {
    const { log, groups } = this.#server;
    await this.#store({ ...(this.#place as Place), hasLeft: true });
    this.#timer.stop();
    groups.membership.hasLeft = true;
    groups.membership.isDrained = this.#isDraining;
    if (this.#isDraining) log.notice('This node is drained and may be stopped. If it is started again, it joins anew');
    else this.#onFree();
  }

  async #store(place: Place): Promise<void> {
    // A stopping server may have released the directory lock to another process.
    if (this.#server.isStopping()) return;
    const written = writePlace(this.#server.config.current, place);
    this.#writing = written.catch(() => {});
    await written;
    this.#place = place;
  }
}

export function peersOf({ nodes }: Group): string {
  return formatPeers(nodes.map(({ name, peerAddress }) => ({ id: name, address: peerAddress })));
}
