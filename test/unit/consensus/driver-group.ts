/**
 * A group of drivers with simulated disks and clocks, on a network that drops and duplicates messages. Nodes are
 * partitioned, killed and restarted. A node's state is the list of proposal numbers it has applied, and the lists are
 * compared after each step. Frequent snapshots keep logs short, so returning nodes need a snapshot transfer.
 */

import { Crc64 } from '../../../src/base/files/crc64.js';
import { SteadyClock } from '../../../src/base/steady-clock.js';
import { Driver } from '../../../src/consensus/driver.js';
import { Duties } from '../../../src/consensus/group/duties.js';
import { type DiskLog, openLog } from '../../../src/consensus/log/disk-log.js';
import type { LogError } from '../../../src/consensus/log/log-error.js';
import { FORWARD_LEASE, FORWARD_OFFER } from '../../../src/consensus/propose/forward-leases.js';
import type { Message } from '../../../src/consensus/raft/message.js';
import { RaftNode } from '../../../src/consensus/raft/node.js';
import { RAFT_DEFAULTS } from '../../../src/consensus/raft/options.js';
import { ALONE, type Transport } from '../../../src/consensus/transport.js';
import { LaneMemory } from '../../../src/rings/lane-memory.js';
import { TAIL_BYTES } from '../../../src/rings/log-tail.js';
import type { FromConsensus, ToConsensus } from '../../../src/rings/messages/consensus.js';
import { writeGenesis } from '../../../src/rings/messages/genesis.js';
import { ENTRY_HEADER, LOG_LOCAL, readEntryHead, writeEntryHead } from '../../../src/rings/messages/log-entry.js';
import { PENDING_WRITES_BYTES } from '../../../src/rings/pending-writes.js';
import { Random } from '../../support/random.js';
import { SimulatedDisk } from '../../support/simulated-disk/simulated-disk.js';
import { FakeSnapshots } from './fake-snapshots.js';

const STEP_MS = 10;
const TICK_MS = 50;
const LOSS = 0.03;
const REPEAT = 0.05;
/** Probability that a disk call is delayed by another step. */
const SLOW = 0.5;
const DELAY_MAX_MS = 60;
/** Maximum time to load a snapshot. */
const LOAD_MAX_MS = 1500;
const STALENESS_MS = 1000;
/** Size of the lane's memory without its ring. */
const LANE_BYTES = 2 * 4096 + TAIL_BYTES + PENDING_WRITES_BYTES;
/** The staleness bound in steps, with slack because commits are sampled only at the end of a step. */
const FRESH_STEPS = STALENESS_MS / STEP_MS + 2;

export interface GroupOptions {
  readonly seed: number;
  readonly nodes: number;
  /** Injects a bug into each driver, for canaries. */
  readonly change?: (driver: Driver) => void;
  /** Log bytes that trigger a snapshot. Without it no snapshots are taken. */
  readonly snapshotBytes?: number;
  /** Which snapshots a crash damages: the node's newest, or all of the first node's, which then needs a rescue. */
  readonly damages?: 'newest' | 'all';
  /** The first node has a longer tick than the others, and takes the lead whenever it can. */
  readonly slowTick?: 'known' | 'unknown';
}

/** A proposal, and its outcome as its origin reported it. */
interface Proposal {
  readonly by: string;
  outcome: 'open' | 'done' | 'not done' | 'unknown';
  /** How many proposals there were when it got its error. It must take effect before all later ones, or never. */
  failedAt?: number;
}

/** Records the lease and freshness deadlines in simulation time. */
class Lane extends LaneMemory {
  leaseUntil = 0;
  freshUntil = 0;

  override setLease(now: number, ms: number): void {
    this.leaseUntil = ms <= 0 ? 0 : now + ms;
  }

  override setFresh(now: number, ms: number): void {
    this.freshUntil = ms <= 0 ? 0 : now + ms;
  }
}

interface Node {
  readonly id: string;
  lane: Lane;
  disk: SimulatedDisk;
  snapshotDisk: SimulatedDisk;
  driver: Driver | undefined;
  duties: Duties | undefined;
  raft: RaftNode | undefined;
  /** Numbers of proposals in the order in which they took effect, since it was started. */
  made: number[];
  /** The node is partitioned in both directions. */
  isCutOff: boolean;
  /** The consensus thread is stalled until this time. */
  sleepsUntil: number;
  /** Messages to this node are delayed until this time. */
  isHeldUntil: number;
  /** When the next round is due. Input makes it 0. */
  roundAt: number;
  run: number;
  hasGenesis: boolean;
  /** The node has recovered at least once since it started. */
  hasRecovered: boolean;
}

