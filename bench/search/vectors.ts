/** Synthetic embeddings of unit length, and their exact nearest neighbours. */
import { Random } from '../../test/support/random.js';

export const K = 10;

const CLUSTERS = 10;
const INNER_DIRECTIONS = 24;
const NOISE_DIRECTIONS = 9;
const POOL = 1 << 20;
/** The lengths of a vector's parts, beside its cluster's centre with length 1. */
const CLUSTERED = { inner: 0.8, noise: 0.4 };
const NOISE = { inner: 0, noise: 1 };
/** In the shape `unequal`, the standard deviation of axis n is n to the power of minus this. */
const DECAY = 0.8;
/** The shape `sparse` has texts of these lengths, on this many topics. */
const [WORDS_MIN, WORDS_MAX] = [5, 300];
const TOPICS = 100;

function addScaled(sum: Float32Array, part: Float32Array, factor: number): void {
  for (let i = 0; i < sum.length; i++) sum[i] = (sum[i] as number) + factor * (part[i] as number);
}

function dot(a: Float32Array, b: Float32Array): number {
  let sum = 0;
  for (let i = 0; i < a.length; i++) sum += (a[i] as number) * (b[i] as number);
  return sum;
}

export const bytesOf = (vector: Float32Array): Uint8Array =>
  new Uint8Array(vector.buffer, vector.byteOffset, vector.byteLength);

/** Returns a source of vectors, which is the same in every run. */
function generator(shape: string, dimensions: number): () => Float32Array {
  const { inner, noise } = shape === 'clustered' ? CLUSTERED : NOISE;
  const random = new Random(1);
  const uniform = () => (random.word() + 1) / 2 ** 32;
  const normal = () => Math.sqrt(-2 * Math.log(uniform())) * Math.cos(2 * Math.PI * uniform());
  // Windows of one pool serve as random directions, because drawing each number would take most of the run.
  const pool = new Float32Array(POOL + dimensions).map(() => normal() / Math.sqrt(dimensions));
  const direction = (start = random.below(POOL)) => pool.subarray(start, start + dimensions);
  const clusters = Array.from({ length: CLUSTERS }, () => ({
    centre: direction(),
    directions: Array.from({ length: inner === 0 ? 0 : INNER_DIRECTIONS }, () => direction()),
  }));
  const clustered = (): Float32Array => {
    const { centre, directions } = random.pick(clusters);
    const vector = centre.slice();
    for (const one of directions) addScaled(vector, one, (normal() * inner) / Math.sqrt(INNER_DIRECTIONS));
    for (let i = 0; i < NOISE_DIRECTIONS; i++) addScaled(vector, direction(), noise / Math.sqrt(NOISE_DIRECTIONS));
    return vector;
  };
  const deviations = Float32Array.from({ length: dimensions }, (_, i) => (1 + i) ** -DECAY);
  const unequal = (): Float32Array => direction().map((x, i) => x * (deviations[i] as number));
  // Counts of words by Zipf's law. Half of them are ranked by the text's topic.
  const sparse = (): Float32Array => {
    const vector = new Float32Array(dimensions);
    const topic = Math.floor((random.below(TOPICS) * dimensions) / TOPICS);
    for (let i = random.between(WORDS_MIN, WORDS_MAX); i > 0; i--) {
      const axis = (Math.floor(dimensions ** uniform()) + (i % 2) * topic) % dimensions;
      vector[axis] = Math.hypot(vector[axis] as number, 1);
    }
    return vector;
  };
  const draw = { unequal, sparse }[shape] ?? clustered;
  return () => {
    const vector = draw();
    addScaled(vector, vector, 1 / Math.sqrt(dot(vector, vector)) - 1);
    return vector;
  };
}

export class Vectors {
  readonly shape: string;
  readonly queries: readonly Float32Array[];
  readonly rows: readonly Float32Array[];
  readonly #nearest = new Map<number, number[][]>();

  constructor(shape: string, dimensions: number, queries: number, rows: number) {
    const next = generator(shape, dimensions);
    this.shape = shape;
    this.queries = Array.from({ length: queries }, next);
    this.rows = Array.from({ length: rows }, next);
  }

  /** The share of each query's true K nearest, among the first `size` rows, that `found` has. */
  recall(found: readonly (readonly number[])[], size: number): number {
    const nearest = this.#nearest.get(size) ?? this.#scan(size);
    this.#nearest.set(size, nearest);
    return nearest.flatMap((rows, i) => rows.filter((row) => found[i]?.includes(row))).length / nearest.flat().length;
  }

  #scan(size: number): number[][] {
    const lists = this.queries.map((query) => ({ query, best: [] as { row: number; cosine: number }[] }));
    // The rows are the outer loop, so that each is fetched from memory once.
    for (const [row, vector] of this.rows.slice(0, size).entries()) {
      for (const { query, best } of lists) {
        const cosine = dot(query, vector);
        if (cosine <= (best[K - 1]?.cosine ?? -2)) continue;
        best.push({ row, cosine });
        best.sort((a, b) => b.cosine - a.cosine).splice(K);
      }
    }
    return lists.map(({ best }) => best.map(({ row }) => row));
  }
}
