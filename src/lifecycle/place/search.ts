/** Finds a place for a node that has no log, by GROUP JOIN (partition/membership/joins.ts). */

import { setTimeout as after } from 'node:timers/promises';
import type { Environment } from '../../acceptor/environment.js';
import type { Lifecycle } from '../../acceptor/lifecycle.js';
import { isOwnHost } from '../../acceptor/sockets/free-port.js';
import { debugAssert } from '../../base/assert.js';
import { majorityOf } from '../../base/majority.js';
import { formatPeers, parseJoin, peerAddressOf } from '../../config/peers.js';
import {
  describeSecrets,
  type JoinReply,
  type JoinRequest,
} from '../../coordinator/partition/membership/join-protocol.js';
import type { ClusterParts } from '../../coordinator/topology/parts.js';
import { type HostPort, hostPortOf, hostPortText } from '../../rings/messages/client-address.js';
import { DEFAULT_REPLICAS } from '../../rings/messages/peer-address.js';
import { type Contact, contact, contactAll, type Setback, setback, setbackOf } from './contacts.js';
import { clientPortOf, defaultName, peerPortOf, reachableHost } from './identity.js';
import type { Place } from './place-file.js';

const RETRY_MS = 250;
/** The timeout of GROUP JOIN. It is long, because a leader admits one node at a time. */
const ANSWER_MS = 30_000;
const REFERRALS_MAX = 4;
/** Before it founds a cluster, a node waits this long for the others behind a shared name. */
const SHARED_NAME_MS = 3000;
/** A shorter wait is not logged, because it is normal for nodes that start together. */
const QUIET_MS = 3000;
const REPEAT_LINE_MS = 60_000;

type Parts = Environment & Lifecycle & Pick<ClusterParts, 'groups'>;
type Unplaced = Extract<JoinReply, { type: 'unplaced' }> & Pick<Contact, 'address' | 'local'>;
/** One round's results, other than a place, for the addresses of one entry of `join`. */
type Findings = (Setback | Unplaced)[];

/**
 * Counts the unplaced nodes that answer, and all listed nodes, of which the absent ones may have a cluster. A name with
 * IPv4 and IPv6 addresses counts only its larger family. Nodes that have asked this one count as answering, because a
 * load balancer in the list routes to none of them yet.
 */
function attendanceOf(
  found: readonly Findings[],
  asking: readonly string[],
): { readonly answering: number; readonly listed: number } {
  const runsOf = (findings: Findings): number =>
    new Set(findings.flatMap((one) => ('type' in one ? one.run : []))).size;
  const absent = found.flatMap((findings) => {
    const ofFamily = (isV6: boolean): Findings => findings.filter(({ address }) => address.host.includes(':') === isV6);
    const all = ofFamily(true).length > ofFamily(false).length ? ofFamily(true) : ofFamily(false);
    const silent = all.filter((one) => 'kind' in one).map(({ address }) => hostPortText(address));
    return silent.slice(0, Math.max(0, all.length - runsOf(findings)));
  });
  const isFound = (name: string): boolean => found.flat().some((one) => 'type' in one && one.name === name);
  const answering = runsOf(found.flat()) + asking.filter((name) => !isFound(name)).length;
  return { answering, listed: answering + new Set(absent).size };
}

function setbackIn(found: readonly Findings[], kind: Setback['kind']): Setback | undefined {
  return found.flat().find((one): one is Setback => 'kind' in one && one.kind === kind);
}

export class Search {
  readonly name: string;
  readonly #server: Parts;
  /** The node's last place. */
  readonly #former: Place | undefined;
  readonly #signal: AbortSignal;
  readonly #port: number;
  #peerPort = 0;
  #isAsking = false;
  /** When each line was last logged. */
  readonly #said = new Map<string, number>();