interface Packet {
  readonly at: number;
  readonly from: string;
  readonly to: string;
  readonly deliver: (node: Awake) => void;
}

interface Awake {
  readonly driver: Driver;
  readonly duties: Duties;
}

export class DriverGroup {
  readonly #options: GroupOptions;
  readonly #random: Random;
  readonly #nodes: Node[];
  readonly #ids: string[];
  readonly proposals: Proposal[] = [];
  /** By node, how long its proposals take to reach the leader, if not as long as other messages. */
  readonly forwardDelays = new Map<string, number>();
  #packets: Packet[] = [];
  #calls: (() => void)[] = [];
  /** Pending answers from the simulated main threads. */
  #answers: { readonly at: number; readonly run: () => void }[] = [];
  #now = 1_000_000;
  /** The highest commit index of any node, at the end of each step. */
  readonly #committed: number[] = [0];
  /** Counts of the events that the run has exercised. */
  readonly seen = {
    starts: 0,
    outages: 0,
    snapshots: 0,
    restores: 0,
    losses: 0,
    installs: 0,
    agreed: 0,
    damaged: 0,
    warnings: [] as string[],
  };

  constructor(options: GroupOptions) {
    this.#options = options;
    this.#random = new Random(options.seed);
    this.#ids = Array.from({ length: options.nodes }, (_, i) => `n${i}`);
    this.#nodes = this.#ids.map((id) => ({
      id,
      lane: new Lane(new SharedArrayBuffer(LANE_BYTES)),
      hasGenesis: false,
      disk: new SimulatedDisk(this.#random, (_call, run) => this.#calls.push(run)),
      snapshotDisk: new SimulatedDisk(this.#random, (_call, run) => this.#calls.push(run)),
      driver: undefined,
      duties: undefined,
      raft: undefined,
      made: [],
      isCutOff: false,
      sleepsUntil: 0,
      isHeldUntil: 0,
      roundAt: 0,
      run: 0,
      hasRecovered: false,
    }));
    for (const node of this.#nodes) this.#start(node);
  }

  #start(node: Node): void {
    const membership = { voters: this.#ids, outgoing: [], learners: [], learnersNext: [], autoLeave: false };
    const initial = { index: 0, term: 0, membership };
    const settings = { clusterId: 'test', initial, segmentBytes: 4096, cacheBytes: 4096, sync: 'always' } as const;
    const run = ++node.run;
    node.made = [];
    node.hasRecovered = false;
    node.hasGenesis = false;
    node.lane = new Lane(new SharedArrayBuffer(LANE_BYTES));
    this.seen.starts++;
    const onFailure = (failure: LogError) => node.run === run && node.driver?.logFailed(failure);
    openLog(node.disk, { ...settings, onFailure }, (failure, log) => {
      if (node.run !== run) return;
      if (log === undefined) throw failure;
      node.driver = this.#driver(node, log);
      node.roundAt = 0;
    });
  }

