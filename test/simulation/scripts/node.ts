/**
 * One simulated server: the real acceptor, engines and driver in one thread. Its disk, its network and the messages between
 * its threads take random, virtual time. It has no snapshots and no script threads.
 */

import { Replication } from '../../../src/acceptor/replication/replication.js';
import { Crc64 } from '../../../src/base/files/crc64.js';
import { SteadyClock } from '../../../src/base/steady-clock.js';
import { monotonicMs } from '../../../src/base/system/clocks.js';
import { Rerouter } from '../../../src/consensus/apply/rerouter.js';
import { ShardCommits } from '../../../src/consensus/apply/shard-commits.js';
import { Driver } from '../../../src/consensus/driver.js';
import { type DiskLog, openLog } from '../../../src/consensus/log/disk-log.js';
import { TailWriter } from '../../../src/consensus/log/tail-writer.js';
import { ProposalRing } from '../../../src/consensus/propose/proposal-ring.js';
import { RaftNode } from '../../../src/consensus/raft/node.js';
import { RAFT_DEFAULTS } from '../../../src/consensus/raft/options.js';
import type { Transport } from '../../../src/consensus/transport.js';
import { spread } from '../../../src/coordinator/handlers/multi-shard/spread.js';
import { Inline } from '../../../src/coordinator/transactions/scripts/inline.js';
import { useLevel } from '../../../src/lifecycle/feature-level.js';
import { Doorbell } from '../../../src/rings/doorbell.js';
import { LaneMemory, reserveLane } from '../../../src/rings/lane-memory.js';
import type { FromConsensus, ToConsensus } from '../../../src/rings/messages/consensus.js';
import { writeGenesis } from '../../../src/rings/messages/genesis.js';
import { writeEntryHead } from '../../../src/rings/messages/log-entry.js';
import { DOORBELL } from '../../../src/rings/shard-rings.js';
import { Engine } from '../../../src/shards/wasm/engine.js';
import { writeTables } from '../../../src/shards/wasm/tables.js';
import { compileEngine } from '../../support/engine.js';
import { FakeClock } from '../../support/fake-clock.js';
import type { Random } from '../../support/random.js';
import { SimulatedDisk } from '../../support/simulated-disk/simulated-disk.js';
import { Stack } from '../../support/stack.js';
import { STEPS_MAX } from './workload.js';

const HASH_KEY = [1n, 2n] as const;
/** The chance that a thread or the disk takes up its next piece of work in a step. */
const PROMPT = 0.7;
/** Stands for the second of `appendfsync everysec`, since a run lasts only a few. */
const SYNC_MS = 200;

export interface NodeOptions {
  readonly id: string;
  readonly ids: readonly string[];
  readonly shards: number;
  readonly random: Random;
  readonly transport: Transport;
  /** Its wall clock. */
  readonly wall: () => number;
  readonly maxLevel: number;
}

export class SimulatedNode {
  readonly id: string;
  readonly #options: NodeOptions;
  disk: SimulatedDisk;
  stack!: Stack;
  log!: Replication;
  /** Undefined while the log is being opened. */
  driver: Driver | undefined;
  raft: RaftNode | undefined;
  /** Its threads stand still until this time on the monotonic clock. */
  readonly stalls = { acceptor: 0, consensus: 0 };
  #diskLog!: DiskLog;
  #lane!: LaneMemory;
  #proposals: ProposalRing | undefined;
  #diskCalls: (() => void)[] = [];
  #toConsensus: ToConsensus[] = [];
  #toAcceptor: FromConsensus[] = [];
  /** The log's time, as an offset to the monotonic clock. */
  #offset: number | undefined;
  #roundAt = 0;
  #syncAt = 0;
  #starts = 0;
  /** What a single node has acknowledged before this time must survive a power loss. */
  syncedUntil = 0;

  constructor(options: NodeOptions) {
    this.id = options.id;
    this.#options = options;
    this.disk = new SimulatedDisk(options.random, (_call, run) => this.#diskCalls.push(run));
    this.#start();
  }

  get #isAlone(): boolean {
    return this.#options.ids.length === 1;
  }

