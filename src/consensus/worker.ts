/** The consensus thread: opens the log, makes the node, and drives it until it is told to stop. */
import { parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { SteadyClock } from '../base/steady-clock.js';
import type { FromConsensus, PublishedHead, ToConsensus } from '../message/consensus.js';
import { RaftNode } from '../raft/node.js';
import { RAFT_DEFAULTS } from '../raft/options.js';
import { monotonic, monotonicMs, systemMs } from '../ring/clocks.js';
import { Doorbell } from '../ring/doorbell.js';
import { LaneMemory } from '../ring/lane-memory.js';
import { DOORBELL } from '../ring/shard-rings.js';
import { SharedClock } from '../ring/shared-clock.js';
import { collectGarbage } from '../wasm/collect-garbage.js';
import { Engine } from '../wasm/engine.js';
import { ShardCommits } from './apply/shard-commits.js';
import { Duties } from './cluster/duties.js';
import { Crc64 } from './compaction/crc64.js';
import { finishFirstSnapshot, forgetEnds, noteEnd } from './compaction/first-snapshot.js';
import { takeSaved } from './compaction/take-saved.js';
import { Driver } from './driver.js';
import type { Disk } from './log/disk.js';
import { type DiskLog, openLog } from './log/disk-log.js';
import type { LogError } from './log/log-error.js';
import { NodeDisk } from './log/node-disk.js';
import { finishSuccession, SuccessorDisk } from './log/successor.js';
import type { ControlValue } from './peers/control.js';
import { Peers } from './peers/peers.js';
import { firstVoters, genesisOf } from './propose/first-entry.js';
import { ProposalRing } from './propose/proposal-ring.js';
import { Rounds } from './rounds.js';
import type { ConsensusTask } from './settings.js';
import { statusOf } from './status.js';
import { Succession, type Successors } from './succession.js';
import { ALONE, type Transport } from './transport.js';

/** Kind of the control frames that bring what clients have published. */
const PUBLISHED = 'published';
/** With `everysec`. */
const SYNC_MS = 1000;
const STATUS_MS = 200;
/** What entries may lie in this thread's memory for shards to fetch. */
const ROOMS_BYTES = 3 * 1024 ** 3;
const PAGE = 4096;

const { settings, module, lane: buffer } = workerData as ConsensusTask;
/** Those of shards may be exchanged. */
const memories = (workerData as ConsensusTask).memories as WebAssembly.Memory[];
const sharedClock = new SharedClock(memories.slice(0, -1));
const port = parentPort as NonNullable<typeof parentPort>;
const post = (message: FromConsensus) => port.postMessage(message);
const genesis = () => genesisOf(settings);

class ConsensusThread {
  readonly #lane = new LaneMemory(buffer);
  readonly #rounds = new Rounds({
    bell: new Doorbell(this.#lane.words, this.#lane.bell),
    work: () => this.#work(),
    hasMore: () => this.#hasProposals(),
    untilNext: () => this.#driver.untilNext(),
    monotonic: monotonicMs,
  });
  readonly #large = new Map<number, Uint8Array>();
  readonly #shards: readonly ShardCommits[];
  readonly #log: DiskLog;
  readonly #images: Disk;
  readonly #raft: RaftNode;
  readonly #driver: Driver;
  readonly #proposals: ProposalRing;
  readonly #transport: Transport;
  readonly #duties: Duties;
  /** The log is to take the place of another one. */
  readonly #succession: Succession | undefined;
  #stopping = false;
  /** Who led when the acceptor was told last: clients that are sent there must not learn of another one late. */
  #toldLeader = '';
  /** The same for a log that can't be written. */
  #toldFailure: LogError | undefined;
  #toldMissing = '';

  /** `early`: what the main thread has said before. */
  constructor(log: DiskLog, images: Disk, early: readonly ToConsensus[], successors: Successors | undefined) {
    this.#images = images;
    this.#log = log;
    const own = memories.length - 1;
    const rooms = new Engine(module, memories[own] as WebAssembly.Memory);
    rooms.exports.initRooms(ROOMS_BYTES / PAGE);
    const acceptorBell = new Doorbell(new Int32Array((memories[0] as WebAssembly.Memory).buffer), DOORBELL);
    const runner = settings.acceptorRuns ? acceptorBell : undefined;
    this.#shards = memories.slice(1, own).map((memory, i) => new ShardCommits(i, memory, rooms, own, runner));
    this.#raft = new RaftNode({
      ...RAFT_DEFAULTS,
      id: settings.id,
      log,
      hardState: log.hardState,
      applied: log.firstIndex - 1,
      random: Math.random,
    });
    // Questions of this run must not be taken for those of an earlier one.
    const firstRequest = Math.floor(Math.random() * 2 ** 40) * 4096;
    this.#transport = this.#connect();
    this.#driver = new Driver(
      {
        id: settings.id,
        tickMs: settings.tickMs,
        leaseTicks: RAFT_DEFAULTS.electionTicks - RAFT_DEFAULTS.leaseMarginTicks,
        writeTimeoutMs: settings.writeTimeoutMs,
        stalenessMs: settings.stalenessMs,
        maxPendingBytes: settings.maxPendingBytes,
        idleTickMs: 1000,
        commands: settings.commands,
        snapshots: { id: settings.id, ...settings.snapshots },
        firstRequest,
        isAlone: this.#transport === ALONE,
      },
      {
        raft: this.#raft,
        log,
        images,
        checksum: () => new Crc64(),
        lane: this.#lane,
        shards: this.#shards,
        transport: this.#transport,
        post,
        monotonic: monotonicMs,
        now: Date.now,
        clock: logClock(),
        genesis,
        wake: () => this.#rounds.soon(),
        isRemoved: () => this.#duties.isRemoved,
        isBlank: () => this.#isBlank,
      },
    );
    this.#duties = new Duties({
      id: settings.id,
      raft: this.#raft,
      transport: this.#transport,
      pending: this.#driver.pending,
      applied: () => this.#driver.applier.index,
      addresses: new Map(settings.peers.map(({ id, address }) => [id, address])),
      monotonic: monotonicMs,
      post,
      firstNumber: firstRequest,
      image: this.#driver.snapshots.newest,
      returned: () => this.#driver.snapshots.forget(),
    });
    const { snapshots } = this.#driver;
    if (successors !== undefined) this.#succession = new Succession({ successors, log, snapshots });
    this.#proposals = new ProposalRing(this.#lane, acceptorBell, {
      entry: (data) => this.#driver.propose(data),
      read: (number) => this.#driver.reads.add(number),
      large: (number) => this.#takeLarge(number),
    });
    port.on('message', (message: ToConsensus) => this.#take(message));
    for (const message of early) this.#take(message);
    if (settings.fsync === 'everysec') setInterval(() => this.#flush(), SYNC_MS);
    setInterval(() => this.#tellStatus(), STATUS_MS);
    if (settings.peers.length <= 1 && !this.#isBlank) this.#raft.campaign();
    this.#rounds.soon();
  }

  /** Nobody can have taken anything from a node without peers. */
  get #isBlank(): boolean {
    return this.#transport !== ALONE && this.#duties.isBlank;
  }

  /** The way to other nodes, if there are to be any. */
  #connect(): Transport {
    const address = settings.peers.find(({ id }) => id === settings.id)?.address;
    if (address === undefined) {
      post({ type: 'listening' });
      return ALONE;
    }
    const { id: from, clusterName: cluster, clientAddress: client, commands } = settings;
    const wake = () => this.#rounds.soon();
    const peers = new Peers(
      {
        own: { cluster, from, address, client, commands },
        random: Math.random,
        log: (level, message, fields) => post({ type: 'log', level, message, fields }),
        ...(settings.tls === undefined ? {} : { tls: settings.tls }),
      },
      {
        message: (message) => {
          if (this.#duties.heard(message)) this.#driver.step(message);
          wake();
        },
        forwarded: (sender, data) => {
          this.#driver.takeForwarded(sender, data);
          wake();
        },
        control: (sender, value, payload) => {
          if (value.kind === PUBLISHED) tellPublished(value, payload);
          else if (!this.#driver.snapshots.control(sender, value, payload)) this.#duties.take(sender, value);
          wake();
        },
        connected: (id, isConnected) => {
          if (!isConnected) this.#raft.reportUnreachable(id);
        },
        unreachable: (id) => this.#raft.reportUnreachable(id),
      },
    );
    peers.listen((error) => {
      if (error === undefined) post({ type: 'listening' });
      else post({ type: 'fatal', reason: `can't listen for other nodes: ${error.message}` });
    });
    return peers;
  }

  #takeLarge(number: number): Uint8Array {
    // It was posted before the ring told of it, so it is there; it may only not have been delivered yet.
    for (let data = this.#large.get(number); ; data = this.#large.get(number)) {
      if (data !== undefined) {
        this.#large.delete(number);
        return data;
      }
      const received = receiveMessageOnPort(port);
      if (received === undefined) throw new Error(`proposal ${number} has no data`);
      const message = received.message as ToConsensus;
      // The proposals are being taken: what begins a round has to wait for the next one.
      if (message.type === 'large') this.#large.set(message.number, message.data);
      else setImmediate(() => this.#take(message));
    }
  }

  #take(message: ToConsensus): void {
    switch (message.type) {
      case 'large':
        this.#large.set(message.number, message.data);
        return;
      case 'local-done':
        this.#driver.applier.localDone(message.index);
        break;
      case 'wait':
        // What the acceptor has proposed before it asked is in the ring by now.
        this.#proposals.drain(() => this.#driver.wantsProposals);
        this.#duties.wait(message);
        break;
      case 'admin':
        if (this.#transport !== ALONE) this.#duties.administer(message);
        else post({ type: 'admin-result', number: message.number, error: 'ERR this node has no peers' });
        break;
      case 'snapshot': {
        const { number } = message;
        this.#driver.snapshots.take((error) => {
          // Whoever looks next sees it.
          this.#tellStatus();
          post({ type: 'admin-result', number, error });
        });
        break;
      }
      case 'succeed':
        this.#succession?.begin((error) => post({ type: 'admin-result', number: message.number, error }));
        break;
      case 'hold-shard':
        this.#shards[message.shard]?.hold();
        post({ type: 'shard-held' });
        return;
      case 'shard-moved':
        this.#shardMoved(message.shard, message.memory as WebAssembly.Memory);
        break;
      case 'snapshot-limits':
        this.#driver.snapshots.limit(message);
        return;
      case 'cut':
        this.#driver.snapshots.jobs.cutWanted(message);
        break;
      case 'snapshot-done':
        this.#driver.snapshots.jobs.snapshotDone(message);
        break;
      case 'snapshot-loaded':
        this.#driver.snapshots.jobs.snapshotLoaded(message);
        break;
      case 'publish':
        this.#transport.broadcast({ kind: PUBLISHED, heads: message.heads }, message.bytes);
        return;
      case 'tls':
        if (this.#transport instanceof Peers) this.#transport.useTls(message.tls);
        return;
      case 'clients':
        if (this.#transport instanceof Peers) this.#transport.serveClientsAt(message.address);
        return;
      case 'stop':
        this.#stop(message.goesOn);
        return;
    }
    this.#rounds.soon();
  }

  #shardMoved(shard: number, memory: WebAssembly.Memory): void {
    memories[shard + 1] = memory;
    sharedClock.replace(shard + 1, memory);
    this.#shards[shard]?.use(memory);
    setImmediate(collectGarbage);
  }

  #work(): void {
    this.#proposals.drain(() => this.#driver.wantsProposals);
    this.#driver.work();
    this.#duties.work();
    const isNews = this.#raft.leader !== this.#toldLeader || this.#log.failure !== this.#toldFailure;
    if (isNews || this.#missing !== this.#toldMissing) this.#tellStatus();
  }

  #hasProposals(): boolean {
    return this.#driver.wantsProposals && this.#proposals.hasMore();
  }

  #flush(): void {
    // A failure is told by the log itself.
    if (this.#log.failure === undefined) this.#log.flush(() => {});
  }

  #tellStatus(): void {
    this.#toldLeader = this.#raft.leader;
    this.#toldFailure = this.#log.failure;
    this.#toldMissing = this.#missing;
    post(statusOf(settings, this.#raft.status, this.#log, this.#driver, this.#transport, this.#missing));
  }

  get #missing(): string {
    return this.#transport === ALONE ? '' : this.#duties.missing;
  }

  logFailed(failure: LogError): void {
    if (this.#stopping) return;
    this.#succession?.end(failure.message);
    // A start that can't succeed fails; a node of a cluster has been of use to others before.
    if (this.#transport === ALONE && !this.#driver.isRecovered) post({ type: 'fatal', reason: failure.message });
    else this.#driver.logFailed(failure);
  }

  #stop(goesOn: boolean): void {
    this.#stopping = true;
    this.#rounds.stop();
    this.#transport.close();
    const { failure, lastIndex } = this.#log;
    this.#log.close((error) => {
      // Of one that has failed before everybody knows.
      if (failure === undefined && error !== undefined) {
        const message = 'the log could not be synced at the end';
        post({ type: 'log', level: 'warning', message, fields: { reason: error.message } });
      }
      if (goesOn && error === undefined) noteEnd(this.#images, lastIndex);
      this.#images.close();
      process.exit(0);
    });
  }
}

