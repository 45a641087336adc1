/** A Bloom filter as plain bitmaps. */
import { readElements } from '../../../src/lifecycle/snapshot/rdb/elements.js';
import { murmur } from './sketch.js';
import type { Tree } from './state.js';

export const BLOOM_TYPE = 'MBbloom--';
const SEED = 0xc6a4a7935bd1e995n;
const PAGE_BYTES = 488;
const ERROR_MIN = 6e-20;
const LN2_SQUARED = 0.480453013918201;

interface Layer {
  readonly error: number;
  readonly hashes: number;
  readonly capacity: number;
  readonly bitmap: Buffer;
  items: number;
}

function newLayer(capacity: number, wanted: number): Layer {
  const error = Math.max(wanted, ERROR_MIN);
  const perItem = -Math.log(error) / LN2_SQUARED;
  const bitmap = Buffer.alloc(Math.ceil(Math.floor(capacity * perItem) / 64) * 8);
  return { error, hashes: Math.ceil(Math.LN2 * perItem), capacity, bitmap, items: 0 };
}

function* bitsOf({ hashes, bitmap }: Layer, [first, second]: readonly [bigint, bigint]): Generator<number> {
  const fold = (n: bigint) => BigInt.asUintN(64, n) ^ (BigInt.asUintN(64, n) >> 32n);
  for (let i = 0n; i < hashes; i++) {
    yield Number(fold(fold(first + i * second) * 0x9e3779b97f4a7c15n) % BigInt(bitmap.length * 8));
  }
}

function hashesOf(item: Buffer): [bigint, bigint] {
  const first = murmur(item, SEED);
  return [first, murmur(item, first)];
}

function setBit(bitmap: Buffer, bit: number): void {
  bitmap[bit >> 3] = (bitmap[bit >> 3] as number) | (1 << (bit & 7));
}

/** Only a `copy` that is not stored yet may be changed. */
export class BloomFilter implements Tree {
  readonly type = BLOOM_TYPE;
  readonly savedType = 'module';
  readonly layers: Layer[];
  readonly expansion: number;
  readonly scales: boolean;

  private constructor(layers: Layer[], expansion: number, scales: boolean) {
    this.layers = layers;
    this.expansion = expansion;
    this.scales = scales;
  }

  static create(error: number, capacity: number, expansion: number, scales: boolean): BloomFilter {
    return new BloomFilter([newLayer(capacity, Math.min(error, 0.25) / (scales ? 2 : 1))], expansion, scales);
  }

  copy(): BloomFilter {
    const layers = this.layers.map((layer) => ({ ...layer, bitmap: Buffer.from(layer.bitmap) }));
    return new BloomFilter(layers, this.expansion, this.scales);
  }

  sum(of: (layer: Layer) => number): number {
    return this.layers.reduce((sum, layer) => sum + of(layer), 0);
  }

  has(item: Buffer, hashes = hashesOf(item)): boolean {
    return this.layers.some((layer) => {
      for (const bit of bitsOf(layer, hashes))
        if (!(((layer.bitmap[bit >> 3] as number) >> (bit & 7)) & 1)) return false;
      return true;
    });
  }

  add(item: Buffer): boolean | 'full' {
    const hashes = hashesOf(item);
    if (this.has(item, hashes)) return false;
    let last = this.layers.at(-1) as Layer;
    if (last.items === last.capacity) {
      if (!this.scales) return 'full';
      last = newLayer(last.capacity * this.expansion, last.error / 2);
      this.layers.push(last);
    }
    for (const bit of bitsOf(last, hashes)) setBit(last.bitmap, bit);
    last.items++;
    return true;
  }

  /** The bitmap's rest from that offset in all bitmaps together; undefined beyond them. */
  restAt(offset: number): Buffer | undefined {
    for (const { bitmap } of offset < 0 ? [] : this.layers) {
      if (offset < bitmap.length) return bitmap.subarray(offset);
      offset -= bitmap.length;
    }
    return undefined;
  }

  reads(key: string): string[][] {
    let cursor = 1;
    const chunks = this.layers.map(({ bitmap }) => {
      cursor += bitmap.length;
      return ['BF.SCANDUMP', key, `${cursor - bitmap.length}`];
    });
    return [['BF.INFO', key], ...chunks];
  }

  isSavedAs(saved: Buffer): boolean {
    const [, header, ...records] = readElements(saved).map(({ name, value }) => Buffer.concat([name, value]));
    const stored = new Map(records.map((record) => [Number(record.readBigUInt64BE()), record.subarray(8)]));
    let page = 1;
    const hasLayer = ({ bitmap, items }: Layer, i: number): boolean => {
      const found = Buffer.alloc(bitmap.length);
      for (let at = 0; at < found.length; at += PAGE_BYTES) {
        const [to, from = Buffer.alloc(0)] = [found.subarray(at, at + PAGE_BYTES), stored.get(page++)];
        if (from.length === to.length) from.copy(to);
        else for (let n = 0; n < from.length; n += 2) setBit(to, from.readUInt16LE(n));
      }
      return found.equals(bitmap) && header?.readUInt32LE(40 + 32 * i) === items;
    };
    return header?.readUInt32LE(8) === this.layers.length && this.layers.every(hasLayer);
  }
}
