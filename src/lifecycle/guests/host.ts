/**
 * Starts and ends a node's guests (docs/internals/partitioning.md). The map says which there are to be. Those on disk
 * start without it, because after a restart of all nodes no group has a quorum without its guests.
 */
import type { User } from '../../acceptor/acl/user.js';
import type { Connection } from '../../acceptor/connection/connection.js';
import type { Config } from '../../config/index.js';
import type { GuestSummary, Guests } from '../../coordinator/partition/guests.js';
import { seatOf } from '../../coordinator/partition/membership/join-protocol.js';
import { memoryLimitOf } from '../../coordinator/partition/plan/memory.js';
import type { View } from '../../coordinator/partition/plan/view.js';
import {
  type ClusterMap,
  findGroup,
  type Group,
  type GroupId,
  liveGroups,
} from '../../coordinator/partition/protocol/map.js';
import { isGuest } from '../../rings/messages/guest-address.js';
import { GOSSIP_MS } from '../../rings/messages/trouble.js';
import { collectGarbage } from '../../shards/wasm/collect-garbage.js';
import { type Place, readPlace, writePlace } from '../place/place-file.js';
import { peersOf, provesLeft } from '../place/watch.js';
import type { Server, ServerOptions } from '../server.js';
import type { ServerParts } from '../wiring/index.js';
import { deleteGuest, finishDeleting, guestDirectory, storedGuests } from './files.js';
import { Guest } from './guest.js';

/** The pause after a guest has failed to start or to be deleted. */
const RETRY_MS = 10_000;
/** An ended guest's memory is collected after these times. Its last timers refer to it for some seconds. */
const COLLECT_MS = [1500, 16_000];

export class Host implements Guests {
  readonly #options: ServerOptions;
  /** The node's own server. */
  #server: Server | undefined;
  readonly #guests = new Map<GroupId, Guest>();
  /** The groups that have a directory, with the place in it if that has been read. */
  readonly #stored = new Map<GroupId, Place | undefined>();
  /** At most one for each group. */
  readonly #tasks = new Map<GroupId, Promise<void>>();
  readonly #retryAt = new Map<GroupId, number>();
  /** Undefined without guests. */
  #view: View | undefined;
  #viewedAt = Number.NEGATIVE_INFINITY;
  #isStopped = false;
  haveCaughtUp = false;

  constructor(options: ServerOptions) {
    this.#options = options;
  }

  get #parts(): ServerParts {
    return (this.#server as Server).parts;
  }