/** The log's time, shown to all threads. What a program has moved it on by counts as time that has passed. */
function logClock(): SteadyClock {
  const clock = new SteadyClock({
    monotonic: () => monotonic() + sharedClock.moved,
    system: () => systemMs() + sharedClock.moved,
    tell: (offset, ahead) => sharedClock.set(offset, ahead),
  });
  if (settings.successor !== undefined) clock.reach(settings.successor.timeMs);
  return clock;
}

/** Hands on what clients of another node have published, if it is what it says it is. */
function tellPublished({ heads }: ControlValue, bytes: Uint8Array): void {
  const isHead = (head: unknown): head is PublishedHead =>
    Array.isArray(head) && typeof head[0] === 'boolean' && typeof head[1] === 'string' && Number.isInteger(head[2]);
  if (!Array.isArray(heads) || !heads.every(isHead)) return;
  const total = heads.reduce((sum, [, , length]) => sum + length, 0);
  if (total === bytes.byteLength && heads.every(([, , length]) => length >= 0))
    post({ type: 'published', heads, bytes });
}

const fatal = (error: Error) => post({ type: 'fatal', reason: error.message });

/** Of the log and of snapshots; nobody else uses them from then on. */
async function openDisks(): Promise<readonly [log: NodeDisk, images: NodeDisk]> {
  const onWait = (message: string) => post({ type: 'log', level: 'warning', message, fields: {} });
  const disk = await NodeDisk.open(settings.directory, { onWait, onLost: fatal });
  try {
    return [disk, await NodeDisk.open(settings.snapshotDirectory, { onWait, onLost: fatal })];
  } catch (error) {
    disk.close();
    throw error;
  }
}

