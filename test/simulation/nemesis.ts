/** Injects faults at random times. Some of them heal by themselves. */
import type { Membership, NodeId } from '../../src/consensus/raft/entry.js';
import type { MembershipChange } from '../../src/consensus/raft/membership.js';
import { DRIFT_MAX, TICK_MS } from './clock.js';
import type { Cluster } from './cluster.js';
import type { Host } from './host.js';
import { RELIABLE } from './network.js';
import type { Plan } from './options.js';

/** Maximum milliseconds between faults. */
const PAUSE = 100;

export class Nemesis {
  readonly #cluster: Cluster;
  readonly #plan: readonly (() => void)[];
  #isOver = false;

  constructor(cluster: Cluster, plan: Plan) {
    this.#cluster = cluster;
    const faults = {
      all: this.#faults,
      assaults: this.#assaults,
      naps: this.#naps,
      losses: this.#losses,
      blinks: this.#blinks,
      jams: this.#jams,
      handovers: this.#handovers,
    }[plan];
    const changes = cluster.writeQuorums.length === 0 ? 0 : Math.ceil(faults.length / 8);
    this.#plan = [...faults, ...Array.from({ length: changes }, () => () => this.#changeWriteQuorum())];
    this.#next();
  }

  /** Ends all faults and restarts crashed nodes. */
  stop(): void {
    this.#isOver = true;
    const { network, hosts } = this.#cluster;
    network.heal();
    network.conditions = { ...RELIABLE };
    network.bytesPerMs = Number.POSITIVE_INFINITY;
    for (const host of hosts) {
      host.disk.heal();
      host.resume();
      if (host.node === undefined) host.start();
    }
  }

  #next(): void {
    const { timeline, random } = this.#cluster;
    timeline.after(random.below(PAUSE), () => {
      if (this.#isOver) return;
      random.pick(this.#plan)();
      this.#next();
    });
  }

  /** A fault that is listed several times is picked more often. */
  readonly #faults: readonly (() => void)[] = [
    () => this.#crash(this.#any),
    () => this.#crash(this.#cluster.leader),
    () => this.#crash(this.#cluster.leader),
    () => this.#crashAll(),
    () => this.#split(),
    () => this.#isolate(this.#cluster.leader),
    () => this.#cutOneWay(),
    () => this.#strand(this.#cluster.leader),
    () => this.#strand(this.#cluster.leader),
    () => this.#cluster.network.heal(),
    () => this.#cluster.network.heal(),
    () => this.#changeConditions(),
    () => this.#changeDisk(),
    () => this.#failDisk(this.#cluster.leader),
    () => this.#stall(this.#any),
    () => this.#stall(this.#cluster.leader),
    () => this.#stall(this.#cluster.leader),
    () => this.#changeClock(),
    () => this.#transfer(),
    () => this.#changeMembership(),
    () => this.#changeMembership(),
    () => this.#changeMembership(),
  ];