  get servers(): ServerParts[] {
    return Array.from(this.#guests.values(), ({ server }) => server.parts);
  }

  /** Called once the node's own server listens for peers. */
  attach(server: Server): void {
    const { groups, access, config } = server.parts;
    for (const group of storedGuests(config.current)) this.#stored.set(group, undefined);
    this.#server = server;
    groups.guests = this;
    access.onChanged((user) => this.#dismiss(user));
    finishDeleting(config.current).catch(() => {});
    this.review();
  }

  /** Called periodically. */
  review(): void {
    const server = this.#server;
    if (server === undefined || server.isStopping || this.#isStopped) return;
    const invited = this.#invitations();
    for (const group of new Set([...this.#stored.keys(), ...(invited?.keys() ?? [])]))
      this.#reviewGuest(group, invited?.get(group));
    for (const guest of this.#guests.values()) guest.follow();
    this.#shareMemory(server);
    const isDone = (group: GroupId): boolean => this.#guests.get(group)?.hasCaughtUp ?? this.#retryAt.has(group);
    const isKnown = invited !== undefined || !server.parts.gate.isLoading;
    this.haveCaughtUp ||= isKnown && [...(invited?.keys() ?? [])].every(isDone);
  }

  /** The groups that list this node as a guest. Undefined while the log is replayed: the map is then an old one. */
  #invitations(): Map<GroupId, Group> | undefined {
    const { groups, gate, config } = this.#parts;
    if (groups.map === undefined || gate.isLoading) return undefined;
    const isInvited = ({ id, nodes }: Group): boolean =>
      id !== groups.state?.id && nodes.some((node) => node.name === config.current.nodeId && isGuest(node));
    return new Map(liveGroups(groups.map).flatMap((group) => (isInvited(group) ? [[group.id, group]] : [])));
  }

  #reviewGuest(id: GroupId, invitation: Group | undefined): void {
    const { elapsed } = this.#parts;
    if (this.#tasks.has(id) || elapsed() < (this.#retryAt.get(id) ?? 0)) return;
    const place = this.#stored.get(id);
    const hasEnded = this.#guests.get(id)?.server.parts.groups.standing.incarnation?.hasEnded === true;
    if (hasEnded || (place !== undefined && this.#hasLeft(place))) this.#run(id, 'be deleted', this.#delete(id));
    else if (!this.#guests.has(id)) this.#run(id, 'start', this.#start(id, invitation));
    else if (invitation !== undefined && invitation.version > (place?.seat?.version ?? 0))
      this.#run(id, 'store its place', this.#store(invitation));
  }

  /** The end of a group must be in another group's log first. Until then, its members are all that know of it. */
  #hasLeft({ name, seat, cluster }: Place): boolean {
    const { map, state } = this.#parts.groups;
    if (map?.cluster !== cluster || state === undefined || seat === undefined) return false;
    return provesLeft(findGroup(map, seat.group)?.isRetired === false ? map : state.map, name, seat, true);
  }

  #run(group: GroupId, what: string, task: Promise<unknown>): void {
    const { log, elapsed } = this.#parts;
    const failed = ({ message }: Error): void => {
      this.#retryAt.set(group, elapsed() + RETRY_MS);
      log.warning(`This node's guest of group ${group} can't ${what}: ${message}`, {
        action: `free space or mend the disk. Without ${this.#configOf(group).dir}, the guest fetches its data anew`,
      });
    };
    const ended = task.then(() => void this.#retryAt.delete(group), failed).then(() => void this.#tasks.delete(group));
    this.#tasks.set(group, ended);
  }

  #configOf(group: GroupId): Config {
    const { current } = this.#parts.config;
    return { ...current, dir: guestDirectory(current, group) };
  }

  async #store(group: Group): Promise<Place> {
    const { groups, config } = this.#parts;
    const { cluster, replicas } = groups.map as ClusterMap;
    const seat = seatOf(group);
    const name = config.current.nodeId;
    const place: Place = { origin: 'join', name, peers: peersOf(group), replicas, cluster, seat, members: [] };
    await writePlace(this.#configOf(group.id), place);
    this.#stored.set(group.id, place);
    return place;
  }

  async #start(id: GroupId, invitation: Group | undefined): Promise<void> {
    const { config, log } = this.#parts;
    const place = readPlace(this.#configOf(id)) ?? (invitation && (await this.#store(invitation)));
    // Without a place, the directory has no log either.
    if (place === undefined) return void this.#stored.delete(id);
    if (place.name !== config.current.nodeId) throw new Error(`it belongs to node ${place.name}`);
    this.#stored.set(id, place);
    if (this.#hasLeft(place)) return;
    const guest = await Guest.start(id, place, this.#server as Server, this.#options);
    this.#guests.set(id, guest);
    log.notice('This node is a guest in a group', { group: id });
    this.review();
  }

  async #delete(id: GroupId): Promise<void> {
    const { config, log } = this.#parts;
    const guest = this.#guests.get(id);
    this.#guests.delete(id);
    await guest?.stop();
    for (const ms of COLLECT_MS) setTimeout(collectGarbage, ms).unref();
    await deleteGuest(config.current, id);
    this.#stored.delete(id);
    log.notice('This node is no longer a guest in a group, and has deleted its copy', { group: id });
  }

  #shareMemory(own: Server): void {
    const { groups, config, counters, elapsed } = own.parts;
    const servers = [own.parts, ...this.servers];
    const used = servers.reduce((sum, one) => sum + one.counters.usedBytes, 0);
    counters.guestBytes = used - counters.usedBytes;
    if (elapsed() - this.#viewedAt >= GOSSIP_MS) {
      this.#view = servers.length === 1 ? undefined : (groups.view() ?? this.#view);
      this.#viewedAt = elapsed();
    }
    const view = this.#view;
    for (const one of servers) {
      const id = one.groups.state?.id ?? '';
      const others = used - one.counters.usedBytes;
      one.config.shareMemory(view ? memoryLimitOf(view, id, config.current.maxmemory, others) : Infinity);
    }
  }

  /** The guests have cached the user's rights. */
  #dismiss(user: User): void {
    for (const { server } of this.#guests.values()) {
      const { clients, access, slices } = server.parts;
      for (const client of clients) if (client.connection.user === user) clients.close(client);
      void slices.run(access.forget(new Set([user])));
    }
  }

  get hasFailedLog(): boolean {
    return [...this.#guests.values()].some(({ server }) => server.parts.gate.isBroken);
  }

  list(): GuestSummary[] {
    return [...this.#guests.values()].map(({ group, server: { parts } }) => ({
      group,
      role: parts.cluster.status?.role ?? 'learner',
      peers: parts.cluster.status?.peers ?? [],
      usedBytes: parts.counters.usedBytes,
      missCurve: parts.missCurve,
    }));
  }

  admit(group: GroupId, connection: Connection): boolean {
    const guest = this.#isStopped ? undefined : this.#guests.get(group);
    guest?.admit(connection);
    return guest !== undefined;
  }

  reloadTls(): void {
    for (const { server } of this.#guests.values()) server.reloadTls();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#tasks.values());
    await Promise.all([...this.#guests.values()].map((guest) => guest.stop()));
  }
}
