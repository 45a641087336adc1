/**
 * Sends snapshots to nodes that lack more than the log has: a piece when the last one has arrived (raft/snapshot.ts), and no more
 * bytes in a second than it may, so that the leader's clients don't notice.
 */
import type { SnapshotProgress } from '../../message/consensus.js';
import type { NodeId, SnapshotMeta } from '../../raft/entry.js';
import type { SnapshotChunk } from '../../raft/message.js';
import type { ChunkRequest } from '../../raft/ready.js';
import type { DiskFile } from '../log/disk.js';
import type { Pace } from './pace.js';
import type { SnapshotStore } from './snapshot-store.js';

/** Without a question for so long a transfer is taken for ended or given up. */
const QUIET_MS = 5000;

export interface SenderOptions {
  readonly id: NodeId;
  readonly store: SnapshotStore;
  readonly pieceBytes: number;
  readonly pace: Pace;
  readonly send: (chunk: SnapshotChunk) => void;
  /** A snapshot that is asked for is not there, or can't be read. */
  readonly missing: (meta: SnapshotMeta, error: string) => void;
}

export class Sender {
  readonly #options: SenderOptions;
  /** The latest question of each node. */
  readonly #asked = new Map<NodeId, ChunkRequest>();
  #open: { readonly index: number; readonly file: DiskFile; readonly size: number } | undefined;
  #lastAsked = Number.NEGATIVE_INFINITY;
  /** What each node was sent last, and whether that was for the first time. */
  readonly #sent = new Map<NodeId, { readonly offset: number; readonly room: Buffer; readonly isNew: boolean }>();
  /** Since the start. */
  sentBytes = 0;

  constructor(options: SenderOptions) {
    this.#options = options;
  }

  ask(requests: readonly ChunkRequest[], now: number): void {
    for (const request of requests) this.#asked.set(request.to, request);
    if (requests.length !== 0) this.#lastAsked = now;
  }

  /** Somebody is being sent the log behind a snapshot. */
  noteFollowing(now: number): void {
    this.#lastAsked = now;
  }

  /** Somebody is being sent a snapshot, or what comes behind it. */
  isActive(now: number): boolean {
    return now - this.#lastAsked < QUIET_MS;
  }

  /** `left`: bytes that may be sent (pace.ts). Returns what is left then. */
  work(now: number, left: number): number {
    if (this.#open !== undefined && !this.isActive(now)) this.#close();
    let bytes = this.#options.pace.earn(now, left);
    for (const [to, request] of this.#asked) {
      if (bytes <= 0) break;
      this.#asked.delete(to);
      bytes -= this.#send(request);
    }
    return bytes;
  }

  /** What a node has been sent of the snapshot that it asks for. */
  progressOf(to: NodeId): SnapshotProgress {
    return { sent: this.#sent.get(to)?.offset ?? 0, size: this.#open?.size ?? 0 };
  }

  /** Somebody waits for a piece. */
  get isAsked(): boolean {
    return this.#asked.size !== 0;
  }

  /** Returns how many bytes it was. */
  #send({ to, term, meta, offset }: ChunkRequest): number {
    const { id: from, pieceBytes, send, missing } = this.#options;
    try {
      const { file, size } = this.#fileOf(meta);
      const data = file.read(offset, pieceBytes, this.#roomFor(to, offset));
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
   * Who asks for the next piece has the last one, whose memory is free then; unless that was sent twice, and one of them may still be
   * under way. New memory for each would have this thread's garbage collected several times in a second, and clients wait for that.
   */
  #roomFor(to: NodeId, offset: number): Buffer {
    const last = this.#sent.get(to);
    const isFree = last?.isNew === true && offset > last.offset;
    const room = isFree ? last.room : Buffer.allocUnsafeSlow(this.#options.pieceBytes);
    this.#sent.set(to, { offset, room, isNew: offset !== last?.offset });
    return room;
  }

  #fileOf({ index }: SnapshotMeta): { readonly file: DiskFile; readonly size: number } {
    if (this.#open?.index === index) return this.#open;
    this.#close();
    const image = this.#options.store.at(index);
    if (image === undefined) throw new Error(`there is no image of entry ${index}`);
    const file = this.#options.store.open(image.name);
    this.#open = { index, file, size: file.size() };
    return this.#open;
  }

  #close(): void {
    this.#open?.file.close();
    this.#open = undefined;
    this.#sent.clear();
  }
}
