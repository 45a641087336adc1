/** Medians, spreads and ratios of samples that were taken round by round. */

/** One round's value; undefined if it could not be measured. */
export type Sample = number | undefined;

export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

export function spreadOf(samples: readonly Sample[]): Spread | undefined {
  const sorted = samples.filter((n): n is number => n !== undefined && Number.isFinite(n)).sort((a, b) => a - b);
  if (sorted.length === 0) return undefined;
  const middle = sorted.length >> 1;
  const upper = sorted[middle] as number;
  const median = sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] as number) + upper) / 2;
  return { median, min: sorted[0] as number, max: sorted.at(-1) as number };
}

export function geometricMean(numbers: readonly number[]): number {
  return Math.exp(numbers.reduce((sum, n) => sum + Math.log(n), 0) / numbers.length);
}

/** Divides each sample by the baseline's sample from the same round. */
export function ratios(samples: readonly Sample[], peer: readonly Sample[]): Sample[] {
  return samples.map((sample, round) => {
    const base = peer[round];
    return sample === undefined || base === undefined || base === 0 ? undefined : sample / base;
  });
}
