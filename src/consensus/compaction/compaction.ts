/**
 * Log compaction (docs/internals/storage.md): the driver's entry point to this folder. Snapshots are taken in
 * taking.ts, loaded in restoring.ts and transferred in sender.ts, receiver.ts and rescue.ts. comparing.ts checks that
 * replicas agree. jobs.ts requests the main thread's part of all this.
 */
import type { SnapshotProgress, SnapshotStatus } from '../../rings/messages/consensus.js';
import type { ControlValue } from '../peers/control.js';
import { isOnThisMachine } from '../peers/same-machine.js';
import type { NodeId, SnapshotMeta } from '../raft/entry.js';
import type { SnapshotChunk } from '../raft/message.js';
import type { ChunkRequest } from '../raft/ready.js';
import { CatchingUp } from './catching-up.js';
import { Comparing } from './comparing.js';
import { Jobs } from './jobs.js';
import { Learners } from './learners.js';
import { Pace } from './pace.js';
import {
  type CompactionParts,
  type SnapshotKeeper,
  type SnapshotLimits,
  type SnapshotSettings,
  warn,
} from './parts.js';
import { Receiver } from './receiver.js';
import { Recipients } from './recipients.js';
import { NO_MEMBERSHIP, NO_TERM, readWanted, sendChunk, wantNewer } from './rescue.js';
import { Restoring } from './restoring.js';
import { Sender } from './sender.js';
import { INCOMING, SnapshotStore, type StoredSnapshot } from './snapshot-store.js';
import { type TakenAnswer, Taking } from './taking.js';

/** Polling interval while a restore waits for the shards or for a snapshot, or the log for space. */
const WAIT_MS = 5;

export class Compaction implements SnapshotKeeper {
  readonly #parts: CompactionParts;
  readonly #store: SnapshotStore;
  readonly #pace: Pace;
  readonly #learners: Learners;
  readonly #sender: Sender;
  readonly #receiver: Receiver;
  readonly #recipients: Recipients;
  readonly #taking: Taking;
  readonly #restoring: Restoring;
  readonly #comparing: Comparing;
  readonly #catchingUp: CatchingUp;
  readonly jobs: Jobs;
  /** Appends wait in the log itself (freeing.ts). */
  readonly isLogFull = false;