  constructor(server: Parts, former: Place | undefined, signal: AbortSignal) {
    this.#server = server;
    this.#former = former;
    this.#signal = signal;
    this.#port = clientPortOf(server);
    this.name = server.config.current.nodeId || former?.name || defaultName(this.#port);
  }

  /** Retries until this node has a place. Rejects if the cluster refuses this node. */
  async run(): Promise<Place> {
    const { config, elapsed } = this.#server;
    const entries = [...parseJoin(config.current.join), ...(this.#former?.members ?? [])];
    if (entries.length === 0) return this.found(this.name);
    for (const since = elapsed(); ; await this.#pause()) {
      const contacts = await Promise.all(entries.map((entry) => contactAll(config.current, entry)));
      const found = await this.#askAll(contacts);
      if (!Array.isArray(found)) return found;
      const waiting = setbackIn(found, 'waiting');
      const refusal = setbackIn(found, 'refused');
      // While other unplaced nodes answer, a refusal is not final: it may come from a foreign node at a reused address.
      const hasCompany = found.flat().some((one) => 'type' in one && one.name !== this.name);
      if (refusal !== undefined && waiting === undefined && !hasCompany)
        throw new Error(`can't join ${refusal.reason}`);
      const self = this.#founderIn(found, elapsed() - since);
      const { answering, listed } = attendanceOf(found, this.#asking);
      if (self !== undefined && answering >= majorityOf(listed)) return this.found(this.name, self.local);
      const absence =
        self === undefined
          ? `no member answers at ${entries.map(hostPortText).join(', ')}`
          : `a new cluster needs ${majorityOf(listed)} of the ${listed} nodes in 'join', and has ${answering}`;
      const reason = (refusal ?? waiting)?.reason ?? absence;
      if (elapsed() - since > QUIET_MS) {
        this.#say(`This node can't join yet: ${reason}`, "if this lasts, check 'join' and that those nodes run");
      }
    }
  }

  /** One attempt, for a node that is in a roster with the nodes at these addresses. Rejects if they refuse it. */
  async ask(addresses: readonly HostPort[]): Promise<Place | undefined> {
    const contacts = await Promise.all(addresses.map((address) => contact(this.#server.config.current, address)));
    const found = await this.#askAll([contacts]);
    if (!Array.isArray(found)) return { ...found, members: [...found.members, ...addresses] };
    const refusal = setbackIn(found, 'refused');
    if (refusal !== undefined && setbackIn(found, 'waiting') === undefined)
      throw new Error(`can't join ${refusal.reason}`);
    await this.#pause();
    return undefined;
  }

  /** The place of a cluster's first node. */
  async found(name: string, local?: string): Promise<Place> {
    const peers = `${name}=${await this.#peerAddress(local)}`;
    return { origin: 'found', name, peers, replicas: this.#replicas, cluster: '', foundedAt: Date.now(), members: [] };
  }

  /** Waits until the name `host` resolves to this machine. An IP address is not checked, and fails when it is bound. */
  async awaitHost(host: string): Promise<void> {
    while (/^[^:]*[a-z][^:]*$/i.test(host) && !(await isOwnHost(host))) {
      this.#say(`This node waits until the name ${host} leads to this machine`, 'if this lasts, check its DNS record');
      await this.#pause();
    }
  }

  get #asking(): string[] {
    const { groups, elapsed } = this.#server;
    return [...groups.membership.applicants].flatMap(([name, at]) =>
      elapsed() - at < groups.links.times.downMs ? name : [],
    );
  }

  get #replicas(): number {
    return this.#server.config.current.replicas || this.#former?.replicas || DEFAULT_REPLICAS;
  }

  /** Asks the contacts one at a time, because two members might assign two places. */
  async #askAll(contacts: readonly (readonly (Contact | Setback)[])[]): Promise<Place | Findings[]> {
    try {
      const all: Findings[] = [];
      for (const ofEntry of contacts) {
        const findings: Findings = [];
        all.push(findings);
        for (const one of ofEntry) {
          const outcome = 'link' in one ? await this.#ask(one, REFERRALS_MAX) : one;
          if ('origin' in outcome) return outcome;
          findings.push(outcome);
        }
      }
      return all;
    } finally {
      for (const one of contacts.flat()) if ('link' in one) one.link.close();
    }
  }

  async #ask({ address, link, local }: Contact, referrals: number): Promise<Place | Setback | Unplaced> {
    const request = await this.#request(local);
    let reply: JoinReply;
    debugAssert(!this.#isAsking, 'one GROUP JOIN is in flight');
    this.#isAsking = true;
    try {
      reply = JSON.parse(String(await link.call(['GROUP', 'JOIN', JSON.stringify(request)], { timeoutMs: ANSWER_MS })));
    } catch (error) {
      return setbackOf(this.#server.config.current, address, error as Error);
    } finally {
      this.#isAsking = false;
    }
    const { name, peerAddress } = request;
    const common = { name, replicas: this.#replicas, members: [{ host: address.host, port: address.port }] };
    switch (reply.type) {
      case 'unplaced':
        return { ...reply, address, local };
      case 'ask':
        return referrals === 0
          ? setback('waiting', address, 'its groups are changing')
          : this.#follow(reply, referrals);
      case 'begin':
      case 'member': {
        const place = { ...common, cluster: reply.cluster, foundedAt: reply.foundedAt };
        if (reply.type === 'begin') return { ...place, origin: 'begin', peers: `${name}=${peerAddress}` };
        return { ...place, origin: 'join', peers: formatPeers(reply.peers), seat: reply.seat };
      }
      default:
        return setback(reply.type === 'refused' ? 'refused' : 'waiting', address, reply.reason);
    }
  }

  /** Follows a member's referral. It proves that a cluster exists, so an absent or unplaced node there means waiting. */
  async #follow({ address }: Extract<JoinReply, { type: 'ask' }>, referrals: number): Promise<Place | Setback> {
    const next = await contact(this.#server.config.current, address);
    const outcome = 'link' in next ? await this.#ask(next, referrals - 1).finally(() => next.link.close()) : next;
    if ('type' in outcome) return setback('waiting', address, 'it has no place itself');
    return 'kind' in outcome && outcome.kind !== 'refused' ? { ...outcome, kind: 'waiting' } : outcome;
  }

  /** This node's own reply at the first entry of `join`, if it is the one to found the cluster. */
  #founderIn(found: readonly Findings[], waitedMs: number): Unplaced | undefined {
    const { config, runId, groups } = this.#server;
    if (config.current.join === '' || this.#former?.cluster) return undefined;
    const isNoMember = (one: Findings[number]): boolean =>
      'kind' in one
        ? one.kind === 'absent' || (one.kind === 'silent' && waitedMs > groups.links.times.patienceMs)
        : !one.knowsCluster;
    const first = (found[0] ?? []).filter((one) => 'type' in one);
    const others = first.filter(({ run }) => run !== runId);
    const isFirst = others.length === 0 || (waitedMs > SHARED_NAME_MS && others.every(({ name }) => name > this.name));
    return isFirst && found.flat().every(isNoMember) ? first.find(({ run }) => run === runId) : undefined;
  }

  async #request(local: string | undefined): Promise<JoinRequest> {
    const { current } = this.#server.config;
    const { clusterName, databases, clusterAnnounceIp, clusterAnnouncePort, clusterAnnounceTlsPort } = current;
    const peerAddress = await this.#peerAddress(local);
    const address = {
      host: clusterAnnounceIp || hostPortOf(peerAddress).host,
      port: (current.tlsCluster ? clusterAnnounceTlsPort : clusterAnnouncePort) || this.#port,
    };
    const { name } = this;
    const secret = describeSecrets(current, name);
    return {
      name,
      peerAddress,
      address,
      clusterName,
      databases,
      leaderlessDatabase: current.leaderlessDatabase,
      storage: current.clusterStorage,
      join: current.join,
      zone: current.availabilityZone,
      cluster: this.#former?.cluster ?? '',
      secret,
    };
  }

  async #peerAddress(local: string | undefined): Promise<string> {
    const { config, addresses, tlsAddresses } = this.#server;
    const { peers, clusterAnnounceIp: ip, clusterAnnounceHostname: hostname } = config.current;
    const given = peerAddressOf(peers, this.name);
    if (given !== '') return given;
    this.#peerPort ||= await peerPortOf(config.current, this.#port);
    if (ip === '') await this.awaitHost(hostname);
    // An announced address may be a router's, where the peer port can't listen.
    const announced = ip === '' ? hostname : (await isOwnHost(ip)) ? ip : '';
    const host = announced || reachableHost([...addresses(), ...tlsAddresses()], local);
    return hostPortText({ host, port: this.#peerPort });
  }

  #pause(): Promise<void> {
    return after(RETRY_MS, undefined, { signal: this.#signal });
  }

  #say(line: string, action: string): void {
    const now = this.#server.elapsed();
    if (now - (this.#said.get(line) ?? Number.NEGATIVE_INFINITY) < REPEAT_LINE_MS) return;
    this.#said.set(line, now);
    this.#server.log.warning(line, { action });
  }
}
