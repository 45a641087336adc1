/** A request with many keys, divided into one frame per shard involved (engine/wire/divide.ts). */

import type { FramedPart } from '../../../acceptor/internal/internal-requests.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import type { Engine } from '../../../shards/wasm/engine.js';

export class Division {
  readonly #engine: Engine;
  readonly #address: number;
  /** The caller that sends these frames takes ownership of them. */
  readonly shares: readonly FramedPart[];

  private constructor(engine: Engine, address: number, shares: readonly FramedPart[]) {
    this.#engine = engine;
    this.#address = address;
    this.shares = shares;
  }

  /**
   * Divides the request in `frame`, which must stay allocated until the shards have replied. Returns undefined if out
   * of memory.
   */
  static *of(engine: Engine, frame: number, shards: number): Steps<Division | undefined> {
    const { exports } = engine;
    const address = exports.beginDivision(frame) >>> 0;
    if (address === 0) return undefined;
    while (exports.locateKeys(address) === 0) yield;
    if (exports.makeShares(address) === 0) {
      exports.endDivision(address);
      return undefined;
    }
    while (exports.fillShares(address) === 0) yield;
    const frames = Array.from({ length: shards }, (_, shard) => ({
      shard,
      frame: exports.shareFrame(address, shard) >>> 0,
    }));
    return new Division(
      engine,
      address,
      frames.filter((share) => share.frame !== 0),
    );
  }

  /** The shard of each key, in request order. Invalid after `end`. */
  get keyShards(): Uint8Array {
    const { bytes, exports } = this.#engine;
    return bytes.subarray(exports.turnsOf(this.#address) >>> 0, exports.turnsEnd(this.#address) >>> 0);
  }

  end(): void {
    this.#engine.exports.endDivision(this.#address);
  }
}
