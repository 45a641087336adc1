/**
 * Sends snapshots to nodes that need compacted entries: one chunk at a time (raft/snapshot.ts), rate-limited so that
 * the leader's clients are not slowed down.
 */
import type { SnapshotProgress } from '../../message/consensus.js';
import type { NodeId, SnapshotMeta } from '../../raft/entry.js';
import type { SnapshotChunk } from '../../raft/message.js';
import type { ChunkRequest } from '../../raft/ready.js';
import type { DiskFile } from '../log/disk.js';
import type { Pace } from './pace.js';
import type { SnapshotStore } from './snapshot-store.js';

/** A transfer counts as over after this long without a request. */
const QUIET_MS = 5000;
/**
 * Larger chunks cost less CPU time, and without writes nobody waits behind them. They follow only a chunk that took at most
 * FAST_MS: on a slow link they would be sent again before they arrive.
 */
const IDLE_CHUNK_TIMES = 4;
const FAST_MS = 100;

interface Sent {
  readonly offset: number;
  readonly buffer: Buffer;
  /** False for a retransmission. */
  readonly isNew: boolean;
  readonly at: number;
}

export interface SenderOptions {
  readonly id: NodeId;
  readonly store: SnapshotStore;
  readonly chunkBytes: number;
  readonly pace: Pace;
  readonly send: (chunk: SnapshotChunk) => void;
  /** A requested snapshot is missing or unreadable. */
  readonly missing: (meta: SnapshotMeta, error: string) => void;
}

export class Sender {
  readonly #options: SenderOptions;
  /** The pending request for each node. */
  readonly #asked = new Map<NodeId, ChunkRequest>();
  #open: { readonly index: number; readonly file: DiskFile; readonly size: number } | undefined;
  #lastAsked = Number.NEGATIVE_INFINITY;
  /** The last chunk sent to each node. */
  readonly #sent = new Map<NodeId, Sent>();
  /** Total since startup. */
  sentBytes = 0;

  constructor(options: SenderOptions) {
    this.#options = options;
  }

  ask(requests: readonly ChunkRequest[], now: number): void {
    for (const request of requests) this.#asked.set(request.to, request);
    if (requests.length !== 0) this.#lastAsked = now;
  }

  /** Records that a learner is still catching up on the log. */
  noteFollowing(now: number): void {
    this.#lastAsked = now;
  }

  /** Whether a node is being sent a snapshot or the entries after it. */
  isActive(now: number): boolean {
    return now - this.#lastAsked < QUIET_MS;
  }

  /** Sends chunks within the byte budget `left` (pace.ts). Returns the remaining budget. */
  work(now: number, left: number): number {
    if (this.#open !== undefined && !this.isActive(now)) this.#close();
    let bytes = this.#options.pace.earn(now, left);
    for (const [to, request] of this.#asked) {
      if (bytes <= 0) break;
      this.#asked.delete(to);
      bytes -= this.#send(request, now);
    }
    return bytes;
  }

  progressOf(to: NodeId): SnapshotProgress {
    return { sent: this.#sent.get(to)?.offset ?? 0, size: this.#open?.size ?? 0 };
  }

  /** Whether a chunk request is pending. */
  get isAsked(): boolean {
    return this.#asked.size !== 0;
  }

  /** Returns the number of bytes sent. */
  #send({ to, term, meta, offset }: ChunkRequest, now: number): number {
    const { id: from, chunkBytes, pace, send, missing } = this.#options;
    const isFast = now - (this.#sent.get(to)?.at ?? Number.NEGATIVE_INFINITY) <= FAST_MS;
    const bytes = pace.isIdle && isFast ? IDLE_CHUNK_TIMES * chunkBytes : chunkBytes;
    try {
      const { file, size } = this.#fileOf(meta);
      const data = file.read(offset, bytes, this.#bufferFor(to, offset, bytes, now));
      const isLast = offset + data.byteLength >= size;
      send({ type: 'snapshot', from, to, term, meta, offset, data, isLast });
      this.sentBytes += data.byteLength;
      return data.byteLength;
    } catch (error) {
      missing(meta, (error as Error).message);
      return 0;
    }
  }

  /**
   * Reuses the previous chunk's buffer once the node asks for the next chunk, unless a retransmission may still be in
   * flight. A new buffer per chunk would cause several garbage collections a second, which delay clients.
   */
  #bufferFor(to: NodeId, offset: number, bytes: number, now: number): Buffer {
    const last = this.#sent.get(to);
    const isFree = last?.isNew === true && offset > last.offset && last.buffer.length >= bytes;
    const buffer = isFree ? last.buffer : Buffer.allocUnsafeSlow(bytes);
    this.#sent.set(to, { offset, buffer, isNew: offset !== last?.offset, at: now });
    return buffer;
  }

  #fileOf({ index }: SnapshotMeta): { readonly file: DiskFile; readonly size: number } {
    if (this.#open?.index === index) return this.#open;
    this.#close();
    const snapshot = this.#options.store.at(index);
    if (snapshot === undefined) throw new Error(`there is no image of entry ${index}`);
    const file = this.#options.store.open(snapshot.name);
    this.#open = { index, file, size: file.size() };
    return this.#open;
  }

  #close(): void {
    this.#open?.file.close();
    this.#open = undefined;
    this.#sent.clear();
  }
}
