/** Paxos within a run of the Raft simulation, and what must hold at its end. */
import { isJoint, nodesOf } from '../../../src/consensus/paxos/configuration.js';
import { hasValue, readRegister } from '../../../src/consensus/paxos/register.js';
import type { PaxosCounters } from '../../../src/rings/messages/paxos-counters.js';
import { NEVER } from '../../support/linearizable/history.js';
import type { Cluster } from '../cluster.js';
import { must } from '../failure.js';
import type { SimulationOptions } from '../options.js';
import { KEYS, PaxosClients } from './clients.js';
import { checkHistory } from './history.js';
import { PaxosHost } from './host.js';

const SPEEDS = [1, 1, 4, 16];
/** Virtual milliseconds for each step of the end. */
const SETTLE_MAX = 30_000;

export interface PaxosOutcome extends Pick<PaxosCounters, 'fastChanges' | 'leaseReads' | 'conflicts' | 'forgotten'> {
  readonly commands: number;
  readonly unknownCommands: number;
  readonly undecidedKeys: number;
  readonly epochs: number;
}

export class PaxosRun {
  readonly #cluster: Cluster;
  readonly #hosts: readonly PaxosHost[];
  readonly #clients: PaxosClients;
  #unread = 0;

  constructor(cluster: Cluster, { paxosCanary }: SimulationOptions) {
    const speed = cluster.random.pick(SPEEDS);
    this.#cluster = cluster;
    this.#hosts = cluster.hosts.map((host) => {
      const companion = new PaxosHost(cluster, host, speed, paxosCanary);
      host.companion = companion;
      companion.start();
      return companion;
    });
    cluster.mayLose = () => this.#isSettled;
    this.#clients = new PaxosClients(cluster, this.#hosts);
  }

  stop(): void {
    this.#clients.isStopped = true;
  }

  /** Call once the faults have ended. */
  finish(): PaxosOutcome {
    const clients = this.#clients;
    this.#await('the Raft group leaves its joint configuration', () => this.#leaveJoint());
    this.#await('the acceptors follow the Raft group', () => this.#isSettled && clients.running === 0);
    for (const host of this.#members) {
      this.#unread = KEYS.length;
      for (const key of KEYS) this.#readAtLast(host, key);
      this.#await('every key can be read', () => this.#unread === 0);
    }
    const isClean = ({ store }: PaxosHost): boolean => [...store.registers.values()].map(readRegister).every(hasValue);
    this.#await('all tombstones go', () => this.#members.every(isClean));
    const undecidedKeys = checkHistory(clients.history);
    const unknownCommands = clients.history.filter(({ returnedAt }) => returnedAt === NEVER).length;
    const sum = (name: keyof PaxosCounters): number =>
      this.#hosts.flatMap(({ counters }) => counters).reduce((total, counters) => total + counters[name], 0);
    return {
      commands: clients.history.length - unknownCommands,
      unknownCommands,
      undecidedKeys,
      epochs: this.#epoch,
      fastChanges: sum('fastChanges'),
      leaseReads: sum('leaseReads'),
      conflicts: sum('conflicts'),
      forgotten: sum('forgotten'),
    };
  }

  describe(): string[] {
    return this.#hosts.map(
      ({ host, node }) => `  ${host.id} in seat ${node?.seat}: ${JSON.stringify(node?.configuration)}`,
    );
  }

  get #members(): PaxosHost[] {
    const nodes = this.#cluster.leader?.node?.status.membership;
    return this.#hosts.filter(({ host: { id } }) => nodes?.voters.includes(id) || nodes?.learners.includes(id));
  }

  get #epoch(): number {
    return Math.max(...this.#hosts.map(({ node }) => node?.configuration.epoch ?? 0));
  }

  /** Each member of the Raft group has a seat in the latest configuration, and the same ones vote. */
  get #isSettled(): boolean {
    const members = this.#members;
    const configuration = members[0]?.node?.configuration;
    if (configuration?.epoch !== this.#epoch || isJoint(configuration)) return false;
    const voters = nodesOf(configuration, configuration.voters).sort();
    return (
      members.every(({ node }) => node?.seat !== 0 && node?.configuration.epoch === configuration.epoch) &&
      members.length === configuration.members.length &&
      String(voters) === String(this.#cluster.leader?.node?.status.membership.voters.toSorted())
    );
  }

  /**
   * Returns whether the leader is in no joint configuration. The nemesis may have begun one that lasts until it is ended
   * by hand, which no server does. Its leader may be an outgoing voter without a seat, which cannot move the registers.
   */
  #leaveJoint(): boolean {
    const { leader } = this.#cluster;
    const membership = leader?.node?.status.membership;
    if (membership === undefined) return false;
    if (membership.outgoing.length === 0) return true;
    if (!membership.autoLeave) leader?.run((node) => node.leaveJoint());
    return false;
  }

  #readAtLast(host: PaxosHost, key: string): void {
    this.#clients.issue(0, host, key, { op: 'get' }, (isAnswered) => {
      if (isAnswered) this.#unread--;
      else this.#cluster.timeline.after(10, () => this.#readAtLast(host, key));
    });
  }

  #await(what: string, holds: () => boolean): void {
    const { timeline } = this.#cluster;
    const end = timeline.now + SETTLE_MAX;
    while (!holds()) {
      must(timeline.now < end, () => `though nothing goes wrong any more, it does not hold that ${what}`);
      for (const until = timeline.now + 5; timeline.now < until;) timeline.step();
    }
  }
}
