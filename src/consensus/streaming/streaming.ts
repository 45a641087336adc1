/**
 * What stands in for compaction (compaction/compaction.ts) with `cluster-storage memory`: the log is kept short, and a
 * snapshot exists only while it is streamed to a node (sending.ts, fetching.ts).
 */
import type { SnapshotProgress, SnapshotStatus } from '../../rings/messages/consensus.js';
import { Comparing } from '../compaction/comparing.js';
import { Jobs } from '../compaction/jobs.js';
import { Learners } from '../compaction/learners.js';
import { Pace } from '../compaction/pace.js';
import type { SnapshotKeeper, SnapshotParts, SnapshotSettings } from '../compaction/parts.js';
import type { MemoryLog } from '../log/memory-log.js';
import type { ControlValue } from '../peers/control.js';
import type { NodeId } from '../raft/entry.js';
import type { SnapshotChunk } from '../raft/message.js';
import type { ChunkRequest } from '../raft/ready.js';
import { Fetching } from './fetching.js';
import { isPiece, isWanted } from './frames.js';
import { Sending } from './sending.js';

/** The pipes are polled this often during a transfer. */
const POLL_MS = 2;
/** The core repeats its request whenever an entry is dropped. A node gets one offer in this time. */
const OFFER_MS = 200;
/** After so many bytes of entries, a leader tells the others which ones they need not keep. */
const ANNOUNCE_BYTES = 512 * 1024;
const PASSED_ON = 'passed-on';
const NO_BYTES = new Uint8Array(0);

export class Streaming implements SnapshotKeeper {
  readonly jobs: Jobs;
  readonly #settings: SnapshotSettings;
  readonly #parts: SnapshotParts;
  readonly #log: MemoryLog;
  readonly #pace: Pace;
  readonly #learners: Learners;
  readonly #comparing: Comparing;
  readonly #sending: Sending;
  readonly #fetching: Fetching;
  readonly #offeredAt = new Map<NodeId, number>();
  /** All members have the entries up to this index, as a leader has said. */
  #passedOn = 0;
  #announcedBytes = 0;

  constructor(settings: SnapshotSettings, parts: SnapshotParts, log: MemoryLog) {
    const { id, chunkBytes, sendBytesPerSecond: bytesPerSecond, compareMs } = settings;
    this.#settings = settings;
    this.#parts = parts;
    this.#log = log;
    this.jobs = new Jobs(parts);
    this.#pace = new Pace({ bytesPerSecond, chunkBytes, grown: () => parts.applier.bytes });
    this.#learners = new Learners(parts.raft);
    this.#comparing = new Comparing(compareMs, parts, this.jobs);
    this.#sending = new Sending(parts, this.jobs);
    this.#fetching = new Fetching(id, parts, this.jobs);
  }

  get isLogFull(): boolean {
    const { raft, applier } = this.#parts;
    const { keepBytes } = this.#settings;
    if (raft.role !== 'leader') return raft.commit > applier.index && this.#log.recentBytes > keepBytes;
    return this.#log.excessBytes > keepBytes + this.#sending.allowance;
  }

  compare(data: Uint8Array): void {
    this.#comparing.entry(data);
  }

  noteMismatch(text: string): void {
    this.#comparing.comparison.note(text);
  }

  /** The core asks for a chunk. The node is only offered a snapshot, by a chunk that it can't use. */
  send(requests: readonly ChunkRequest[]): void {
    const { transport, monotonic } = this.#parts;
    const now = monotonic();
    for (const { to, term, meta } of requests) {
      if (now - (this.#offeredAt.get(to) ?? Number.NEGATIVE_INFINITY) < OFFER_MS) continue;
      this.#offeredAt.set(to, now);
      const from = this.#settings.id;
      transport.send([{ type: 'snapshot', from, to, term, meta, offset: 0, data: NO_BYTES, isLast: false }]);
    }
  }

  /** The core answers an offer by itself if the log reaches that far. */
  receive(offer: SnapshotChunk): void {
    const { raft, monotonic } = this.#parts;
    raft.step({ ...offer, offset: -1, data: NO_BYTES, isLast: false });
    if (offer.term === raft.term && offer.meta.index > raft.commit) this.#fetching.noteOffer(monotonic());
  }

  /** The shards have the data already (fetching.ts). */
  install(): void {}

  halt(): void {
    this.#fetching.halt();
  }

  reconnected(node: NodeId): void {
    this.#sending.reconnected(node);
  }

  sentTo(node: NodeId): SnapshotProgress {
    return this.#sending.progressOf(node);
  }

  control(from: NodeId, value: ControlValue, data: Uint8Array): boolean {
    const now = this.#parts.monotonic();
    if (isWanted(value)) this.#sending.take(from, value, now);
    else if (isPiece(value)) this.#fetching.take(from, value, data, now);
    else if (value.kind === PASSED_ON) this.#passedOn = Number(value.index) || 0;
    else return this.#comparing.take(from, value);
    return true;
  }

  work(now: number): void {
    const { raft, applier, transport } = this.#parts;
    this.#learners.allow(now, this.#sending.work(now, this.#pace.earn(now, this.#learners.left)));
    this.#comparing.work(now);
    this.jobs.work(now, applier.isHeld);
    this.#fetching.work(now);
    if (raft.role !== 'leader') {
      this.#log.compact(applier.index, this.#passedOn);
      return;
    }
    this.#log.compact(applier.index, raft.passedOn, this.#sending.pinned);
    if (applier.bytes < this.#announcedBytes + ANNOUNCE_BYTES) return;
    this.#announcedBytes = applier.bytes;
    transport.broadcast({ kind: PASSED_ON, index: raft.passedOn });
  }

  get untilNext(): number {
    if (this.#sending.isOn || this.#fetching.isOn) return POLL_MS;
    return this.#parts.raft.isLearnerHeld ? this.#pace.until(this.#learners.left) : Number.POSITIVE_INFINITY;
  }

  status(): SnapshotStatus {
    const { agreedIndex, mismatches, lastText: mismatch } = this.#comparing.comparison;
    return {
      ...{ index: 0, bytes: 0, isDiskFull: false, takenMs: 0, lastMs: -1, runningMs: -1 },
      ...this.#sending.counts,
      ...{ agreedIndex, mismatches, mismatch },
      isTaking: this.#sending.isOn,
      isLoading: this.#parts.applier.isHeld,
      received: this.#fetching.received,
    };
  }
}