function start(directories: readonly [NodeDisk, NodeDisk]): void {
  finishSuccession(...directories);
  const successors: Successors | undefined = settings.successor && [
    new SuccessorDisk(directories[0]),
    new SuccessorDisk(directories[1]),
  ];
  const [disk, images] = successors ?? directories;
  const initial = {
    index: 0,
    term: 0,
    membership: {
      voters: firstVoters(settings),
      outgoing: [],
      learners: [],
      learnersNext: [],
      autoLeave: true,
    },
  };
  const { clusterName: clusterId, segmentBytes, cacheBytes, fsync } = settings;
  const sync = fsync === 'always' ? 'always' : 'later';
  let thread: ConsensusThread | undefined;
  const onFailure = (failure: LogError) => thread?.logFailed(failure);
  openLog(disk, { clusterId, initial, segmentBytes, cacheBytes, sync, onFailure }, (failure, log) => {
    if (log === undefined) {
      disk.close();
      images.close();
      fatal(failure as LogError);
      return;
    }
    const begin = (early: readonly ToConsensus[]) => {
      forgetEnds(images);
      thread = new ConsensusThread(log, images, early, successors);
    };
    const giveUp = (error: string) => {
      if (error !== '') fatal(new Error(error));
      log.close(() => images.close());
    };
    finishFirstSnapshot(log, images);
    const { hasSaved, isSavedNewer: isNewer } = settings;
    if (hasSaved) takeSaved({ port, log, images, membership: initial.membership, genesis, isNewer }, begin, giveUp);
    else begin([]);
  });
}

openDisks().then(start, fatal);
