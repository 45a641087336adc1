/** Joins the steps of the shards' exports (engine/bins/export.ts) into chunks. */
import { setTimeout as after } from 'node:timers/promises';
import { commandId } from '../../../config/commands/table.js';
import { EXPORT_AWAITS_DISK, EXPORT_IN_RECORD, EXPORT_SCANNED } from '../../../engine/layout/transfer.js';
import { addLitter } from '../../../shards/wasm/litter.js';
import type { BinExport } from '../bin-data.js';
import {
  CHUNK_BYTES,
  CHUNK_COPIES,
  CHUNK_WEIGHT,
  callShard,
  type DataParts,
  QUIET_TIMES,
  shardsOf,
  tableOf,
} from './calls.js';

const BEGIN = commandId('_begin-export');
const STEP = commandId('_export');
const END = commandId('_end-export');
/** With this few keys left, a step locks an idle shard, which is faster than waking its thread. */
const SHORT_STEP_KEYS = 256;
/** A key cannot be read while a long write changes it, or before its value has come from the disk cache. */
const HELD_POLL_MS = 1;

/** What a shard's last step has reported. */
interface Source {
  readonly shard: number;
  keys: number;
  left: number;
  flags: number;
}

interface Chunk {
  readonly records: Buffer[];
  /** Multiplies its limits. */
  readonly times: number;
  bytes: number;
  weight: number;
}

type StepReply = [records: Buffer, weight: number, keys: number, left: number, flags: number];

const isScanning = ({ flags }: Source): boolean => (flags & EXPORT_SCANNED) === 0;
const isFull = ({ times, bytes, weight }: Chunk): boolean =>
  bytes >= times * CHUNK_BYTES || weight >= times * CHUNK_WEIGHT;

export class ShardExports implements BinExport {
  readonly #parts: DataParts;
  readonly #id: number;
  /** The shard whose turn it is comes first. */
  readonly #sources: Source[];
  #isCut = false;

  private constructor(parts: DataParts, id: number, shards: readonly number[]) {
    this.#parts = parts;
    this.#id = id;
    this.#sources = shards.map((shard) => ({ shard, keys: 0, left: 0, flags: 0 }));
  }

  /** `id` must differ from those of this node's earlier exports. */
  static async begin(
    parts: DataParts,
    id: number,
    bins: readonly number[],
    hottestFirst = false,
  ): Promise<ShardExports> {
    const shards = shardsOf(parts, bins);
    const exports = new ShardExports(parts, id, shards);
    try {
      await Promise.all(
        shards.map((shard) => callShard(parts, shard, BEGIN, [id, tableOf(bins), ...(hottestFirst ? [1] : [])])),
      );
    } catch (error) {
      exports.close();
      throw error;
    }
    return exports;
  }

  get hasScanned(): boolean {
    return !this.#sources.some(isScanning);
  }

  get changed(): number {
    return this.#sources.reduce((sum, source) => sum + this.#changedOn(source), 0);
  }

  get keys(): number {
    return this.#sources.reduce((sum, { keys }) => sum + keys, 0);
  }

  #changedOn({ shard }: Source): number {
    return this.#parts.ports[shard]?.engine.exports.changedKeys() ?? 0;
  }

  async next(isQuiet = false): Promise<Uint8Array | undefined> {
    for (;;) {
      const chunk: Chunk = { records: [], times: isQuiet ? QUIET_TIMES : 1, bytes: 0, weight: 0 };
      const wasScanned = this.hasScanned;
      await (wasScanned ? this.#collectChanges(chunk) : this.#scan(chunk));
      addLitter(CHUNK_COPIES * chunk.bytes);
      if (chunk.bytes !== 0) return Buffer.concat(chunk.records);
      // The survey of a long value has weight, but no records.
      if (!wasScanned || chunk.weight !== 0) continue;
      if (this.#sources.every(({ left }) => left === 0)) return undefined;
      await after(HELD_POLL_MS);
    }
  }

  async #scan(chunk: Chunk): Promise<void> {
    while (!this.hasScanned && !isFull(chunk)) {
      const source = this.#sources[0] as Source;
      if (isScanning(source)) await this.#step(chunk);
      // The shards take turns, so that the hot keys of all come first.
      if ((source.flags & EXPORT_IN_RECORD) === 0) this.#rotate();
    }
  }

  /** Gives each shard one turn, as far as the chunk has space. */
  async #collectChanges(chunk: Chunk): Promise<void> {
    for (let turns = this.#sources.length; turns > 0 && !isFull(chunk); turns--) {
      const source = this.#sources[0] as Source;
      for (let before = -1; chunk.weight + chunk.bytes !== before && !isFull(chunk);) {
        before = chunk.weight + chunk.bytes;
        await this.#step(chunk);
        if (source.left === 0) break;
      }
      // The pieces of a record must follow each other.
      if ((source.flags & EXPORT_IN_RECORD) === 0) this.#rotate();
    }
  }

  #rotate(): void {
    this.#sources.push(this.#sources.shift() as Source);
  }

  async #step(chunk: Chunk): Promise<void> {
    const source = this.#sources[0] as Source;
    const force = !isScanning(source) && chunk.bytes < CHUNK_BYTES / 4 && this.#changedOn(source) <= SHORT_STEP_KEYS;
    const reply = await callShard(this.#parts, source.shard, STEP, this.#isCut ? [this.#id, 1] : [this.#id], { force });
    const [records, weight, keys, left, flags] = reply as StepReply;
    Object.assign(source, { keys, left, flags });
    chunk.records.push(records);
    chunk.bytes += records.length;
    chunk.weight += weight;
    if ((flags & EXPORT_AWAITS_DISK) !== 0) await after(HELD_POLL_MS);
  }

  cut(): void {
    this.#isCut = true;
  }

  close(): void {
    // A shard that fails here has lost its export.
    for (const { shard } of this.#sources) callShard(this.#parts, shard, END, [this.#id]).catch(() => {});
  }
}
