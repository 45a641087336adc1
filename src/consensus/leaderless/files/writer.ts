/**
 * Writes and syncs batches of changes, one at a time. After a failure it keeps them all, and later writes the same bytes
 * to the same place again: that also replaces whatever a failed sync has dropped.
 */
import { Batch, batchBytes, CHANGE_BYTES, HEADER_BYTES, SEAL } from './format.js';
import type { OpenSegment, Segments } from './segments.js';

const BATCH_BYTES = 1024 ** 2;
/** Writes and syncs up to this size run synchronously if the disk is fast (log/node-disk.ts). */
const BRIEF_BYTES = 256 * 1024;
const SEAL_BYTES = batchBytes(CHANGE_BYTES);

export interface WriterEvents {
  /** A call of the disk has ended. Must not call `flush`, which may still be running. */
  progressed(): void;
  /** Nothing is written until `resume`. */
  failed(error: Error): void;
}

export class Writer {
  /** The `upTo` of the last durable batch. */
  synced = 0;
  syncs = 0;
  /** Bytes of the changes that are not durable. */
  backlogBytes = 0;
  readonly #segments: Segments;
  readonly #events: WriterEvents;
  readonly #batchBytes: number;
  readonly #seal = new Batch();
  readonly #queue: Batch[] = [];
  /** The batch that takes further changes, which is the last of the queue. */
  #filling: Batch | undefined;
  #reusable: Batch | undefined;
  #isWriting = false;
  #isHalted = false;
  /** The segment during which making the next one ready has failed. It is tried again when it is needed. */
  #triedIn: OpenSegment | undefined;

  constructor(segments: Segments, segmentBytes: number, events: WriterEvents) {
    this.#segments = segments;
    this.#events = events;
    this.#batchBytes = Math.min(BATCH_BYTES, segmentBytes / 4);
    this.#seal.add(SEAL, '');
  }

  /** Whether a call of the disk is in flight. */
  get isBusy(): boolean {
    return this.#isWriting || this.#segments.isPreparing;
  }

  /** Whether a BASE is not durable yet. */
  get awaitsBase(): boolean {
    return this.#queue.some(({ base }) => base !== 0);
  }

  /** Queues a change, and returns its batch. */
  add(upTo: number, kind: number, key: string, value?: Uint8Array): Batch {
    const bytes = CHANGE_BYTES + key.length + (value?.length ?? 0);
    if (this.#filling === undefined || this.#filling.length + bytes > this.#batchBytes) {
      this.#filling = this.#reusable ?? new Batch();
      this.#reusable = undefined;
      this.#queue.push(this.#filling);
    }
    this.#filling.add(kind, key, value);
    this.#filling.upTo = upTo;
    this.backlogBytes += bytes;
    return this.#filling;
  }

  halt(): void {
    this.#isHalted = true;
  }

  resume(): void {
    this.#isHalted = false;
  }

  /** Starts the next write, if there is one. */
  flush(): void {
    if (this.#isWriting || this.#isHalted) return;
    const { current, hasNext } = this.#segments;
    const [batch] = this.#queue;
    if (current === undefined) this.#prepare(true);
    else if (batch === undefined) return;
    else if (current.end === HEADER_BYTES || current.end + batchBytes(batch.length) + SEAL_BYTES <= current.size) {
      if (batch === this.#filling) this.#filling = undefined;
      this.#write(current, batch);
      if (!hasNext && current.end > current.size / 2 && this.#triedIn !== current) this.#prepare(false);
    } else if (hasNext) this.#write(current, this.#seal);
    else this.#prepare(true);
  }

  #prepare(isNeeded: boolean): void {
    if (this.#segments.isPreparing) return;
    this.#triedIn = this.#segments.current;
    this.#segments.prepare((error) => {
      if (error !== undefined && isNeeded) this.#fail(error);
      else this.#events.progressed();
    });
  }

  #write(segment: OpenSegment, batch: Batch): void {
    const bytes = batch.finish(segment.salt, segment.end);
    const isBrief = bytes.length <= BRIEF_BYTES;
    const end = (error: Error | undefined): void => {
      this.#isWriting = false;
      if (error !== undefined) {
        this.#fail(error);
        return;
      }
      this.syncs++;
      segment.end += bytes.length;
      if (batch === this.#seal) this.#segments.advance();
      else this.#complete(batch);
      this.#events.progressed();
    };
    const sync = (error: Error | undefined) => (error === undefined ? segment.file.datasync(end, isBrief) : end(error));
    this.#isWriting = true;
    segment.file.write(bytes, segment.end, sync, isBrief);
  }

  #complete(batch: Batch): void {
    this.#queue.shift();
    this.synced = batch.upTo;
    this.backlogBytes -= batch.length;
    this.#segments.release(batch.base);
    if (batch.length <= BATCH_BYTES) this.#reusable = batch;
    batch.length = 0;
    batch.base = 0;
  }

  #fail(error: Error): void {
    this.#isHalted = true;
    this.#events.failed(error);
  }
}
