/**
 * A set of keys without the 16.7 million limit of `Set`. It stores a 128-bit fingerprint per key, from two keyed
 * hashes. The probability of any collision among a billion keys is about 1 in 10^21.
 */
import { randomBytes } from 'node:crypto';
import { CODEC_KEY } from '../../engine/layout/codec.js';
import { putInArea } from '../../lifecycle/snapshot/rdb/areas.js';
import type { Engine, HashKey } from '../../shards/wasm/engine.js';

/** Many small tables keep each rehash short and each array below the maximum length. */
const PARTS = 256;
const FIRST_SLOTS = 64;

/** An open-addressing table with two 64-bit words per slot. A first word of 0 marks a free slot. */
interface Part {
  words: BigUint64Array;
  keys: number;
}

const emptyPart = (): Part => ({ words: new BigUint64Array(2 * FIRST_SLOTS), keys: 0 });

export class SeenKeys {
  readonly #engine: Engine;
  readonly #hashKeys = [anyHashKey(), anyHashKey()] as const;
  #parts = Array.from({ length: PARTS }, emptyPart);

  /** `engine` must use a codec memory in which no decoding is in progress. */
  constructor(engine: Engine) {
    this.#engine = engine;
  }

  clear(): void {
    this.#parts = Array.from({ length: PARTS }, emptyPart);
  }

  /** Adds the key. Returns true if it is new. */
  add(key: Uint8Array): boolean {
    const at = putInArea(this.#engine, CODEC_KEY, key);
    const first = this.#hash(this.#hashKeys[0], at, key.byteLength) || 1n;
    const second = this.#hash(this.#hashKeys[1], at, key.byteLength);
    const part = this.#parts[Number(first >> 56n)] as Part;
    if (!put(part.words, first, second)) return false;
    part.keys++;
    if (part.keys * 3 > part.words.length) grow(part);
    return true;
  }

  #hash(key: HashKey, at: number, length: number): bigint {
    const { exports } = this.#engine;
    exports.setHashKey(...key);
    return BigInt.asUintN(64, exports.hashOf(at, length));
  }
}

function anyHashKey(): HashKey {
  const bytes = randomBytes(16);
  return [bytes.readBigInt64LE(0), bytes.readBigInt64LE(8)];
}

function put(words: BigUint64Array, first: bigint, second: bigint): boolean {
  const mask = words.length - 2;
  let at = (Number(first & 0xffffffffn) * 2) & mask;
  for (; words[at] !== 0n; at = (at + 2) & mask) if (words[at] === first && words[at + 1] === second) return false;
  words[at] = first;
  words[at + 1] = second;
  return true;
}

function grow(part: Part): void {
  const { words } = part;
  part.words = new BigUint64Array(2 * words.length);
  for (let at = 0; at < words.length; at += 2) {
    const first = words[at] as bigint;
    if (first !== 0n) put(part.words, first, words[at + 1] as bigint);
  }
}
