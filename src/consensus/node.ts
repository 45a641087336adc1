/**
 * Wires up the node on the consensus thread, and runs rounds until it is stopped. A round drains the proposal
 * ring and runs driver.ts, Paxos and the group's duties. Other input arrives in main-messages.ts and peer-messages.ts.
 */

import { randomBytes } from 'node:crypto';
import { Crc64 } from '../base/files/crc64.js';
import { SteadyClock } from '../base/steady-clock.js';
import { monotonicMs } from '../base/system/clocks.js';
import { suspendedMs } from '../base/system/suspends.js';
import { groupIdOf } from '../coordinator/partition/protocol/map.js';
import { Doorbell } from '../rings/doorbell.js';
import { LaneMemory } from '../rings/lane-memory.js';
import type { ConsensusStatus, ToConsensus } from '../rings/messages/consensus.js';
import { DOORBELL } from '../rings/shard-rings.js';
import { collectGarbage } from '../shards/wasm/collect-garbage.js';
import { Engine } from '../shards/wasm/engine.js';
import { fixedWords } from '../shards/wasm/memory.js';
import { moveEngine } from '../shards/wasm/move.js';
import { writeTables } from '../shards/wasm/tables.js';
import { Rerouter } from './apply/rerouter.js';
import { ShardCommits } from './apply/shard-commits.js';
import { noteEnd } from './compaction/first-snapshot.js';
import { Deferral } from './deferral.js';
import { Driver } from './driver.js';
import { Duties } from './group/duties.js';
import type { FoundingParts } from './group/founding.js';
import { type Leaderless, problemWithDatabase } from './leaderless/open.js';
import { PaxosService } from './leaderless/service.js';
import type { Disk } from './log/disk.js';
import type { DiskLog } from './log/disk-log.js';
import type { Log } from './log/log.js';
import type { LogError } from './log/log-error.js';
import { MainMessages, type ThreadControl } from './main-messages.js';
import { peerEvents } from './peer-messages.js';
import { Peers } from './peers/peers.js';
import { ProposalRing } from './propose/proposal-ring.js';
import { RaftNode } from './raft/node.js';
import { RAFT_DEFAULTS } from './raft/options.js';
import { Rounds } from './rounds.js';
import { lendsTail } from './settings.js';
import { statusOf } from './status.js';
import { StatusReports } from './status-reports.js';
import { Succession, type Successors } from './succession.js';
import { genesis, lane, largePort, memories, module, port, post, settings, sharedClock } from './task.js';
import { ALONE, type Transport } from './transport.js';
import type { WiredParts } from './wiring.js';

/** Sync interval of `everysec`. */
const SYNC_MS = 1000;
/** The longest time between rounds. */
const PAUSE_MAX_MS = 250;
/** Capacity of this thread's memory for large batches that shards fetch, and for rerouting. */
const LARGE_BATCH_BYTES = 3 * 1024 ** 3;
const PAGE = 4096;

