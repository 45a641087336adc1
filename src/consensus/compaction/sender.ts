/**
 * Sends snapshots to nodes that need compacted entries (raft/snapshot.ts, transfer.ts), rate-limited so that
 * the leader's clients are not slowed down.
 */
import type { SnapshotProgress } from '../../rings/messages/consensus.js';
import type { DiskFile } from '../log/disk.js';
import type { NodeId, SnapshotMeta } from '../raft/entry.js';
import type { SnapshotChunk } from '../raft/message.js';
import type { ChunkRequest } from '../raft/ready.js';
import type { Pace } from './pace.js';
import type { SnapshotStore } from './snapshot-store.js';
import { Transfer } from './transfer.js';

/** A transfer counts as over after this long without a request. */
const QUIET_MS = 5000;
/** Chunks in one round. Reading them blocks this thread. */
const ROUND_CHUNKS = 8;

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
  /** The node that was served last comes last. */
  readonly #transfers = new Map<NodeId, Transfer>();
  #open: { readonly index: number; readonly file: DiskFile; readonly size: number } | undefined;
  #lastAsked = Number.NEGATIVE_INFINITY;
  /** Total since startup. */
  sentBytes = 0;

  constructor(options: SenderOptions) {
    this.#options = options;
  }

  ask(requests: readonly ChunkRequest[], now: number): void {
    for (const request of requests) {
      const transfer = this.#transfers.get(request.to);
      if (transfer === undefined) this.#transfers.set(request.to, new Transfer(request, now));
      else transfer.ask(request, now);
    }
    if (requests.length !== 0) this.#lastAsked = now;
  }

  /** The chunks on their way to this node are lost. Its next request starts anew. */
  forget(to: NodeId): void {
    this.#transfers.delete(to);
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
    let chunks = 0;
    for (const [to, transfer] of this.#transfers) {
      if (now - transfer.askedAt >= QUIET_MS) this.forget(to);
      else if (bytes > 0 && transfer.isDue && chunks++ < ROUND_CHUNKS) {
        // To the end of the line, where this loop meets it again.
        this.#transfers.delete(to);
        this.#transfers.set(to, transfer);
        bytes -= this.#send(transfer, now);
      }
    }
    return bytes;
  }

  progressOf(to: NodeId): SnapshotProgress {
    return { sent: this.#transfers.get(to)?.request.offset ?? 0, size: this.#open?.size ?? 0 };
  }

  /** Whether a chunk waits to be sent. */
  get isAsked(): boolean {
    for (const transfer of this.#transfers.values()) if (transfer.isDue) return true;
    return false;
  }

  /** Returns the number of bytes sent. */
  #send(transfer: Transfer, now: number): number {
    const { id: from, chunkBytes, send, missing } = this.#options;
    const { to, term, meta } = transfer.request;
    const offset = transfer.next;
    try {
      const { file, size } = this.#fileOf(meta);
      const buffer = transfer.takeBuffer(chunkBytes);
      const data = file.read(offset, chunkBytes, buffer);
      const isLast = offset + data.byteLength >= size;
      transfer.noteSent(buffer, data.byteLength, isLast, now);
      send({ type: 'snapshot', from, to, term, meta, offset, data, isLast });
      this.sentBytes += data.byteLength;
      return data.byteLength;
    } catch (error) {
      this.forget(to);
      missing(meta, (error as Error).message);
      return 0;
    }
  }

  #fileOf({ index }: SnapshotMeta): { readonly file: DiskFile; readonly size: number } {
    if (this.#open?.index === index) return this.#open;
    this.#close();
    const snapshot = this.#options.store.at(index);
    if (snapshot === undefined) throw new Error(`there is no snapshot of entry ${index}`);
    const file = this.#options.store.open(snapshot.name);
    this.#open = { index, file, size: file.size() };
    return this.#open;
  }

  #close(): void {
    this.#open?.file.close();
    this.#open = undefined;
  }
}
