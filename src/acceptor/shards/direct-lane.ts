/**
 * The direct lane: the acceptor runs the engine on a locked shard.
 *
 * An engine failure is handled as in the shard's thread: finished replies are delivered, the current batch is lost, and
 * the rest continue. If it failed during a change, the shard must be emptied and all remaining batches are lost.
 *
 * Next: engine/command/execute.ts, then turn/reply-delivery.ts.
 */

import { BATCH_SIZE } from '../../engine/layout/batch.js';
import { ORDER_NONE, ORDER_TRAP } from '../../engine/layout/control.js';
import { DIRECT_IN, DIRECT_OUT, DIRECT_OUT_SIZE, STATS } from '../../engine/layout/memory.js';
import { STAT_COMMANDS } from '../../engine/layout/stats.js';
import type { Loader } from '../../shards/wasm/loader.js';
import type { Deliver, LostBatch, ShardView } from './shard-view.js';

export interface DirectFailure {
  readonly error: Error;
  /** The engine failed during a change, so the shard must be emptied before further use. */
  readonly changing: boolean;
  /** Batches that will get no reply. */
  readonly lost: readonly LostBatch[];
}

export type OnDirectFailure = (port: ShardView, failure: DirectFailure) => void;

export class DirectLane {
  readonly #port: ShardView;
  /** For recovery tests: a fault to inject before the next run (ORDER_...). */
  order: number = ORDER_NONE;
  /** Number of commands run in this lane. */
  commands = 0;
  /** Word index of the shard's command counter. Its low half is enough for differences. */
  readonly #counted = (STATS + STAT_COMMANDS) >> 2;

  constructor(port: ShardView) {
    this.#port = port;
  }

  /** Executes `length` bytes of batches at DIRECT_IN of the locked shard. Calls `onFailure` if the engine fails. */
  execute(length: number, nowMs: number, deliver: Deliver, onFailure: OnDirectFailure): void {
    const { unsigned } = this.#port.engine.low;
    const last = DIRECT_IN + length;
    const before = unsigned[this.#counted] as number;
    for (let at = DIRECT_IN; at < last;) at = this.#run(at, last, nowMs, deliver, onFailure);
    this.commands += ((unsigned[this.#counted] as number) - before) >>> 0;
  }

  /** One short step of compression. */
  compress(onFailure: OnDirectFailure): void {
    try {
      this.#port.engine.exports.compressWhileIdle();
      this.#port.passKeyNotes();
    } catch (error) {
      onFailure(this.#port, { error: errorOf(error), changing: true, lost: [] });
    }
  }

  /** Releases blobs that replies have referred to. */
  unpin(blobs: readonly number[], onFailure: OnDirectFailure): void {
    try {
      for (const blob of blobs) this.#port.engine.exports.unpinReply(blob);
    } catch (error) {
      onFailure(this.#port, { error: errorOf(error), changing: true, lost: [] });
    }
  }

  /**
   * Fetches the request of a remote batch into the locked shard, and starts it. No batch may be suspended. Returns false,
   * without any effect, if the shard has no memory to begin with.
   */
  fetch(batch: Uint8Array, loader: Loader, nowMs: number, deliver: Deliver, onFailure: OnDirectFailure): boolean {
    this.#port.engine.bytes.set(batch, DIRECT_IN);
    try {
      if (!loader.begin(DIRECT_IN)) return false;
      if (this.order !== ORDER_NONE) this.#injectFault();
      while (loader.step());
    } catch (error) {
      this.#failJob(errorOf(error), onFailure);
      loader.forgetLost();
      return true;
    }
    this.stepJob(nowMs, deliver, onFailure);
    return true;
  }

  /** Runs one step of the batch from DIRECT_IN, which must be the only suspended one. Returns false if the engine has failed. */
  stepJob(nowMs: number, deliver: Deliver, onFailure: OnDirectFailure): boolean {
    const port = this.#port;
    const { exports, unsigned } = port.engine;
    const before = unsigned[this.#counted] as number;
    let written: number;
    try {
      if (this.order !== ORDER_NONE) this.#injectFault();
      written = exports.runJobs(DIRECT_OUT, DIRECT_OUT + DIRECT_OUT_SIZE, nowMs);
    } catch (error) {
      this.#failJob(errorOf(error), onFailure);
      return false;
    }
    port.deliverAll(DIRECT_OUT, DIRECT_OUT + written, deliver);
    port.passKeyNotes();
    this.commands += ((unsigned[this.#counted] as number) - before) >>> 0;
    return true;
  }

  #failJob(error: Error, onFailure: OnDirectFailure): void {
    this.#port.passKeyNotes();
    const { exports } = this.#port.engine;
    const changing = exports.isChanging() !== 0;
    if (!changing && exports.currentBatch() !== 0) exports.abandonBatch();
    else if (!changing && exports.firstLoad() !== 0) exports.abandonLoad(exports.firstLoad());
    // A batch that is still suspended is answered by the shard's thread, or fails when the shard is emptied.
    const lost = exports.suspendedBatches() === 0 ? [this.#port.senderOf(DIRECT_IN)] : [];
    onFailure(this.#port, { error, changing, lost });
  }

  /** Calls the engine once. Returns the address to continue at. */
  #run(at: number, last: number, nowMs: number, deliver: Deliver, onFailure: OnDirectFailure): number {
    const port = this.#port;
    const { exports } = port.engine;
    let begun = false;
    let written: number;
    try {
      if (this.order !== ORDER_NONE) this.#injectFault();
      begun = true;
      written = port.meter.execute(at, last, DIRECT_OUT, DIRECT_OUT + DIRECT_OUT_SIZE, nowMs);
    } catch (error) {
      // If the run never started, `recordsEnd` still describes the previous one.
      port.deliverAll(DIRECT_OUT, begun ? exports.recordsEnd() >>> 0 : DIRECT_OUT, deliver);
      port.passKeyNotes();
      return this.#fail(at, last, errorOf(error), onFailure);
    }
    const next = exports.consumed() >>> 0;
    port.deliverAll(DIRECT_OUT, DIRECT_OUT + written, deliver);
    port.passKeyNotes();
    return next;
  }

  #injectFault(): void {
    const { order } = this;
    this.order = ORDER_NONE;
    if (order === ORDER_TRAP) this.#port.engine.exports.trap();
    throw new Error('told to throw');
  }

  /** Reports the lost batches. Returns the address to continue at. */
  #fail(at: number, last: number, error: Error, onFailure: OnDirectFailure): number {
    const { exports } = this.#port.engine;
    const batch = exports.currentBatch() >>> 0;
    // The meter may have been counting frame by frame.
    exports.setSingle(0);
    if (exports.isChanging() !== 0) {
      onFailure(this.#port, { error, changing: true, lost: this.#senders(batch === 0 ? at : batch, last) });
      return last;
    }
    if (batch === 0) {
      onFailure(this.#port, { error, changing: false, lost: [] });
      return at;
    }
    const next = batch + this.#sizeOf(batch);
    const lost = this.#senders(batch, next);
    exports.abandonBatch();
    onFailure(this.#port, { error, changing: false, lost });
    return next;
  }

  #senders(start: number, end: number): LostBatch[] {
    const senders: LostBatch[] = [];
    for (let at = start; at < end; at += this.#sizeOf(at)) senders.push(this.#port.senderOf(at));
    return senders;
  }

  #sizeOf(batch: number): number {
    return this.#port.engine.unsigned[(batch + BATCH_SIZE) >> 2] as number;
  }
}

function errorOf(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}
