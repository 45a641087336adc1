/**
 * Answers GROUP JOIN. A group's leader admits residents to it one at a time, and the coordinator lets new groups begin.
 * Other nodes refer to them.
 */
import { setTimeout as after } from 'node:timers/promises';
import { OTHER_SECRET } from '../../../config/cluster-secret.js';
import { isDiskless } from '../../../config/index.js';
import { NO_DATABASE } from '../../../config/options/leaderless.js';
import { hostPortText } from '../../../rings/messages/client-address.js';
import type { AdminAction, ConsensusStatus } from '../../../rings/messages/consensus.js';
import { REPLICAS_MAX } from '../../../rings/messages/peer-address.js';
import { GOSSIP_MS } from '../../../rings/messages/trouble.js';
import { dial, isRefusal } from '../links/dial.js';
import { groupToJoin } from '../plan/seats.js';
import { mayAbandon } from '../plan/steps.js';
import { coordinatorOf, type GroupView, hasData, type View } from '../plan/view.js';
import { type ClusterMap, findGroup, type Group, homeOf } from '../protocol/map.js';
import { type JoinReply, type JoinRequest, seatOf, sharesSecret } from './join-protocol.js';
import { currentView, isDescribed, type MembershipParts, type OwnGroup } from './own-group.js';

/** The limit on a change of members. */
const CHANGE_MS = 5000;
const POLL_MS = 20;

const wait = (reason: string): JoinReply => ({ type: 'wait', reason });
const refuse = (reason: string): JoinReply => ({ type: 'refused', reason });
const taken = (name: string, address: string): JoinReply =>
  refuse(`the cluster already has a node named ${name}, at ${address}: give this one another node-id`);

export class Admission {
  readonly #parts: MembershipParts;
  readonly #own: OwnGroup;
  #last: Promise<unknown> = Promise.resolve();

  constructor(parts: MembershipParts, own: OwnGroup) {
    this.#parts = parts;
    this.#own = own;
  }

  async answer(request: JoinRequest): Promise<JoinReply> {
    const problem = this.#mismatch(request) ?? (await this.#whyUnreachable(request));
    if (problem !== undefined) return problem;
    const reply = this.#last.then(() => this.#decide(request)).catch((error: Error) => wait(error.message));
    this.#last = reply;
    return reply;
  }