  #driver(node: Node, log: DiskLog): Driver {
    const random = () => this.#random.word() / 2 ** 32;
    const { hardState, firstIndex } = log;
    const raft = new RaftNode({ ...RAFT_DEFAULTS, id: node.id, log, hardState, applied: firstIndex - 1, random });
    node.raft = raft;
    const main = this.#fakeSnapshots(node);
    const transport = this.#transport(node);
    const driver = new Driver(
      {
        id: node.id,
        shards: 0,
        databases: 1,
        tickMs: node.id === 'n0' && this.#options.slowTick !== undefined ? 3 * TICK_MS : TICK_MS,
        leaseTicks: RAFT_DEFAULTS.electionTicks - RAFT_DEFAULTS.leaseMarginTicks,
        writeTimeoutMs: 5000,
        hasReadLeases: true,
        stalenessMs: STALENESS_MS,
        maxPendingBytes: 1 << 20,
        idleTickMs: 1000,
        maxLevel: this.#ids.length > 1 ? 11 : 10,
        snapshots: {
          id: node.id,
          minBytes: this.#options.snapshotBytes ?? 0,
          percentage: this.#options.snapshotBytes === undefined ? 0 : 1,
          replayMs: 0,
          keepBytes: 0,
          chunkBytes: 200,
          sendBytesPerSecond: 100_000,
          compareMs: 2000,
        },
        firstRequest: this.seen.starts * 1_000_000,
        isAlone: false,
      },
      {
        raft,
        log,
        snapshotDisk: node.snapshotDisk,
        checksum: () => new Crc64(),
        lane: node.lane,
        shards: [],
        rerouter: { *route() {} },
        transport,
        post: (message) =>
          main.take(message) || (message.type === 'deposed' ? this.#resume(driver) : this.#take(node, message)),
        monotonic: () => this.#now,
        now: () => this.#now,
        clock: new SteadyClock({ monotonic: () => this.#now, system: () => this.#now, publish: () => {} }),
        genesis,
        wake: () => {
          node.roundAt = 0;
        },
        isRemoved: () => false,
        isBlank: () => node.duties?.isBlank === true,
      },
    );
    node.duties = new Duties({
      ...{ id: node.id, raft, transport, pending: driver.parts.own.pending, addresses: new Map() },
      neededLevel: () => driver.parts.proposer.neededLevel,
      writeQuorum: 0,
      applied: () => driver.parts.applier.index,
      monotonic: () => this.#now,
      post: (message) => this.#take(node, message),
      firstNumber: this.seen.starts * 1_000_000,
      newestSnapshot: driver.parts.compaction.newest,
      readmitted: () => driver.parts.compaction.forget(),
    });
    this.#options.change?.(driver);
    return driver;
  }

  #fakeSnapshots(node: Node): FakeSnapshots {
    const { run: life } = node;
    return new FakeSnapshots({
      disk: node.snapshotDisk,
      read: () => node.made,
      write: (made) => {
        node.made = made;
      },
      answer: (message) => {
        // Meanwhile another snapshot may come from another node.
        const at = this.#now + (message.type === 'snapshot-loaded' ? this.#random.below(LOAD_MAX_MS) : 0);
        const run = () => {
          if (node.run === life && node.driver !== undefined) this.#answer(node, node.driver, message);
        };
        this.#answers.push({ at, run });
      },
    });
  }

  #answer(node: Node, driver: Driver, message: ToConsensus): void {
    const { jobs } = driver.parts.compaction;
    node.roundAt = 0;
    if (message.type === 'cut') {
      jobs.cutWanted(message);
    } else if (message.type === 'snapshot-done') {
      if (message.error === '') this.seen.snapshots++;
      jobs.snapshotDone(message);
    } else if (message.type === 'snapshot-loaded') {
      // A snapshot loaded after recovery must have come from a peer.
      if (message.error === '') this.seen[node.hasRecovered ? 'installs' : 'restores']++;
      jobs.snapshotLoaded(message);
    }
  }

