/** Compares this node's origin with those at the addresses in `join` (partition/membership/seniority.ts). */
import { debugAssert } from '../../base/assert.js';
import { OTHER_SECRET } from '../../config/cluster-secret.js';
import { parseJoin, parsePeers } from '../../config/peers.js';
import { type Origin, parseOrigin } from '../../coordinator/partition/membership/seniority.js';
import { liveGroups, residentsOf } from '../../coordinator/partition/protocol/map.js';
import { type HostPort, hostPortText, NOWHERE } from '../../rings/messages/client-address.js';
import { hostAddressOf } from '../../rings/messages/guest-address.js';
import type { ServerParts } from '../wiring/index.js';
import { contact } from './contacts.js';
import { addressesOf } from './identity.js';
import type { Place } from './place-file.js';

/** The pause between two requests, regardless of the number of addresses. */
const PAUSE_MS = 1000;
/** A node of this cluster is not asked again for this long. */
const TRUST_MS = 30_000;

export class OriginWatch {
  readonly #server: ServerParts;
  readonly #place: () => Place | undefined;
  /** For each trusted address, as text: the time at which it is asked again. */
  readonly #trusted = new Map<string, number>();
  /** For each entry of `join`: its addresses from the last successful DNS lookup. */
  readonly #found = new Map<string, readonly HostPort[]>();
  /** The addresses that remain in the current pass. */
  #due: HostPort[] = [];
  #dueAt = 0;
  #isClosed = false;

  constructor(server: ServerParts, place: () => Place | undefined) {
    this.#server = server;
    this.#place = place;
    debugAssert(server.groups.seniority.describe === undefined, 'a server has one watch at a time');
    server.groups.seniority.describe = () => this.#describe();
  }

  /** This node's origin. Without a quorum it has no map, so the members also come from its place. */
  #describe(): Omit<Origin, 'foundedAt' | 'older' | 'join'> {
    const { groups, config, cluster } = this.#server;
    const { peers = '', cluster: id = '' } = this.#place() ?? {};
    const { nodeId, join, clusterName } = config.current;
    const residents = groups.map === undefined ? [] : liveGroups(groups.map).flatMap(residentsOf);
    const members = residents.map(({ name, peerAddress }) => ({ id: name, address: peerAddress }));
    const nodes = [...members, ...(peers === '' ? [] : parsePeers(peers))];
    const own = cluster.status?.peers.find((peer) => peer.id === nodeId)?.clientAddress ?? NOWHERE;
    // Without disks, a cluster that has no lease may have ended for good.
    const isAlive = !groups.membership.hasLeft && groups.standing.incarnation?.hasLease !== false;
    return {
      cluster: isAlive ? id : '',
      name: nodeId,
      clusterName,
      listed: [...new Set(this.#listed(join))],
      address: { host: own.host, port: config.current.tlsCluster ? own.tlsPort : own.port },
      nodes: [...new Set(nodes.map(({ id: name, address }) => `${name}=${hostAddressOf(address)}`))],
    };
  }

  /** The addresses in `join`. An unresolved name counts as one, but matches no address of another cluster. */
  #listed(join: string): string[] {
    const unknown = (entry: string): string => `${entry} of ${this.#server.runId}`;
    return parseJoin(join)
      .map(hostPortText)
      .flatMap((entry) => this.#found.get(entry)?.map(hostPortText) ?? unknown(entry));
  }

  /** Asks the next address if that is due. Call periodically. */
  review(): void {
    const { config, groups, elapsed } = this.#server;
    if (elapsed() < this.#dueAt || (config.current.join === '' && groups.seniority.older.length === 0)) return;
    this.#dueAt = Number.POSITIVE_INFINITY;
    void this.#askNext().then(() => {
      this.#dueAt = elapsed() + PAUSE_MS;
    });
  }

  async #askNext(): Promise<void> {
    if (this.#due.length === 0) this.#due = await this.#nextPass();
    const address = this.#due.shift();
    // Errors are ignored: the address may have no node.
    if (address !== undefined) await this.#ask(address).catch(() => {});
  }

  async #nextPass(): Promise<HostPort[]> {
    const { config, groups, elapsed } = this.#server;
    for (const [text, until] of this.#trusted) if (until <= elapsed()) this.#trusted.delete(text);
    const isDue = (address: HostPort): boolean => !this.#trusted.has(hostPortText(address));
    const listed = await Promise.all(
      parseJoin(config.current.join)
        .filter(isDue)
        .map(async (entry) => {
          const addresses = (await addressesOf(entry.host).catch(() => [])).map((host) => ({ ...entry, host }));
          if (addresses.length !== 0) this.#found.set(hostPortText(entry), addresses);
          // Trusting the name as well saves its DNS lookups.
          if (addresses.length !== 0 && !addresses.some(isDue)) this.#trust(entry);
          return addresses.filter(isDue);
        }),
    );
    return [...groups.seniority.older, ...listed.flat()];
  }

  #trust(address: HostPort): void {
    this.#trusted.set(hostPortText(address), this.#server.elapsed() + TRUST_MS);
  }

  async #ask(address: HostPort): Promise<void> {
    const { config, groups } = this.#server;
    const { origin } = groups.seniority;
    const found = origin.cluster === '' ? undefined : await contact(config.current, address, false);
    if (found === undefined) return;
    if ('kind' in found) {
      if (found.reason.endsWith(OTHER_SECRET)) groups.seniority.hear(undefined, address);
      return;
    }
    const reply = await found.link
      .call(['GROUP', 'ORIGIN', JSON.stringify(origin)], { timeoutMs: groups.links.times.answerMs })
      .finally(() => found.link.close());
    const other = parseOrigin(String(reply));
    if (this.#isClosed) return;
    groups.seniority.hear(other, address);
    if (other.cluster !== origin.cluster) return;
    this.#trust(address);
    if (origin.older.length === 0) this.#due.push(...other.older);
  }

  close(): void {
    this.#isClosed = true;
    this.#server.groups.seniority.describe = undefined;
  }
}