export class ConsensusNode implements ThreadControl {
  readonly #lane = new LaneMemory(lane);
  readonly #rounds = new Rounds({
    bell: new Doorbell(this.#lane.words, this.#lane.bell),
    work: () => this.#work(),
    hasMore: () => this.#hasProposals() || this.#lane.commitLock.isOwed,
    untilNext: (now) =>
      Math.min(
        this.#driver.untilNext(!this.#duties.isAwaited),
        this.#paxos?.untilNext ?? Number.POSITIVE_INFINITY,
        this.#deferral.untilNext(now),
        this.#log.hasUnsynced ? Math.max(0, this.#syncAt - now) : Number.POSITIVE_INFINITY,
        PAUSE_MAX_MS,
      ),
    monotonic: monotonicMs,
  });
  readonly #shards: readonly ShardCommits[];
  readonly #allocator: Engine;
  readonly #acceptorBell: Doorbell;
  readonly #log: Log;
  readonly #snapshotDisk: Disk | undefined;
  readonly #raft: RaftNode;
  readonly #driver: Driver;
  readonly #parts: WiredParts;
  readonly #deferral: Deferral;
  readonly #proposals: ProposalRing;
  readonly #transport: Transport;
  readonly #duties: Duties;
  readonly #paxos: PaxosService | undefined;
  /** Set if this log was switched on at run time and is to replace the old one. */
  readonly #succession: Succession | undefined;
  #stopping = false;
  readonly #reports = new StatusReports({
    status: () => this.#status(),
    isOutdated: (reported) => this.#isOutdated(reported),
    hasAdvanced: (reported) => this.#hasAdvanced(reported),
    isStarting: () => !this.#parts.recovery.isComplete,
    post,
  });
  /** When `everysec` next syncs, if anything has been written by then. */
  #syncAt = settings.fsync === 'everysec' ? monotonicMs() + SYNC_MS : Number.POSITIVE_INFINITY;
  #clusterId = '';

  /** `early`: messages that the main thread has sent during startup. */
  constructor(
    log: Log,
    snapshotDisk: Disk | undefined,
    early: readonly ToConsensus[],
    successors: Successors | undefined,
    leaderless: Leaderless | undefined,
  ) {
    this.#snapshotDisk = snapshotDisk;
    this.#log = log;
    const own = memories.length - 1;
    const allocator = new Engine(module, memories[own] as WebAssembly.Memory);
    allocator.exports.initRooms(LARGE_BATCH_BYTES / PAGE);
    writeTables(allocator);
    this.#allocator = allocator;
    const acceptorBell = new Doorbell(fixedWords(memories[0] as WebAssembly.Memory), DOORBELL);
    this.#acceptorBell = acceptorBell;
    const runner = settings.acceptorRuns ? acceptorBell : undefined;
    this.#shards = memories.slice(1, own).map((memory, i) => new ShardCommits(i, memory, allocator, own, runner));
    this.#raft = new RaftNode({
      ...RAFT_DEFAULTS,
      maxUncommittedBytes: settings.bufferBytes,
      maxInflightBytes: Math.min(settings.bufferBytes / 2, RAFT_DEFAULTS.maxInflightBytes),
      maxApplyBytes: Math.min(settings.bufferBytes / 2, RAFT_DEFAULTS.maxApplyBytes),
      id: settings.id,
      log,
      hardState: log.hardState,
      applied: log.firstIndex - 1,
      random: Math.random,
    });
    this.#deferral = new Deferral(this.#raft);
    // Request numbers start at random, so that late replies to an earlier run match none of this one.
    const firstRequest = Math.floor(Math.random() * 2 ** 40) * 4096;
    this.#transport = this.#connect();
    this.#driver = new Driver(
      {
        ...settings,
        leaseTicks: RAFT_DEFAULTS.electionTicks - RAFT_DEFAULTS.leaseMarginTicks,
        idleTickMs: 1000,
        snapshots: { id: settings.id, ...settings.snapshots },
        firstRequest,
        isAlone: this.#transport === ALONE,
      },
      {
        raft: this.#raft,
        log,
        snapshotDisk,
        checksum: () => new Crc64(),
        lane: this.#lane,
        tail: lendsTail(settings) ? this.#lane.tail : undefined,
        shards: this.#shards,
        rerouter: new Rerouter(allocator, this.#shards),
        transport: this.#transport,
        post,
        monotonic: monotonicMs,
        suspendedMs,
        now: Date.now,
        clock: logClock(),
        genesis: (level) => genesis(level, this.#duties.foundedGroup),
        wake: () => this.wake(),
        isRemoved: () => this.#duties.isRemoved,
        isBlank: () => this.#isBlank,
      },
    );
    this.#parts = this.#driver.parts;
    this.#paxos = leaderless && this.#startPaxos(leaderless);
    this.#duties = new Duties({
      ...settings,
      raft: this.#raft,
      transport: this.#transport,
      pending: this.#parts.own.pending,
      applied: () => this.#parts.applier.index,
      neededLevel: () => this.#parts.proposer.neededLevel,
      withoutLocks: (run) => this.#parts.router.lockPermit.withoutLocks(run),
      prefersLog: !settings.trustsPeers,
      addresses: new Map(settings.peers.map(({ id, address }) => [id, address])),
      monotonic: monotonicMs,
      post,
      firstNumber: firstRequest,
      newestSnapshot: this.#parts.compaction?.newest,
      readmitted: () => this.#parts.compaction?.forget(),
      diskless: settings.isDiskless ? { fixed: this.#fixedPeers() } : undefined,
      acceptors: this.#paxos?.membership,
    });
    const { compaction } = this.#parts;
    this.#succession = successors && compaction && new Succession({ successors, log: log as DiskLog, compaction });
    const messages = new MainMessages({
      largePort,
      post,
      thread: this,
      driver: this.#driver,
      duties: this.#duties,
      paxos: this.#paxos,
      transport: this.#transport,
      shards: this.#shards,
      succession: this.#succession,
    });
    this.#proposals = new ProposalRing(this.#lane, acceptorBell, {
      entry: (data, number) => this.#parts.router.propose(data, number),
      read: (number, isStrict) => this.#parts.reads.add(number, isStrict),
      large: (number) => messages.takeLarge(number),
    });
    port.on('message', (message: ToConsensus) => messages.handle(message));
    for (const message of early) messages.handle(message);
    // The log's file descriptor closes with this thread, so the acceptor must stop appending to it.
    process.on('exit', () => this.#driver.recallTail(false));
    if (settings.peers.length <= 1 && !this.#isBlank) this.#raft.campaign();
    this.wake();
  }

  #fixedPeers(): Pick<FoundingParts, 'nodes' | 'randomId' | 'enter'> | undefined {
    if (!settings.trustsPeers) return undefined;
    return {
      nodes: settings.peers.map(({ id }) => id),
      randomId: () => randomBytes(4).toString('hex'),
      enter: (group) => this.#transport.enterGroup(group),
    };
  }

  /** A standalone node has made no promises to others, so it never counts as blank. */
  get #isBlank(): boolean {
    return this.#transport !== ALONE && this.#duties.isBlank;
  }

  /** Creates the transport and starts listening for peers. */
  #connect(): Transport {
    const address = settings.peers.find(({ id }) => id === settings.id)?.address;
    if (address === undefined) {
      post({ type: 'listening' });
      return ALONE;
    }
    const { id: from, clusterName: cluster, clientAddress: client, maxLevel, group, tickMs } = settings;
    const wake = () => this.wake();
    const peers = new Peers(
      {
        own: {
          cluster,
          from,
          address,
          client,
          level: 1,
          maxLevel,
          group,
          tickMs,
          ...(settings.isDiskless && { isDiskless: true }),
        },
        secrets: settings.secrets,
        random: Math.random,
        log: (level, message, fields) => post({ type: 'log', level, message, fields }),
        ...(settings.tls === undefined ? {} : { tls: settings.tls }),
      },
      peerEvents({
        raft: this.#raft,
        driver: () => this.#driver,
        duties: () => this.#duties,
        paxos: () => this.#paxos,
        post,
        wake,
        work: () => this.#rounds.now(),
      }),
    );
    peers.listen((error) => {
      if (error === undefined) post({ type: 'listening' });
      else post({ type: 'fatal', reason: `can't listen for other nodes: ${error.message}` });
    });
    return peers;
  }

  #startPaxos(leaderless: Leaderless): PaxosService {
    return new PaxosService({
      ...leaderless,
      id: settings.id,
      raft: this.#raft,
      applied: () => this.#parts.applier,
      propose: (data) => {
        this.wake();
        return this.#parts.appendOwn(data);
      },
      transport: this.#transport,
      post,
      monotonic: monotonicMs,
      suspendedMs,
      random: Math.random,
      timeoutMs: settings.writeTimeoutMs,
      isCutOff: () => this.#parts.health.isCutOff,
      isRemoved: () => this.#duties.isRemoved,
      compareMs: settings.snapshots.compareMs,
      noteMismatch: (text) => this.#parts.snapshots.noteMismatch(text),
    });
  }

  wake(): void {
    this.#reports.expectChange();
    this.#rounds.soon();
  }

  drainProposals(): void {
    this.#proposals.drain(() => this.#parts.router.wantsProposals);
  }

  shardMoved(shard: number, memory: WebAssembly.Memory): void {
    memories[shard + 1] = memory;
    sharedClock.replace(shard + 1, memory);
    this.#shards[shard]?.use(memory);
    setImmediate(collectGarbage);
  }

  acceptorMoved(memory: WebAssembly.Memory): void {
    memories[0] = memory;
    sharedClock.replace(0, memory);
    this.#acceptorBell.moveTo(fixedWords(memory));
    // The acceptor has not heard the old doorbell since its move.
    this.#acceptorBell.ring();
    setImmediate(collectGarbage);
  }

  moveTo(memory: WebAssembly.Memory): string | undefined {
    try {
      moveEngine(this.#allocator, memory);
    } catch (error) {
      if (error instanceof RangeError) return error.message;
      throw error;
    }
    memories[memories.length - 1] = memory;
    setImmediate(collectGarbage);
    return undefined;
  }

  #work(): void {
    this.#lane.pulse.set(1);
    this.#driver.recallTail(false);
    this.drainProposals();
    const now = monotonicMs();
    this.#deferral.beginRound(now, this.#parts.applier.bytes, this.#duties.isAwaited);
    this.#driver.work();
    this.#deferral.endRound(now);
    const { level, acceptors, genesis } = this.#parts.applier;
    const problem = problemWithDatabase(acceptors?.database, settings);
    if (problem !== undefined) {
      this.#rounds.stop();
      post({ type: 'fatal', reason: problem });
      return;
    }
    this.#paxos?.work();
    this.#duties.work(now);
    this.#transport.requireLevel(level);
    if (genesis !== undefined && genesis.clusterId !== this.#clusterId) {
      this.#clusterId = genesis.clusterId;
      this.#transport.requireGroup(groupIdOf(genesis.clusterId));
    }
    if (now >= this.#syncAt) this.#flush(now);
    this.#reports.review(now);
    if (!this.#proposals.hasMore()) this.#driver.lendTail();
  }

  #hasProposals(): boolean {
    return this.#parts.router.wantsProposals && this.#proposals.hasMore();
  }

  #flush(now: number): void {
    this.#syncAt = now + SYNC_MS;
    if (this.#log.hasUnsynced) this.#log.syncInBackground?.();
  }

  reportStatus(): void {
    this.#reports.report(monotonicMs());
  }

  #status(): ConsensusStatus {
    const own = statusOf(
      settings,
      this.#raft.status,
      this.#log,
      this.#driver,
      this.#transport,
      this.#duties,
      this.#missing,
    );
    return Object.assign(own, { paxos: this.#paxos?.status, outlook: this.#duties.outlook });
  }

  #isOutdated(reported: ConsensusStatus): boolean {
    const { health, applier, compaction } = this.#parts;
    return (
      reported.leader !== this.#raft.leader ||
      reported.logError !== (this.#log.failure?.message ?? '') ||
      reported.trouble !== health.trouble ||
      reported.isDown !== health.isDown ||
      reported.missing !== this.#missing ||
      reported.outlook !== this.#duties.outlook ||
      reported.level !== applier.level ||
      reported.snapshots.isDiskFull !== (compaction?.isDiskFull ?? false)
    );
  }

  #hasAdvanced(reported: ConsensusStatus): boolean {
    const { applier, own } = this.#parts;
    return (
      reported.lastIndex !== this.#raft.lastIndex ||
      reported.appliedIndex !== applier.index ||
      reported.term !== this.#raft.term ||
      reported.pendingEntries !== own.pending.count
    );
  }

  get #missing(): string {
    return this.#transport === ALONE ? '' : this.#duties.missing;
  }

  logFailed(failure: LogError): void {
    if (this.#stopping) return;
    this.#succession?.end(failure.message);
    // A standalone node that cannot finish starting exits. A cluster node stays up and retries.
    if (this.#transport === ALONE && !this.#parts.recovery.isComplete) post({ type: 'fatal', reason: failure.message });
    else this.#driver.logFailed(failure);
  }

  stop(goesOn: boolean): void {
    this.#stopping = true;
    this.#rounds.stop();
    this.#transport.close();
    const { failure, lastIndex } = this.#log;
    this.#log.close((error) => {
      // A failure from before the close has already been reported.
      if (failure === undefined && error !== undefined) {
        const message = 'the log could not be synced at the end';
        const fields = { reason: error.message, action: 'check the disk before the next start' };
        post({ type: 'log', level: 'warning', message, fields });
      }
      if (goesOn && error === undefined) noteEnd(this.#snapshotDisk as Disk, lastIndex);
      this.#snapshotDisk?.close();
      if (this.#paxos === undefined) process.exit(0);
      this.#paxos.close(() => process.exit(0));
    });
  }
}

/** The log's clock, shared with all threads. It also follows an embedding program's changes of the time. */
function logClock(): SteadyClock {
  const clock = new SteadyClock({
    monotonic: sharedClock.waitTime,
    system: sharedClock.system,
    back: sharedClock.back,
    publish: (offset, ahead) => sharedClock.set(offset, ahead),
  });
  if (settings.successor !== undefined) clock.advanceTo(settings.successor.timeMs);
  return clock;
}