  #transport(node: Node): Transport {
    const { id } = node;
    return {
      ...ALONE,
      hasFasterPeer: id === 'n0' && this.#options.slowTick === 'known',
      send: (messages) => {
        for (const message of messages) {
          this.#checkReads(node, message);
          const deliver = ({ driver, duties }: Awake) => {
            if (duties.heard(message)) driver.step(structuredClone(message) as Message);
          };
          // Chunks keep their order, as on a connection. One that is overtaken would count as lost.
          this.#send(id, message.to, deliver, message.type === 'snapshot' ? DELAY_MAX_MS / 2 : undefined);
        }
      },
      forward: (to, data) => {
        this.#send(id, to, (node) => node.driver.parts.router.takeForwarded(id, data), this.forwardDelays.get(id));
        return true;
      },
      control: (to, value, payload = new Uint8Array(0)) => {
        this.#send(id, to, ({ driver, duties }) => {
          if (value.kind === FORWARD_OFFER) driver.parts.own.takeOffer(value);
          else if (value.kind === FORWARD_LEASE) driver.parts.router.forwardLeases.take(id, value);
          else if (!driver.parts.compaction.control(id, value, payload)) duties.take(id, value);
        });
        return true;
      },
      broadcast: (value) => {
        for (const other of this.#ids) {
          if (other !== id)
            this.#send(id, other, ({ driver }) => driver.parts.compaction.control(id, value, new Uint8Array(0)));
        }
        return this.#ids.length - 1;
      },
      isConnected: () => true,
      // The level rises in the middle of a run, among its faults.
      maxLevelOf: () => (this.#isUpgraded ? 11 : 10),
      close: () => {},
    };
  }

  /** Lease reads must be safe when a message is sent: its receiver may acknowledge a commit or take over at once. */
  #checkReads({ id, lane, driver }: Node, message: Message): void {
    if (driver === undefined || lane.leaseUntil <= this.#now || lane.behind.get() !== 0) return;
    if (message.type === 'timeout-now') throw new Error(`${id} has another one lead, and goes on answering reads`);
    if ((message.type === 'append' || message.type === 'heartbeat') && message.commit > driver.parts.applier.index)
      throw new Error(`${id} tells that ${message.commit} is committed, and answers reads without it`);
  }

  /** Checks that at most one node has a lease, and that none serves data beyond the staleness bound. */
  #checkAge(): void {
    const leaders = this.#nodes.filter(({ driver, lane }) => driver !== undefined && lane.leaseUntil > this.#now);
    if (leaders.length > 1) throw new Error(`${leaders.map(({ id }) => id)} answer reads without asking`);
    const commits = this.#nodes.map(({ raft }) => raft?.commit ?? 0);
    this.#committed.push(Math.max(this.#committed.at(-1) as number, ...commits));
    const least = this.#committed.at(-FRESH_STEPS) ?? 0;
    for (const { id, lane, driver } of this.#nodes) {
      if (driver !== undefined && lane.freshUntil > this.#now && driver.parts.applier.index < least)
        throw new Error(`${id} answers with what was there at ${driver.parts.applier.index}, long after ${least}`);
    }
  }

  #send(from: string, to: string, deliver: (node: Awake) => void, delayMs?: number): void {
    const random = this.#random;
    if (random.chance(LOSS)) return;
    for (let copies = random.chance(REPEAT) ? 2 : 1; copies !== 0; copies--) {
      const at = Math.max(this.#now + (delayMs ?? random.below(DELAY_MAX_MS)), this.#node(to).isHeldUntil);
      this.#packets.push({ at, from, to, deliver });
    }
  }

  #take(node: Node, message: FromConsensus): void {
    if (message.type === 'local') {
      const number = numberOf(message.data);
      if (node.made.includes(number)) throw new Error(`${node.id} has made ${number} twice`);
      node.made.push(number);
      if (message.isOwn) (this.proposals[number] as Proposal).outcome = 'done';
      this.#localDone(node, message.index);
    } else if (message.type === 'log') {
      if (message.message === 'the log is written again') this.seen.outages++;
      this.seen.warnings.push(`${node.id}: ${message.message} ${JSON.stringify(message.fields)}`);
    } else if (message.type === 'refused') {
      const proposal = this.proposals[numberOf(message.data)] as Proposal;
      proposal.outcome = message.error.startsWith('UNKNOWNOUTCOME') ? 'unknown' : 'not done';
      proposal.failedAt = this.proposals.length;
    } else if (message.type === 'genesis') {
      if (node.hasGenesis) throw new Error(`${node.id}: the log begins twice`);
      node.hasGenesis = true;
      this.#localDone(node, message.index);
    } else if (message.type === 'level' || message.type === 'term') {
      this.#localDone(node, message.index);
    } else if (message.type === 'recovered') {
      node.hasRecovered = true;
    } else if (message.type === 'fatal') {
      throw new Error(`${node.id} has given up: ${message.reason}`);
    }
  }

  #resume(driver: Driver): void {
    this.#calls.push(() => {
      if (this.#random.chance(0.5)) driver.parts.router.takeDeposal({ type: 'deposal', step: 'withdraw' });
      driver.parts.router.takeDeposal({ type: 'deposal', step: 'resume' });
    });
  }

  /** Simulates the main thread finishing a local change or the genesis entry. */
  #localDone({ driver, run, id }: Node, index: number): void {
    this.#calls.push(() => {
      this.#node(id).roundAt = 0;
      if (this.#node(id).run === run) driver?.parts.applier.localDone(index);
    });
  }

  /** Advances the simulation by STEP_MS. */
  step(): void {
    if (this.#options.slowTick !== undefined && !this.#nodes[0].isCutOff)
      for (const { raft } of this.#nodes.slice(1)) if (raft?.role === 'leader') raft.transferLeadership('n0');
    this.#now += STEP_MS;
    const isAwake = ({ sleepsUntil }: Node) => sleepsUntil <= this.#now;
    const isDue = ({ at, to }: Packet) => at <= this.#now && isAwake(this.#node(to));
    const due = this.#packets.filter(isDue);
    this.#packets = this.#packets.filter((packet) => !isDue(packet));
    for (const { from, to, deliver } of due) {
      const target = this.#node(to);
      const { driver, duties } = target;
      if (this.#node(from).isCutOff || target.isCutOff || driver === undefined || duties === undefined) continue;
      deliver({ driver, duties });
      target.roundAt = 0;
    }
    // Disk latency is random, so followers can be ahead of their leader's disk.
    for (const call of this.#calls.splice(0)) {
      if (this.#random.chance(SLOW)) this.#calls.push(call);
      else call();
    }
    const answers = this.#answers.filter(({ at }) => at <= this.#now);
    this.#answers = this.#answers.filter(({ at }) => at > this.#now);
    for (const { run } of answers) run();
    for (const node of this.#nodes) {
      if (!isAwake(node) || node.driver === undefined || node.roundAt > this.#now) continue;
      node.roundAt = Number.POSITIVE_INFINITY;
      node.driver.work();
      node.duties?.work();
      node.roundAt = Math.min(node.roundAt, this.#now + node.driver.untilNext(true));
    }
    this.#compare();
    this.#checkAge();
  }

  get #isUpgraded(): boolean {
    return this.#ids.length > 1 && this.proposals.length > 100;
  }

  #node(id: string): Node {
    return this.#nodes.find((node) => node.id === id) as Node;
  }

  /** Proposes an entry on a random node. */
  propose(): void {
    const node = this.#random.pick(this.#nodes);
    const { id, driver } = node;
    if (driver === undefined || !driver.parts.router.wantsProposals) return;
    const data = new Uint8Array(ENTRY_HEADER + (this.#options.snapshotBytes === undefined ? 8 : 400));
    data[0] = LOG_LOCAL;
    new DataView(data.buffer).setUint32(ENTRY_HEADER, this.proposals.length, true);
    this.proposals.push({ by: id, outcome: 'open' });
    driver.parts.router.propose(data);
    node.roundAt = 0;
  }

  /** Stalls a random node briefly, usually for less than the two ticks that are made up for. */
  stallBriefly(): void {
    this.sleep(this.#random.pick(this.#ids), this.#random.below(3 * TICK_MS));
  }

  /** Stalls a node. Its messages wait until it resumes. */
  sleep(id: string, ms: number): void {
    this.#node(id).sleepsUntil = this.#now + ms;
  }

  /** Delays all messages to a node, then delivers them at once. */
  hold(id: string, ms: number): void {
    this.#node(id).isHeldUntil = this.#now + ms;
  }

  /** Toggles a node's partition. */
  cut(id = this.#random.pick(this.#ids)): void {
    const node = this.#node(id);
    node.isCutOff = !node.isCutOff && this.#nodes.length > 1;
  }

  /** Toggles ENOSPC or EIO on a random node's disk. */
  toggleDiskFault(): void {
    const node = this.#random.pick(this.#nodes);
    const disk = this.#options.snapshotBytes !== undefined && this.#random.chance(0.5) ? node.snapshotDisk : node.disk;
    const isBroken = disk.writeFault !== undefined || disk.syncFault !== undefined;
    const isFull = this.#random.chance(0.5);
    disk.writeFault = !isBroken && isFull ? 'ENOSPC' : undefined;
    disk.syncFault = isBroken || isFull ? undefined : 'EIO';
  }

  /** Power-cycles a node. */
  crash(id = this.#random.pick(this.#ids)): void {
    const node = this.#node(id);
    if (node.driver === undefined) return;
    this.#end(node);
    node.disk = node.disk.crash();
    node.snapshotDisk = this.#damage(node);
    this.#start(node);
  }

  #end(node: Node): void {
    node.driver = undefined;
    node.duties = undefined;
    for (const proposal of this.proposals) {
      if (proposal.by === node.id && proposal.outcome === 'open') proposal.outcome = 'unknown';
    }
  }

  /** Restarts a node without its log, and sometimes without its snapshots. Only once the last victim votes again. */
  lose(): void {
    const leader = this.#nodes.find(({ raft, driver }) => driver !== undefined && raft?.role === 'leader')?.raft;
    if (leader?.hasCommittedInTerm !== true || !leader.status.isMembershipCommitted) return;
    const { voters, outgoing } = leader.status.membership;
    const isWhole = this.#nodes.every(({ duties, raft }) => duties?.isBlank === false && raft?.commit !== 0);
    if (!isWhole || outgoing.length !== 0 || voters.length !== this.#nodes.length) return;
    const node = this.#random.pick(this.#nodes);
    this.#end(node);
    // Connections end with the process.
    this.#packets = this.#packets.filter(({ from, to }) => from !== node.id && to !== node.id);
    for (const { raft, driver } of this.#nodes) if (driver !== undefined) raft?.reportUnreachable(node.id);
    const empty = () => new SimulatedDisk(this.#random, (_call, run) => this.#calls.push(run));
    node.disk.crash();
    node.disk = empty();
    const snapshotDisk = node.snapshotDisk.crash();
    node.snapshotDisk = this.#random.chance(0.5) ? empty() : snapshotDisk;
    this.seen.losses++;
    this.#start(node);
  }

  #damage(node: Node): SimulatedDisk {
    const { damages } = this.#options;
    const disk = node.snapshotDisk.crash();
    if (damages === undefined || (damages === 'all' && node !== this.#nodes[0])) return disk;
    const { files } = disk;
    const names = [...files.keys()].filter((name) => /^\d/.test(name)).sort();
    // Only one of two snapshots may be damaged. A lone snapshot has no fallback.
    if (damages === 'newest' && names.length < 2) return disk;
    for (const name of damages === 'all' ? names : names.slice(-1)) {
      const bytes = files.get(name) as Buffer;
      const at = this.#random.below(bytes.length);
      bytes[at] = (bytes[at] as number) ^ (1 << this.#random.below(8));
      this.seen.damaged++;
    }
    return new SimulatedDisk(this.#random, (_call, run) => this.#calls.push(run), files);
  }

  /** Ends partitions and disk faults, runs `steps`, and checks convergence and every proposal's outcome. */
  settle(steps: number): void {
    for (const node of this.#nodes) {
      node.isCutOff = false;
      node.disk.writeFault = undefined;
      node.disk.syncFault = undefined;
      node.snapshotDisk.writeFault = undefined;
      node.snapshotDisk.syncFault = undefined;
    }
    for (let i = 0; i < steps; i++) this.step();
    const [first] = this.#nodes as [Node];
    for (const { driver } of this.#nodes)
      this.seen.agreed = Math.max(this.seen.agreed, driver?.parts.compaction.status().agreedIndex ?? 0);
    for (const node of this.#nodes) {
      if (this.#isUpgraded && node.driver?.parts.applier.level !== 11)
        throw new Error(`${node.id} has missed the new level`);
      if (node.made.length !== first.made.length) throw new Error(`${node.id} has come to ${node.made.length}`);
    }
    for (const [number, { by, outcome }] of this.proposals.entries()) {
      const isMade = first.made.includes(number);
      if (outcome === 'open') throw new Error(`${by} knows nothing of ${number}, which was made: ${isMade}`);
      if (isMade && outcome === 'not done') throw new Error(`${number} was refused and made`);
      if (!isMade && outcome === 'done') throw new Error(`${number} was acknowledged and is lost`);
    }
  }

  /** Checks that every node's state is a prefix of the longest, and that each origin's proposals are in order. */
  #compare(): void {
    const longest = this.#nodes.reduce((a, b) => (b.made.length > a.made.length ? b : a)).made;
    for (const { id, made } of this.#nodes) {
      const at = made.findIndex((number, i) => number !== longest[i]);
      if (at >= 0) throw new Error(`${id} has made ${made[at]} at ${at}, another one ${longest[at]}`);
    }
    const last = new Map<string, number>();
    let newest = -1;
    for (const number of longest) {
      const { by, failedAt = Number.POSITIVE_INFINITY } = this.proposals[number] as Proposal;
      if (newest >= failedAt) throw new Error(`${number} of ${by} has failed, and then overtaken ${newest}`);
      newest = Math.max(newest, number);
      if (number < (last.get(by) ?? -1)) throw new Error(`${number} of ${by} was made after ${last.get(by)}`);
      last.set(by, number);
    }
  }
}

function numberOf(data: Uint8Array): number {
  if (readEntryHead(data).kind !== LOG_LOCAL) throw new Error('an entry of another kind');
  return new DataView(data.buffer, data.byteOffset).getUint32(ENTRY_HEADER, true);
}

function genesis(): Uint8Array {
  const parts = { hashKey: [1n, 2n], shards: 1, databases: 1, level: 1 } as const;
  const data = writeGenesis({ clusterId: 'c'.repeat(40), ...parts });
  writeEntryHead(data, { kind: data[0] as number, timeMs: 0, sequence: 0, boot: 0n, origin: '' });
  return data;
}
