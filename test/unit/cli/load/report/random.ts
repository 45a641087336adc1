import { Random } from '../../../../support/random.js';

/** Seeded numbers from 0 to below 1. */
export function random(seed: number): () => number {
  const source = new Random(seed);
  return () => source.word() / 2 ** 32;
}

/** A standard normal sample. */
export function normal(draw: () => number): number {
  return Math.sqrt(-2 * Math.log(1 - draw())) * Math.cos(2 * Math.PI * draw());
}