  #mismatch(request: JoinRequest): JoinReply | undefined {
    const { clusterName, databases, cluster, storage } = request;
    const { current } = this.#parts.config;
    if (clusterName !== current.clusterName) return refuse(`its cluster-name is ${current.clusterName}`);
    if (storage !== current.clusterStorage)
      return refuse(`node ${current.nodeId} has cluster-storage ${current.clusterStorage}`);
    if (databases !== current.databases) return refuse(`it has ${current.databases} databases`);
    // The node would end when it meets the acceptors in the log, and may be a voter by then.
    const { leaderlessDatabase: leaderless } = current;
    if ((request.leaderlessDatabase ?? NO_DATABASE) !== leaderless)
      return refuse(
        `it has ${leaderless === NO_DATABASE ? 'no leaderless-database' : `leaderless-database ${leaderless}`}`,
      );
    const own = this.#own.map?.cluster ?? cluster;
    if (cluster !== '' && cluster !== own) return wait('it is in another cluster than this node was');
    return sharesSecret(current, request) ? undefined : refuse(OTHER_SECRET);
  }

  /** A node that others can't log in to would get bins that nobody can reach. */
  async #whyUnreachable({ address }: JoinRequest): Promise<JoinReply | undefined> {
    try {
      (await dial(this.#parts.config.current, address, '')).destroy();
      return undefined;
    } catch (error) {
      const { message } = error as Error;
      const reason = `it can't reach this node at ${hostPortText(address)}: ${message}`;
      return isRefusal(error as Error) ? refuse(reason) : wait(reason);
    }
  }

  async #decide(request: JoinRequest): Promise<JoinReply> {
    const own = this.#own;
    const status = this.#parts.replication()?.status;
    if (status === undefined || this.#parts.gate.isLoading) return wait('it is loading');
    if (own.map === undefined && isDiskless(this.#parts.config.current)) return wait('it has no group yet');
    if (own.map === undefined) return this.#joinUnspread(request, status);
    if (own.leads) await this.#until(() => isDescribed(this.#parts, own));
    const view = currentView(this.#parts, own);
    const former = view.groups.find(({ id }) => id === homeOf(own.map as ClusterMap, request.name)?.id);
    if (former !== undefined) return this.#return(request, view, former);
    const group = groupToJoin(view, request.name, request.zone);
    if (group !== undefined) return this.#referral(group) ?? this.#admit(request, true);
    const coordinator = coordinatorOf(view);
    if (coordinator === undefined) return wait('no group has a leader');
    return this.#referral(coordinator) ?? this.#begin(request, view, own.map);
  }

  #begin(
    { name }: JoinRequest,
    { groups, isAutomatic, awaitsNode }: View,
    { cluster, replicas }: ClusterMap,
  ): JoinReply {
    // Nodes with a common list and one copy are meant to share the keys from the start.
    const isExpected = replicas === 1 && this.#parts.config.current.join !== '';
    // Join requests come from new nodes, and also from members that the first group has released.
    if (isAutomatic && !isExpected && groups.filter(hasData).length === 1 && (groups.length === 1 || !awaitsNode)) {
      this.#parts.log.warning('With this node, the keys will be spread over groups', {
        node: name,
        action: 'give keys that are used together a hash tag, or drain a node',
      });
    }
    return { type: 'begin', cluster, foundedAt: this.#own.seniority.foundedAt };
  }

  /** Undefined if this node leads the group. */
  #referral({ id, nodes, leader }: GroupView): JoinReply | undefined {
    const own = this.#own;
    if (id === own.state?.id && own.leads) return undefined;
    const node = nodes.find(({ name }) => name === leader);
    return node === undefined ? wait(`group ${id} has no leader`) : { type: 'ask', address: own.links.addressOf(node) };
  }

  /** A node of this name is a resident. If it is the same, Raft readmits it (consensus/group/blank.ts). */
  async #return(request: JoinRequest, view: View, group: GroupView): Promise<JoinReply> {
    const { name } = request;
    const { peerAddress, isConnected } = group.nodes.find((node) => node.name === name) as GroupView['nodes'][number];
    const hasMoved = peerAddress !== request.peerAddress;
    if (hasMoved && isConnected) {
      // Without disks, a node asks only when the roster has no other with its name.
      const isTaken = !isDiskless(this.#parts.config.current) && this.#isAnswering(group);
      return isTaken ? taken(name, peerAddress) : wait(`node ${name} was just at ${peerAddress}`);
    }
    if (!group.nodes.some((node) => node.isVoter && node.name !== name)) return this.#lost(name, view, group);
    if (!hasMoved) return this.#seatIn(group.id);
    const referral = this.#referral(group);
    if (referral !== undefined) return referral;
    await this.#change({ action: 'remove', id: name }, () => this.#listed(name) === undefined);
    return this.#admit(request, hasData(group));
  }

  /** Whether the group's leader answers now. Its last report may be some seconds older than its death. */
  #isAnswering({ id }: GroupView): boolean {
    const { error, at } = this.#own.gossip.heardOf(id);
    return error === '' && this.#parts.elapsed() - at < GOSSIP_MS;
  }

  /** The group's only voter has lost its log, so the group can decide nothing more. */
  async #lost(name: string, view: View, group: GroupView): Promise<JoinReply> {
    if (isDiskless(this.#parts.config.current)) return wait(`group ${group.id} is being given up`);
    if (group.report === undefined && mayAbandon(view, group)) {
      await this.#own.propose({ type: 'adopt', lost: group.id });
      return wait(`group ${group.id} has ended`);
    }
    if (group.bins.length === 0) return wait(`group ${group.id} is still listed`);
    return wait(
      `only node ${name} had the keys of group ${group.id}, and its data directory is empty. ` +
        `Restore the directory, or give up those keys with: ringshard cluster forget ${group.id}`,
    );
  }

  async #admit({ name: id, peerAddress: address }: JoinRequest, asVoter: boolean): Promise<JoinReply> {
    await this.#change({ action: 'add', id, address, asVoter }, () => this.#listed(id) === address);
    this.#parts.log.notice('a node has joined', { node: id, address });
    const { state } = this.#own;
    return state === undefined ? this.#memberOfUnspread() : this.#seatIn(state.id);
  }

  #seatIn(id: string): JoinReply {
    const map = this.#own.map as ClusterMap;
    const group = findGroup(map, id) as Group;
    const peers = group.nodes.map(({ name, peerAddress }) => ({ id: name, address: peerAddress }));
    return {
      type: 'member',
      cluster: map.cluster,
      foundedAt: this.#own.seniority.foundedAt,
      peers,
      seat: seatOf(group),
    };
  }

  async #joinUnspread(request: JoinRequest, { id: self, leader, peers }: ConsensusStatus): Promise<JoinReply> {
    if (peers.some(({ id, peerAddress }) => id === self && peerAddress === ''))
      return refuse('it has no peer port: start it with --replicas');
    const former = peers.find(({ id }) => id === request.name);
    if (former !== undefined)
      return former.peerAddress === request.peerAddress
        ? this.#memberOfUnspread()
        : taken(former.id, former.peerAddress);
    if (leader !== self) {
      const address = peers.find(({ id }) => id === leader)?.clientAddress;
      if (address === undefined) return wait('it knows no leader');
      return {
        type: 'ask',
        address: this.#own.links.addressOf({ name: leader, peerAddress: '', address, isVoter: true }),
      };
    }
    if (peers.filter(({ isVoter, isNominee }) => isVoter || isNominee).length < REPLICAS_MAX)
      return this.#admit(request, true);
    return refuse(`its cluster has ${REPLICAS_MAX} voters with all data. To grow further: ringshard cluster spread`);
  }

  #memberOfUnspread(): JoinReply {
    const { peers = [] } = this.#parts.replication()?.status ?? {};
    return { type: 'member', cluster: '', peers: peers.map(({ id, peerAddress }) => ({ id, address: peerAddress })) };
  }

  /** A member's peer address, according to the map if there is one. It is '' for a moment after the node was added. */
  #listed(name: string): string | undefined {
    const { state } = this.#own;
    const member =
      state === undefined
        ? this.#parts.replication()?.status?.peers.find(({ id }) => id === name)
        : findGroup(state.map, state.id)?.nodes.find((node) => node.name === name);
    return member?.peerAddress;
  }

  /** Does not wait for the action's own answer, which for a new voter comes only after it has started. */
  async #change(action: AdminAction, isDone: () => boolean): Promise<void> {
    let failure: string | undefined;
    void this.#parts
      .replication()
      ?.administer(action)
      .then(({ error }) => {
        failure = error;
      });
    await this.#until(() => failure !== undefined || isDone());
    if (failure !== undefined) throw new Error(failure.replace(/^ERR /, ''));
  }

  async #until(holds: () => boolean): Promise<void> {
    const { elapsed } = this.#parts;
    for (const end = elapsed() + CHANGE_MS; !holds(); await after(POLL_MS, undefined, { ref: false })) {
      if (elapsed() > end) throw new Error('its group is slow to change');
    }
  }
}
