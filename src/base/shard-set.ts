/** A mutable set of shard numbers from 0 to 63. Two words, because a bigint would allocate. */
export class ShardSet {
  low = 0;
  high = 0;

  get isEmpty(): boolean {
    return (this.low | this.high) === 0;
  }

  has(shard: number): boolean {
    return (((shard < 32 ? this.low : this.high) >>> shard) & 1) !== 0;
  }

  /** The lowest member that is at least `from`, or -1. */
  next(from: number): number {
    const low = from < 32 ? this.low & (-1 << from) : 0;
    if (low !== 0) return 31 - Math.clz32(low & -low);
    const high = from < 64 ? this.high & (-1 << Math.max(from - 32, 0)) : 0;
    return high === 0 ? -1 : 63 - Math.clz32(high & -high);
  }

  add(shard: number): this {
    if (shard < 32) this.low |= 1 << shard;
    else this.high |= 1 << shard;
    return this;
  }

  /** Adds the shards from 0 to `count - 1`. */
  fill(count: number): this {
    this.low |= -1 >>> (32 - Math.min(count, 32));
    if (count > 32) this.high |= -1 >>> (64 - count);
    return this;
  }

  addAll({ low, high }: ShardSet): this {
    this.low |= low;
    this.high |= high;
    return this;
  }

  clear(): this {
    this.low = 0;
    this.high = 0;
    return this;
  }

  overlaps({ low, high }: ShardSet): boolean {
    return ((this.low & low) | (this.high & high)) !== 0;
  }
}
