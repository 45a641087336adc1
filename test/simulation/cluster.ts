/** All machines and the network between them. */

import type { NodeId } from '../../src/consensus/raft/entry.js';
import { isVoter, NO_MEMBERS } from '../../src/consensus/raft/membership.js';
import { Random } from '../support/random.js';
import { CANARIES, HEALTHY } from './canaries.js';
import { SafetyChecks } from './checks.js';
import { EngineMachine } from './engine-machine.js';
import { Host, type World } from './host.js';
import { Machine } from './machine.js';
import { Network, type Packet } from './network.js';
import type { SimulationOptions } from './options.js';
import { StoredLog } from './stored-log.js';
import { Timeline } from './timeline.js';

/** Machines that may join the initial voters. */
const SPARES = 2;

export class Cluster {
  readonly timeline = new Timeline();
  readonly random: Random;
  readonly checks = new SafetyChecks();
  readonly network: Network;
  readonly hosts: readonly Host[];
  /** The number of initial voters. */
  readonly size: number;
  /** The write quorums that the nemesis may choose; none if it must stay a majority. */
  readonly writeQuorums: readonly number[];
  /** Disks that were lost. */
  losses = 0;
  /** Whether a companion can bear the loss of a disk now. */
  mayLose = (): boolean => true;
  /** The hashes and sets after each log index. */
  readonly engineContents = new Map<number, string>();

  constructor({ seed, voters, writeQuorum, canary, plan, engine, paxos }: SimulationOptions) {
    this.random = new Random(seed);
    this.size = voters;
    // A write that has one copy does not survive the loss of a disk.
    const least = plan === 'losses' ? 2 : 1;
    this.writeQuorums = writeQuorum === undefined ? [] : [0, least, 2, 3];
    const { timeline, random, checks } = this;
    this.network = new Network(timeline, random, (message, isLost) => this.#deliver(message, isLost));
    const send = (packet: Packet): void => this.network.send(packet);
    const broken = canary === undefined ? HEALTHY : CANARIES[canary];
    const maxMessageBytes = random.chance(0.5) ? 1 : 300;
    const world: World = {
      timeline,
      random,
      checks,
      canary: broken,
      maxMessageBytes,
      hasLosses: plan === 'losses',
      hasReadLeases: canary === undefined ? seed % 4 !== 0 && !paxos : broken.needsLeases === true,
      checkLeases: () => {
        for (const host of this.hosts) if (host.hasReadLease) checks.onReadLease(host.id);
      },
      chunkBytes: engine ? 1000 : 12,
      newMachine: () => (engine ? new EngineMachine(random, this.engineContents) : new Machine()),
      send,
    };
    const ids = Array.from({ length: voters + SPARES }, (_, i) => `n${i + 1}`);
    const chosen = writeQuorum === undefined ? {} : { writeQuorum: writeQuorum && Math.max(writeQuorum, least) };
    const members = { ...NO_MEMBERS, voters: ids.slice(0, voters), ...chosen };
    this.hosts = ids.map((id, i) => {
      const membership = i < voters ? members : NO_MEMBERS;
      return new Host(id, world, () => new StoredLog({ index: 0, term: 0, membership }, new Machine().save()));
    });
    for (const host of this.hosts) host.start();
  }

  #deliver(packet: Packet, isLost: () => boolean): void {
    this.hosts.find(({ id }) => id === packet.to)?.take(packet, isLost);
  }

  /** The leader of the latest term, if it is up. */
  get leader(): Host | undefined {
    let best: Host | undefined;
    for (const host of this.hosts) {
      if (host.node?.status.role !== 'leader') continue;
      if (best?.node === undefined || host.node.status.term > best.node.status.term) best = host;
    }
    return best;
  }

  get voters(): Host[] {
    const { leader } = this;
    const membership = leader?.node?.status.membership;
    return membership === undefined ? [] : this.hosts.filter(({ id }) => isVoter(membership, id));
  }

  get ids(): NodeId[] {
    return this.hosts.map(({ id }) => id);
  }
}