  restart(losesPower: boolean): void {
    this.disk = losesPower ? this.disk.crash() : this.disk.kill();
    // The old acceptor lives on in this process. Its dry runs would poll for the old consensus thread for ever.
    this.log.lane.proposals.hasUnsettled = () => false;
    this.stack.parts.units.submit = () => {};
    this.#start();
  }

  #start(): void {
    const { ids, shards, wall } = this.#options;
    const start = ++this.#starts;
    const now = () => Math.floor(this.#offset === undefined ? wall() : monotonicMs() + this.#offset);
    const toConsensus: ToConsensus[] = [];
    let log: Replication | undefined;
    this.driver = undefined;
    this.#offset = undefined;
    this.#toConsensus = toConsensus;
    this.#toAcceptor = [];
    this.#lane = new LaneMemory(reserveLane());
    const clock = Object.assign(new FakeClock(), { now });
    this.stack = new Stack({
      shards,
      clock,
      hashKey: HASH_KEY,
      appendonly: true,
      enableDebugCommand: 'yes',
      scriptMaxSteps: STEPS_MAX,
      replication: () => log,
    });
    // Both would take real time. The steps stand in for the doorbell.
    this.stack.dispatcher.awaited.close();
    this.stack.parts.executor.inline = new Inline();
    log = this.#replication((message) => toConsensus.push(message));
    this.log = log;
    for (const { exports } of this.stack.shards) exports.setReplicated(1);
    log.attach();
    const membership = { voters: [...ids], outgoing: [], learners: [], learnersNext: [], autoLeave: false };
    const settings = {
      clusterId: 'test',
      initial: { index: 0, term: 0, membership },
      segmentBytes: 32 * 1024,
      cacheBytes: 32 * 1024,
      sync: this.#isAlone ? 'later' : 'always',
      onFailure: (failure: Parameters<Driver['logFailed']>[0]) =>
        this.#starts === start && this.driver?.logFailed(failure),
    } as const;
    openLog(this.disk, settings, (failure, opened) => {
      if (this.#starts !== start) return;
      if (opened === undefined) throw failure;
      this.#startDriver(opened);
    });
  }

  #replication(post: (message: ToConsensus) => void): Replication {
    const { parts } = this.stack;
    const { disk } = this;
    const writer = { tail: this.#lane.tail, write: disk.writeNow, now: this.#options.wall, wake: () => this.wake() };
    const unsupported = (what: string): never => {
      throw new Error(`${this.id}: ${what}`);
    };
    return new Replication({
      server: parts,
      lane: this.#lane,
      isAlone: this.#isAlone,
      tail: this.#isAlone ? new TailWriter(writer) : undefined,
      post,
      unloggedUnits: () => [],
      endForwarded: async () => {},
      handler: (change) => (change.command.name === 'ping' ? 'OK' : spread(Object.assign(change, { server: parts }))),
      units: parts.loggedUnits,
      genesis: () => {},
      level: (level) => {
        useLevel(parts, level);
        return true;
      },
      log: () => {},
      cut: () => unsupported('a snapshot is wanted'),
      fatal: unsupported,
    });
  }

  #startDriver(log: DiskLog): void {
    const { id, shards: count, random, transport, wall, maxLevel } = this.#options;
    const { stack } = this;
    const own = stack.memories.length - 1;
    const allocator = new Engine(compileEngine(), stack.memories[own] as WebAssembly.Memory);
    allocator.exports.initRooms(4096);
    writeTables(allocator);
    const shards = stack.shards.map(({ memory }, i) => new ShardCommits(i, memory, allocator, own));
    const { hardState, firstIndex } = log;
    const fraction = () => random.word() / 2 ** 32;
    const raft = new RaftNode({ ...RAFT_DEFAULTS, id, log, hardState, applied: firstIndex - 1, random: fraction });
    const toAcceptor = this.#toAcceptor;
    const publish = (offset: number) => {
      this.#offset = offset;
    };
    const driver = new Driver(
      {
        id,
        shards: count,
        databases: 16,
        tickMs: 50,
        leaseTicks: RAFT_DEFAULTS.electionTicks - RAFT_DEFAULTS.leaseMarginTicks,
        writeTimeoutMs: 2000,
        hasReadLeases: true,
        stalenessMs: 1000,
        maxPendingBytes: 1 << 20,
        idleTickMs: 1000,
        maxLevel,
        snapshots: {
          id,
          minBytes: 0,
          percentage: 0,
          replayMs: 0,
          keepBytes: 0,
          chunkBytes: 200,
          sendBytesPerSecond: 1e6,
          compareMs: 0,
        },
        firstRequest: this.#starts * 1e9,
        isAlone: this.#isAlone,
      },
      {
        raft,
        log,
        snapshotDisk: new SimulatedDisk(random, (_call, run) => this.#diskCalls.push(run)),
        checksum: () => new Crc64(),
        lane: this.#lane,
        tail: this.#isAlone ? this.#lane.tail : undefined,
        shards,
        rerouter: new Rerouter(allocator, shards),
        transport,
        post: (message) => toAcceptor.push(message),
        monotonic: monotonicMs,
        now: wall,
        clock: new SteadyClock({ monotonic: monotonicMs, system: wall, publish }),
        genesis: (level) => genesis(count, level),
        wake: () => this.wake(),
        isRemoved: () => false,
        isBlank: () => false,
      },
    );
    driver.parts.compaction.snapshotSoon = () => {};
    this.#proposals = new ProposalRing(this.#lane, new Doorbell(stack.engine.words, DOORBELL), {
      entry: (data, number) => driver.parts.router.propose(data, number),
      read: (number, isStrict) => driver.parts.reads.add(number, isStrict),
      large: () => new Uint8Array(0),
    });
    this.#diskLog = log;
    this.syncedUntil = monotonicMs();
    this.raft = raft;
    this.driver = driver;
    if (this.#isAlone) raft.campaign();
    this.wake();
  }

