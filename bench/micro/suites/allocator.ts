/**
 * Allocates and frees blocks in random order while many are live, with the engine's allocator and with JavaScript
 * alternatives. Ours pays for a JavaScript-to-Wasm call per operation, which it does not inside the engine.
 */
import { EnginePair } from '../../support/engine-pair.js';
import { Random } from '../../support/requests.js';
import type { Case, Settings, Suite } from '../suite.js';

const SIZES = [
  { name: '64 bytes', min: 64, max: 64 },
  { name: '1 KiB', min: 1024, max: 1024 },
  { name: '16 bytes to 4 KiB', min: 16, max: 4096 },
];
/** Number of live blocks. */
const LIVE = 16_384;
const SMOKE_LIVE = 256;
/** Blocks per run: enough to exceed the clock's resolution. */
const COUNT = 64;
/** Length of the pregenerated random sequence, which repeats. */
const DRAWN = 65_536;
const SEED = 7;

interface Load {
  readonly live: number;
  /** For each step, the block to free and the size of its replacement. */
  readonly places: Uint32Array;
  readonly sizes: Uint32Array;
}

/** `B` is the block handle. */
interface Allocator<B> {
  allocate(size: number): B;
  free(block: B): void;
}

export function allocatorSuites({ smoke }: Settings): (() => Suite)[] {
  return SIZES.slice(0, smoke ? 1 : undefined).map(({ name, min, max }) => () => {
    const load = drawLoad(smoke ? SMOKE_LIVE : LIVE, min, max);
    return {
      name: `Free and allocate blocks of ${name}, with ${load.live.toLocaleString('en-US')} live`,
      item: 'block',
      cases: [
        () => churn('ours, one Wasm call per operation', load, engineAllocator()),
        () => churn('free lists of powers of two in JavaScript', load, new FreeLists()),
        () => churn('Buffer.allocUnsafe, freed by the garbage collector', load, buffers),
        () => churn('Buffer.allocUnsafeSlow, the same', load, slowBuffers),
      ],
    };
  });
}

function drawLoad(live: number, min: number, max: number): Load {
  const random = new Random(SEED);
  const draw = (limit: number) => Uint32Array.from({ length: DRAWN }, () => random.below(limit));
  return { live, places: draw(live), sizes: draw(max - min + 1).map((more) => min + more) };
}

function churn<B>(name: string, { live, places, sizes }: Load, allocator: Allocator<B>): Case {
  const blocks = Array.from({ length: live }, (_, i) => allocator.allocate(sizes[i % DRAWN] as number));
  let n = 0;
  return {
    name,
    items: COUNT,
    run: () => {
      for (let i = 0; i < COUNT; i++) {
        const place = places[n] as number;
        allocator.free(blocks[place] as B);
        blocks[place] = allocator.allocate(sizes[n] as number);
        n = (n + 1) % DRAWN;
      }
    },
    close: async () => {
      for (const block of blocks) allocator.free(block);
    },
  };
}

function engineAllocator(): Allocator<number> {
  const { exports } = new EnginePair().acceptor;
  return {
    allocate: (size) => {
      const block = exports.takeRoom(size);
      if (block === 0) throw new Error('there is no memory left');
      return block;
    },
    free: (block) => exports.giveRoom(block),
  };
}

const buffers: Allocator<Buffer> = { allocate: (size) => Buffer.allocUnsafe(size), free: () => {} };
const slowBuffers: Allocator<Buffer> = { allocate: (size) => Buffer.allocUnsafeSlow(size), free: () => {} };

/** A simple allocator with one free list per power of two. The word before a block holds its size class. */
class FreeLists implements Allocator<number> {
  readonly #words = new Uint32Array(64 * 1024 * 1024);
  readonly #lists: number[][] = Array.from({ length: 32 }, () => []);
  /** First word that was never handed out. */
  #fresh = 0;

  allocate(size: number): number {
    const power = 32 - Math.clz32(Math.ceil(size / 4) - 1);
    return this.#lists[power]?.pop() ?? this.#allocateFresh(power);
  }

  #allocateFresh(power: number): number {
    const block = this.#fresh + 1;
    this.#fresh = block + 2 ** power;
    if (this.#fresh > this.#words.length) throw new Error('there is no memory left');
    this.#words[block - 1] = power;
    return block;
  }

  free(block: number): void {
    this.#lists[this.#words[block - 1] as number]?.push(block);
  }
}