  /** Few leaders survive long enough to replicate to a quorum. */
  readonly #assaults: readonly (() => void)[] = [
    () => this.#strand(this.#cluster.leader),
    () => this.#strand(this.#cluster.leader),
    () => this.#failDisk(this.#cluster.leader),
    () => this.#crash(this.#cluster.leader),
    () => this.#crash(this.#any),
  ];

  /** Leaders stall while others are elected, and resume unaware of it. */
  readonly #naps: readonly (() => void)[] = [
    () => this.#stallAlone(this.#cluster.leader),
    () => this.#stall(this.#cluster.leader),
    () => this.#stall(this.#any),
    () => this.#changeClock(),
    () => this.#changeConditions(),
  ];

  /** Disks are lost, one at a time, amid other faults. */
  readonly #losses: readonly (() => void)[] = [
    () => this.#lose(),
    () => this.#lose(),
    () => this.#lose(),
    () => this.#crash(this.#any),
    () => this.#crash(this.#cluster.leader),
    () => this.#crashAll(),
    () => this.#split(),
    () => this.#isolate(this.#cluster.leader),
    () => this.#strand(this.#cluster.leader),
    () => this.#cluster.network.heal(),
    () => this.#cluster.network.heal(),
    () => this.#changeConditions(),
    () => this.#stall(this.#any),
    () => this.#transfer(),
  ];

  /** Followers restart at once, again and again, while messages to their former selves are still under way. */
  readonly #blinks: readonly (() => void)[] = [
    () => this.#blink(),
    () => this.#blink(),
    () => this.#changeConditions(),
  ];

  /** Disks hang and links are narrow, amid few enough other faults for a leader to notice. */
  readonly #jams: readonly (() => void)[] = [
    () => this.#hangDisk(this.#cluster.leader),
    () => this.#hangDisk(this.#any),
    () => this.#changeBandwidth(),
    () => this.#changeBandwidth(),
    () => this.#changeConditions(),
    () => this.#changeConditions(),
    () => this.#changeDisk(),
    () => this.#changeDisk(),
    () => this.#crash(this.#any),
    () => this.#transfer(),
  ];

  /** The lead passes quickly, and a follower with a read lease does not hear of it. */
  readonly #handovers: readonly (() => void)[] = [
    () => this.#unnoticed(() => this.#transfer()),
    () => this.#unnoticed(() => this.#transfer()),
    () => this.#unnoticed(() => this.#changeMembership()),
    () => this.#unnoticed(() => this.#cluster.leader?.run((node) => node.resign())),
    () => this.#cluster.network.heal(),
    () => this.#changeClock(),
  ];

  #unnoticed(change: () => void): void {
    const holder = this.#cluster.hosts.find(({ hasReadLease }) => hasReadLease);
    if (holder === undefined) return;
    this.#cluster.network.heal();
    this.#isolate(holder);
    change();
  }

  #hangDisk(host: Host | undefined): void {
    const { timeline, random } = this.#cluster;
    host?.disk.hang();
    timeline.after(random.between(50, 900), () => this.#isOver || host?.disk.heal());
  }

  /** The narrowest link carries little more than the heartbeats. */
  #changeBandwidth(): void {
    const { network, random } = this.#cluster;
    network.bytesPerMs = random.pick([2, 8, 32, 128]);
  }

  #blink(): void {
    const { timeline, random } = this.#cluster;
    for (let i = 0; i < 8; i++) {
      timeline.after(random.below(PAUSE), () => {
        const host = this.#any;
        if (!this.#isOver && host !== this.#cluster.leader && this.#cluster.leader !== undefined) this.#crash(host, 0);
      });
    }
  }

  get #any(): Host {
    return this.#cluster.random.pick(this.#cluster.hosts);
  }

  #crash(host: Host | undefined, downMs = this.#drawDownTime()): void {
    if (host?.node === undefined) return;
    host.crash();
    this.#cluster.timeline.after(downMs, () => {
      if (host.node === undefined) host.start();
    });
  }

  /** Wipes a voter's disk, but only once the previous victim votes again, so committed entries are on a quorum. */
  #lose(): void {
    const { hosts, leader, random, voters, network } = this.#cluster;
    const status = leader?.node?.status;
    const isWhole = status?.isMembershipCommitted === true && status.membership.outgoing.length === 0;
    if (!isWhole || !leader?.node?.hasCommittedInTerm || voters.length < this.#cluster.size) return;
    if (voters.some(({ isBlank, disk }) => isBlank || disk.stored.lastIndex === 0) || !this.#cluster.mayLose()) return;
    const host = random.pick(voters);
    host.lose();
    network.disconnect(host.id);
    for (const other of hosts) other.run((node) => node.reportUnreachable(host.id));
    this.#cluster.losses++;
    this.#cluster.timeline.after(this.#drawDownTime(), () => {
      if (host.node === undefined) host.start();
    });
  }

  #drawDownTime(): number {
    const { random } = this.#cluster;
    return random.below(random.chance(0.3) ? 600 : 60);
  }

  #crashAll(): void {
    for (const host of this.#cluster.hosts) this.#crash(host);
  }

  #split(): void {
    const { random, ids, network } = this.#cluster;
    network.heal();
    const left = ids.filter(() => random.chance(0.5));
    network.split(
      left,
      ids.filter((id) => !left.includes(id)),
    );
  }

  #isolate(host: Host | undefined): void {
    const { ids, network } = this.#cluster;
    if (host === undefined) return;
    network.split(
      [host.id],
      ids.filter((id) => id !== host.id),
    );
  }

  /**
   * Lets a node reach at most one peer, then crashes it. Its last entries are on a minority, as in figure 3.7, and
   * perhaps not even on its own disk.
   */
  #strand(host: Host | undefined): void {
    const { random, ids, network, timeline, voters } = this.#cluster;
    if (host === undefined) return;
    const friend = random.chance(0.5) ? random.pick(voters) : undefined;
    for (const id of ids) if (id !== friend?.id) network.cut(host.id, id);
    if (random.chance(0.5)) host.disk.slowness = 400;
    timeline.after(random.between(2, 40), () => {
      network.heal();
      host.disk.slowness = 2;
      this.#crash(host, random.below(60));
      if (random.chance(0.5)) this.#crash(friend, random.between(200, 800));
    });
  }

  #cutOneWay(): void {
    const { random, ids, network } = this.#cluster;
    for (let cuts = random.between(1, 4); cuts > 0; cuts--) network.cut(random.pick(ids), random.pick(ids));
  }

  #changeConditions(): void {
    const { random, network } = this.#cluster;
    network.conditions = {
      loss: random.chance(0.5) ? 0 : random.below(30) / 100,
      duplication: random.below(20) / 100,
      detour: random.below(20) / 100,
      delay: random.between(1, 12),
      detourDelay: random.between(20, 200),
    };
  }

  #changeDisk(): void {
    const { random } = this.#cluster;
    this.#any.disk.slowness = random.chance(0.2) ? 150 : random.between(1, 20);
  }

  /** Slows the disk and then crashes the node, with appends still in flight. */
  #failDisk(host: Host | undefined): void {
    if (host === undefined) return;
    host.disk.slowness = 400;
    this.#cluster.timeline.after(this.#cluster.random.between(20, 150), () => {
      host.disk.slowness = 2;
      this.#crash(host);
    });
  }

  #stall(host: Host | undefined): void {
    const { timeline, random } = this.#cluster;
    if (host === undefined) return;
    host.stall();
    timeline.after(random.between(5, 500), () => host.resume());
  }

  /** Stalls and partitions a node. The partition lasts longer, so at first only clients reach it when it resumes. */
  #stallAlone(host: Host | undefined): void {
    const { timeline, random, network } = this.#cluster;
    this.#isolate(host);
    host?.stall();
    timeline.after(random.between(200, 500), () => {
      host?.resume();
      timeline.after(random.below(80), () => network.heal());
    });
  }

  /** Jumps are large enough to count as a stall. A monotonic clock makes no smaller ones. */
  #changeClock(): void {
    const { random } = this.#cluster;
    const { clock } = this.#any;
    if (random.chance(0.3)) clock.jump(random.between(4, 60) * TICK_MS);
    else clock.drift(1 - DRIFT_MAX + (random.below(1000) / 1000) * 2 * DRIFT_MAX);
  }

  #transfer(): void {
    const { random, voters } = this.#cluster;
    if (voters.length > 0) this.#any.run((node) => node.transferLeadership(random.pick(voters).id));
  }

  #changeMembership(): void {
    const { leader, random } = this.#cluster;
    leader?.run((node) => {
      const changes = this.#drawChanges(node.status.membership);
      const isAutomatic = random.chance(0.8);
      node.changeMembership(changes, isAutomatic);
      if (!isAutomatic || random.chance(0.5)) node.leaveJoint();
    });
  }

  /** Often cuts the leader off at that moment, so that only some nodes learn of the change. */
  #changeWriteQuorum(): void {
    const { leader, random, writeQuorums, timeline, network } = this.#cluster;
    if (random.chance(0.3)) {
      this.#isolate(leader);
      timeline.after(random.between(100, 500), () => network.heal());
    }
    leader?.run((node) => node.changeWriteQuorum(random.pick(writeQuorums)));
  }

  #drawChanges({ voters, learners }: Membership): MembershipChange[] {
    const { random, ids } = this.#cluster;
    const typeFor = (id: NodeId): MembershipChange['type'] | undefined => {
      if (learners.includes(id)) return random.pick(['promote', 'promote', 'nominate', 'nominate', 'remove'] as const);
      if (!voters.includes(id)) return 'add';
      if (voters.length <= 3) return undefined;
      return random.chance(0.5) ? 'remove' : 'demote';
    };
    const changes: MembershipChange[] = [];
    for (const node of ids) {
      const type = random.chance(0.4) ? typeFor(node) : undefined;
      if (type !== undefined) changes.push({ type, node });
    }
    return changes;
  }
}