  wake(): void {
    this.#roundAt = 0;
  }

  step(): void {
    const { random } = this.#options;
    for (const call of this.#diskCalls.splice(0)) {
      if (random.chance(PROMPT)) call();
      else this.#diskCalls.push(call);
    }
    if (this.stalls.consensus <= monotonicMs() && random.chance(PROMPT)) this.#stepConsensus();
    if (this.stalls.acceptor > monotonicMs() || !random.chance(PROMPT)) return;
    for (const message of this.#toAcceptor.splice(0)) this.log.take(message);
    this.stack.step();
  }

  #sync(): void {
    const began = monotonicMs();
    this.#syncAt = began + SYNC_MS;
    this.#diskLog.flush((failure) => {
      if (failure === undefined) this.syncedUntil = began;
    });
  }

  /** What consensus/node.ts and main-messages.ts do. */
  #stepConsensus(): void {
    const { driver } = this;
    const proposals = this.#proposals;
    if (driver === undefined || proposals === undefined) return;
    if (this.#isAlone && this.#syncAt <= monotonicMs()) this.#sync();
    const messages = this.#toConsensus.splice(0);
    const isDue = this.#roundAt <= monotonicMs() || proposals.hasMore() || this.#lane.commitLock.isOwed;
    if (messages.length === 0 && !isDue) return;
    driver.recallTail(false);
    for (const message of messages) {
      if (message.type === 'reservation') driver.parts.router.dryRuns.take(message);
      else if (message.type === 'deposal') driver.parts.router.takeDeposal(message);
      else if (message.type === 'run-done') driver.parts.router.sequencer.takeResult(message);
      else if (message.type === 'local-done') driver.parts.applier.localDone(message.index);
    }
    this.#roundAt = Number.POSITIVE_INFINITY;
    proposals.drain(() => driver.parts.router.wantsProposals);
    driver.work();
    driver.lendTail();
    this.#roundAt = Math.min(this.#roundAt, monotonicMs() + driver.untilNext(true));
  }
}

function genesis(shards: number, level: number): Uint8Array {
  const data = writeGenesis({ clusterId: 'c'.repeat(40), hashKey: HASH_KEY, shards, databases: 16, level });
  writeEntryHead(data, { kind: data[0] as number, timeMs: 0, sequence: 0, boot: 0n, origin: '' });
  return data;
}
