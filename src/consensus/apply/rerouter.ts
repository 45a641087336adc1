/**
 * Hands the shards an entry whose writer placed keys differently: it had another number of shards, or was an earlier
 * release. The per-frame work is in engine/wire/reroute.ts. No client of this node waits for such an entry.
 */
import { type Command, commandById } from '../../config/commands/table.js';
import {
  BATCH_DATABASE,
  BATCH_PLACE,
  BATCH_SIZE,
  FRAME_ARGC,
  FRAME_BOUND,
  FRAME_COMMAND,
  FRAME_HEADER,
  FRAME_INDEX,
  FRAME_SIZE,
  PROTOCOL_RESP2,
} from '../../engine/layout/batch.js';
import {
  PARCEL_END,
  PARCEL_HEADER,
  PARCEL_NEXT,
  PARCEL_SHARD,
  REROUTE_DONE,
  REROUTE_NO_MEMORY,
} from '../../engine/layout/reroute.js';
import { type Mark, positionOf } from '../../rings/messages/commit.js';
import { writeFramedChange } from '../../rings/messages/local-change.js';
import { copyBytes } from '../../shards/wasm/copy.js';
import type { Engine, HashKey } from '../../shards/wasm/engine.js';
import { exchangesOf } from './exchanges.js';
import type { ShardCommits } from './shard-commits.js';

/** Bytes of batches after which other work gets a turn. */
const SLICE_BYTES = 192 * 1024;

/** Yields a local change (messages/local-change.ts) that must be done before it goes on, or nothing after a slice. */
export type Rerouting = Generator<Uint8Array | undefined, void>;

type Shard = Pick<ShardCommits, 'mark' | 'push'>;

export class Rerouter {
  readonly #engine: Engine;
  readonly #shards: readonly Shard[];
  readonly #address: number;

  /** `engine` is over this thread's memory, and has the command table. */
  constructor(engine: Engine, shards: readonly Shard[]) {
    this.#engine = engine;
    this.#shards = shards;
    this.#address = engine.exports.newRerouter(shards.length);
  }

  /** Routes a LOG_BATCHES entry. It must run to its end before the next one starts. */
  *route(data: Uint8Array, mark: Mark, hashKey: HashKey): Rerouting {
    // The engine may move to a new memory at each `yield`, so its exports and views are not kept.
    const engine = this.#engine;
    const noMemory = () => new Error(`there is no memory for an entry of ${data.byteLength} bytes`);
    engine.exports.setHashKey(...hashKey);
    const entry = engine.exports.takeRoom(data.byteLength) >>> 0;
    if (entry === 0) throw noMemory();
    copyBytes(engine.bytes, entry, data, 0, data.byteLength);
    let routed = 0;
    for (const batches of exchangesOf(data)) {
      if (routed > SLICE_BYTES) {
        routed = 0;
        yield;
      }
      for (const at of batches) {
        engine.exports.addSource(this.#address, entry + at);
        routed += engine.unsigned[(entry + at + BATCH_SIZE) >>> 2] as number;
      }
      for (;;) {
        const frame = engine.exports.reroute(this.#address) >>> 0;
        if (frame === REROUTE_DONE) break;
        if (frame === REROUTE_NO_MEMORY) throw noMemory();
        this.#deliver(mark);
        yield this.#beginChange(frame, mark);
      }
    }
    engine.exports.giveRoom(entry);
    this.#deliver(mark);
  }

  /** Queues the frames routed so far, for all shards at once. */
  #deliver(mark: Mark): void {
    const { exports, bytes, unsigned } = this.#engine;
    for (let parcel = exports.takeParcels(this.#address) >>> 0; parcel !== 0;) {
      const shard = this.#shards[unsigned[(parcel + PARCEL_SHARD) >>> 2] as number] as Shard;
      shard.mark(mark);
      shard.push(bytes, parcel + PARCEL_HEADER, unsigned[(parcel + PARCEL_END) >>> 2] as number, true);
      const next = unsigned[(parcel + PARCEL_NEXT) >>> 2] as number;
      exports.giveRoom(parcel);
      parcel = next;
    }
  }

  /** Gives all shards the frame's time and version, and returns the frame as a local change. */
  #beginChange(frame: number, mark: Mark): Uint8Array {
    const { exports, bytes, halves, unsigned } = this.#engine;
    const batch = exports.stoppedBatch(this.#address) >>> 0;
    const place = halves[(batch + BATCH_PLACE) >>> 1] as number;
    const position = positionOf(place, halves[(frame + FRAME_INDEX) >>> 1] as number);
    for (const shard of this.#shards) shard.mark({ ...mark, position });
    const { name } = commandById(halves[(frame + FRAME_COMMAND) >>> 1] as number) as Command;
    const end = frame + (unsigned[(frame + FRAME_SIZE) >>> 2] as number);
    return writeFramedChange(
      {
        number: 0,
        database: bytes[batch + BATCH_DATABASE] as number,
        protocol: PROTOCOL_RESP2,
        command: name,
        bound: bytes[frame + FRAME_BOUND],
      },
      { count: unsigned[(frame + FRAME_ARGC) >>> 2] as number, bytes: bytes.subarray(frame + FRAME_HEADER, end) },
    );
  }
}