  constructor(settings: SnapshotSettings, parts: CompactionParts) {
    this.#parts = parts;
    const { disk, transport, raft, checksum, wake, applier } = parts;
    const store = new SnapshotStore(disk);
    const jobs = new Jobs(parts);
    const taking = new Taking(settings, parts, store, jobs);
    const { id, chunkBytes, sendBytesPerSecond: bytesPerSecond, compareMs } = settings;
    this.#store = store;
    this.jobs = jobs;
    this.#taking = taking;
    this.#comparing = new Comparing(compareMs, parts, jobs);
    this.#learners = new Learners(raft);
    this.#recipients = new Recipients(raft);
    this.#pace = new Pace({ bytesPerSecond, chunkBytes, grown: () => applier.bytes });
    this.#sender = new Sender({
      ...{ id, store, chunkBytes, pace: this.#pace },
      send: (chunk) => (chunk.term === NO_TERM ? sendChunk(transport, chunk) : transport.send([chunk])),
      missing: ({ index }, error) => {
        warn(parts, 'the snapshot that another node needs can not be read: a new one is taken', {
          index,
          error,
          action: "check this node's disk",
        });
        taking.isWanted = true;
      },
    });
    this.#receiver = new Receiver({
      ...{ store, checksum, name: INCOMING },
      known: (chunk) => raft.receivedOf(chunk),
      step: (chunk) => {
        raft.step(chunk);
        wake();
      },
      failed: (chunk, error) => {
        const { from, meta, isLast } = chunk;
        warn(parts, 'a snapshot from another node can not be used', {
          node: from,
          index: meta.index,
          error,
          action: 'if this repeats, check the disks of both nodes',
        });
        if (isLast) wantNewer(transport, chunk);
        raft.dropSnapshot();
      },
    });
    this.#catchingUp = new CatchingUp({ applier, isOver: parts.isRecovered });
    this.#restoring = new Restoring({
      ...parts,
      ...{ id, store, jobs },
      damaged: () => {
        taking.isWanted = true;
      },
      done: () => {
        taking.restored();
        this.#catchingUp.restored(parts.monotonic());
      },
    });
  }

  get newest(): StoredSnapshot | undefined {
    return this.#store.snapshots[0];
  }

  /** Whether commands that add data are to be refused (freeing.ts). */
  get isDiskFull(): boolean {
    return this.#taking.disk.isFull;
  }

  /** The size of the largest entry that this node's disk can take, at the latest after a compaction. */
  get entryBytesMax(): number {
    return this.#taking.disk.entryBytesMax;
  }

  /** Deletes all local snapshots. The leader will send the data again. */
  forget(): void {
    this.#store.retain(() => false);
  }

  /** Takes a snapshot on request. */
  take(done: TakenAnswer): void {
    if (this.#restoring.isOn) done('LOADING this node has no data yet');
    else this.#taking.take(done);
  }

  /**
   * Has a snapshot taken that covers the entry `index`, once that is applied and this node has recovered. Failed
   * attempts are repeated.
   */
  snapshotSoon(index: number): void {
    this.#taking.cover(index);
  }

  limit(limits: SnapshotLimits): void {
    this.#taking.limits = limits;
  }

  compare(data: Uint8Array): void {
    this.#comparing.entry(data);
  }

  noteMismatch(text: string): void {
    this.#comparing.comparison.note(text);
  }

  receive(chunk: SnapshotChunk): void {
    const { raft, transport, monotonic } = this.#parts;
    // Do not store a chunk that is obsolete or from another term; the core only replies to it.
    if (chunk.term !== raft.term || chunk.meta.index <= raft.commit) this.#receiver.ask(chunk);
    else this.#receiver.take(chunk);
    if (chunk.offset === 0) this.#catchingUp.begin(monotonic(), isOnThisMachine(transport.peerAddress(chunk.from)));
  }

  send(requests: readonly ChunkRequest[]): void {
    const now = this.#parts.monotonic();
    this.#sender.ask(requests, now);
    for (const request of requests) this.#recipients.note(request, now);
  }

  reconnected(node: NodeId): void {
    this.#sender.forget(node);
  }

  sentTo(node: NodeId): SnapshotProgress {
    return this.#sender.progressOf(node);
  }

  halt(): void {
    this.#restoring.halt();
  }

  install({ index }: SnapshotMeta): void {
    const given = this.#store.snapshots.filter((snapshot) => snapshot.index === index);
    const bytesPerSecond = this.#catchingUp.received(this.#parts.monotonic(), given[0]?.bytes ?? 0);
    this.#restoring.begin(given, bytesPerSecond);
  }

  control(from: NodeId, value: ControlValue, data: Uint8Array): boolean {
    const now = this.#parts.monotonic();
    const wanted = readWanted(value);
    if (wanted === undefined) {
      return this.#restoring.rescue.take(from, value, data, now) || this.#comparing.take(from, value);
    }
    // Offer nothing during a restore: the local snapshots may be damaged too.
    if (this.#restoring.isOn) return true;
    const snapshot = wanted.index === 0 ? this.#store.snapshots[0] : this.#store.at(wanted.index);
    if (snapshot !== undefined && snapshot.index >= wanted.least) {
      const meta = { index: snapshot.index, term: snapshot.term, membership: NO_MEMBERSHIP };
      this.#sender.ask([{ to: from, term: NO_TERM, meta, offset: wanted.offset }], now);
    } else {
      this.#taking.isWanted = true;
    }
    return true;
  }

  work(now: number): void {
    const { raft, log } = this.#parts;
    log.release(raft.passedOn);
    // Snapshot chunks and entries for learners share one byte budget.
    if (raft.isLearnerHeld) this.#sender.noteFollowing(now);
    this.#learners.allow(now, this.#sender.work(now, this.#learners.left));
    this.#catchingUp.work(now);
    this.#comparing.work(now);
    this.jobs.work(now, this.#restoring.isOn);
    if (this.#restoring.isOn) {
      this.#taking.pause();
      this.#restoring.work(now);
    } else {
      this.#taking.work(now, this.#sender.isActive(now), this.#recipients.isAwaited(now));
    }
    log.retry();
  }

  get untilNext(): number {
    const { raft, log } = this.#parts;
    if (log.isWaiting || (this.#restoring.isOn && this.jobs.isFree)) return WAIT_MS;
    const isAwaited = this.#sender.isAsked || raft.isLearnerHeld;
    return isAwaited ? this.#pace.until(this.#learners.left) : Number.POSITIVE_INFINITY;
  }

  status(): SnapshotStatus {
    const { agreedIndex, mismatches, lastText } = this.#comparing.comparison;
    return {
      index: this.#parts.log.snapshot.index,
      bytes: this.#store.bytes,
      isTaking: this.jobs.isTaking,
      isDiskFull: this.isDiskFull,
      isLoading: this.#restoring.isOn,
      received: this.#receiver.progress,
      sentBytes: this.#sender.sentBytes,
      takenMs: this.#taking.takenMs,
      ...this.#taking.counts,
      error: this.#taking.error,
      agreedIndex,
      mismatches,
      mismatch: lastText,
    };
  }
}
