/**
 * Builds the components that the driver (driver.ts) runs, each after those that it calls. Only three notifications go
 * to a later one: the applier's progress, the start of a snapshot load, and the leader's safe time.
 */
import { WRITES_LEVEL } from '../config/commands/levels.js';
import { overdueTicks } from '../rings/messages/trouble.js';
import { Applier } from './apply/applier.js';
import { Origins } from './apply/origins.js';
import { Compaction } from './compaction/compaction.js';
import type { DriverParts, DriverSettings, LogParts } from './driver-parts.js';
import { Health } from './health.js';
import { Leadership } from './leadership.js';
import type { Disk } from './log/disk.js';
import type { DiskLog } from './log/disk-log.js';
import { MemoryLog } from './log/memory-log.js';
import { Outage } from './outage.js';
import { OwnForwardLease } from './propose/forward-leases.js';
import { OwnWrites } from './propose/own-writes.js';
import { Proposer } from './propose/proposer.js';
import { ProposalRouter, type RouterParts } from './propose/router.js';
import { Uncommitted } from './propose/uncommitted.js';
import { Freshness } from './read/freshness.js';
import { LeaderTime } from './read/leader-time.js';
import { LeaseHolder } from './read/lease-holder.js';
import { Reads } from './read/reads.js';
import { Recovery } from './recovery.js';
import { Streaming } from './streaming/streaming.js';
import { TailLender } from './tail.js';
import { TickClock } from './tick-clock.js';

/** Freshness checks per `stalenessMs`. */
const FRESHNESS_CHECKS = 4;
/** An unanswered read index request is retried after this many ticks. */
const RETRY_TICKS = 5;

export interface WiredParts extends RouterParts {
  readonly ticks: TickClock;
  /** The interval between freshness checks. */
  readonly freshnessMs: number;
  readonly uncommitted: Uncommitted;
  readonly recovery: Recovery;
  readonly lender: TailLender | undefined;
  readonly snapshots: Compaction | Streaming;
  readonly router: ProposalRouter;
  readonly leaderTime: LeaderTime;
  readonly reads: Reads;
  readonly readLease: LeaseHolder;
  /** The core gets no ticks, so that it does not campaign. With a failed log, it could not persist its own vote. */
  readonly skipsTicks: () => boolean;
  /** Call before a snapshot replaces the shards' data. The node must then recover again. */
  readonly unloading: () => void;
  /** Appends an entry without an origin, as the leader. Returns false if it is refused. */
  readonly appendOwn: (data: Uint8Array) => boolean;
}

export function wire(settings: DriverSettings, given: DriverParts): WiredParts {
  const { id, tickMs, writeTimeoutMs, isAlone } = settings;
  const { raft, log, lane, tail, transport, post, monotonic, isBlank, isRemoved } = given;
  let requests = 0;
  const nextRequest = (): number => settings.firstRequest + 2 * requests++;
  const retryMs = RETRY_TICKS * tickMs;
  const freshnessMs = Math.max(tickMs, settings.stalenessMs / FRESHNESS_CHECKS);
  const freshness = new Freshness({ everyMs: freshnessMs, retryMs, nextRequest });
  const ticks = new TickClock(tickMs, monotonic());
  const leadership = new Leadership(id, isAlone ? () => {} : post, monotonic);
  const outage = new Outage({ ...given, id });
  const skipsTicks = (): boolean => isBlank() || isRemoved() || (outage.isOn && raft.role !== 'leader');
  const origins = new Origins();
  const uncommitted = new Uncommitted(lane, monotonic);
  const own = new OwnWrites(settings, { post, lease: new OwnForwardLease(tickMs, given) });

  // The log: applying, appending and recovering.
  const applier: Applier = new Applier({
    ...given,
    origins,
    lock: lane.commitLock,
    paused: () => post({ type: 'paused' }),
    isOwn: ({ origin, boot }) => origin === id && boot === own.boot,
    ownApplied: ({ sequence }) => own.applied(sequence, monotonic()),
    isStarting: () => own.boot === 0n,
    genesis: (index, genesis) => post({ type: 'genesis', index, genesis }),
    applied: (index) => raft.advance({ type: 'applied', index }),
    compare: (data) => snapshots.compare(data),
    local: (next) => {
      // Entries below WRITES_LEVEL may contain scripts. A snapshot spares later starts from running them.
      if (next.type === 'level' && next.level >= WRITES_LEVEL) compaction?.snapshotSoon(next.index);
      post(next);
    },
    between: () => {
      if (applier.isHeld) return;
      const now = monotonic();
      recovery.reviewBetweenEntries(now);
      snapshots.jobs.work(now, false);
    },
  });
  const proposer = new Proposer(settings, { ...given, applier, uncommitted });
  const base: LogParts = { ...given, freshness, leadership, outage, origins, own, applier, proposer };
  const recovery = new Recovery(settings, base);
  const isRecovered = (): boolean => recovery.isComplete;
  const lender = tail && new TailLender({ ...base, tail });
  log.beforeChange = () => lender?.recall();
  const appendOwn = (data: Uint8Array): boolean => {
    lender?.recall();
    return !outage.isOn && proposer.propose([data]);
  };

  // Snapshots: files for a log on disk, and streams for a log in memory.
  const unloading = (): void => {
    recovery.isComplete = false;
    freshness.restart();
  };
  const restored = (): void => own.restored(origins.sequenceOf(id, own.boot));
  const parts = { ...base, isRecovered, propose: appendOwn, unloading, restored };
  const snapshots =
    log instanceof MemoryLog
      ? new Streaming(settings.snapshots, parts, log)
      : new Compaction(settings.snapshots, { ...parts, log: log as DiskLog, disk: given.snapshotDisk as Disk });
  const compaction = snapshots instanceof Compaction ? snapshots : undefined;

  // Clients' writes and reads.
  const health = new Health(overdueTicks(tickMs, writeTimeoutMs), {
    ...parts,
    probe: () => raft.readIndex(nextRequest()),
    hasLogFailed: () => outage.isOn,
  });
  const router = new ProposalRouter(settings, { ...parts, snapshots, compaction, health });
  const onSafe = (request: number, safeMs: number): void => reads.noteSafe(request, safeMs);
  const leaderTime = new LeaderTime({ ...given, uncommitted, time: proposer.time, onSafe });
  const reads: Reads = new Reads({
    ...given,
    ...{ retryMs, nextRequest, timeoutMs: writeTimeoutMs, time: given.clock.now },
    ask: (request) => leaderTime.askReadIndex(request),
    own: isAlone ? { pending: own.pending, commit: () => raft.commit } : undefined,
  });
  const mayHold = (): boolean => {
    const isAllowed = settings.hasReadLeases && !transport.hasFasterPeer;
    return isAllowed && isRecovered() && !skipsTicks();
  };
  const readLease = new LeaseHolder({ ...given, ticks, nextRequest, mayHold });
  const built = { recovery, lender, snapshots, compaction, health, router, leaderTime, reads, readLease };
  return { ...parts, ...built, ticks, uncommitted, freshnessMs, skipsTicks, appendOwn };
}
