/** Unit tests of the benchmarks' statistics, parsers and Zipf sampler. */
import { describe, expect, it } from 'vitest';
import { GetReplies } from '../../bench/support/get-replies.js';
import { parseReport } from '../../bench/support/redis-benchmark.js';
import { Random } from '../../bench/support/requests.js';
import { ratios, spreadOf } from '../../bench/support/statistics.js';
import { Zipf } from '../../bench/support/zipf.js';

const REPORT = `====== GET ======
  100000 requests completed in 0.50 seconds
  50 parallel clients

Summary:
  throughput summary: 199600.80 requests per second
`;

describe('statistics', () => {
  it('takes medians of what was measured, and ratios round by round', () => {
    expect(spreadOf([3, undefined, 1, 2])).toEqual({ median: 2, min: 1, max: 3 });
    expect(spreadOf([1, 2])).toEqual({ median: 1.5, min: 1, max: 2 });
    expect(spreadOf([undefined])).toBeUndefined();
    expect(ratios([4, 9, 1], [2, undefined, 0])).toEqual([2, undefined, undefined]);
  });
});

describe("redis-benchmark's report", () => {
  it('is parsed', () => {
    expect(parseReport(REPORT)).toEqual({ requests: 100_000, requestsPerSecond: 199_600.8 });
  });

  it('is rejected if it has no results', () => {
    expect(() => parseReport('Could not connect to Redis')).toThrow(/no number of requests/);
  });
});

describe('replies to GETs', () => {
  it('are classified as hits or misses at any chunk size', () => {
    const bytes = Buffer.from('$3\r\nabc\r\n$-1\r\n$-1\r\n$3\r\nxyz\r\n');
    for (let size = 1; size <= bytes.length; size++) {
      const seen: boolean[] = [];
      const replies = new GetReplies(3, (isHit) => seen.push(isHit));
      for (let at = 0; at < bytes.length; at += size) {
        const piece = bytes.subarray(at, at + size);
        expect(replies.take(piece, piece.length)).toBe(true);
      }
      expect(seen).toEqual([true, false, false, true]);
    }
  });

  it('do not include error replies', () => {
    const replies = new GetReplies(3, () => {});
    expect(replies.take(Buffer.from('-ERR no\r\n'), 9)).toBe(false);
  });
});

describe('skewed keys', () => {
  it('are drawn in inverse proportion to their rank', () => {
    const count = 1000;
    const zipf = new Zipf(new Random(3), count, 0.99);
    const seen = new Array<number>(count).fill(0);
    for (let i = 0; i < 200_000; i++) {
      const key = zipf.next();
      seen[key] = (seen[key] ?? Number.NaN) + 1;
    }
    expect(seen.reduce((a, b) => a + b)).toBe(200_000);
    // 1 / sum of 1 / i ^ 0.99 is 0.13.
    expect((seen[0] ?? 0) / 200_000).toBeCloseTo(0.13, 1);
    expect((seen[0] ?? 0) / (seen[1] ?? 0)).toBeCloseTo(2 ** 0.99, 0);
  });

  it.each([0.5, 0.8, 1, 1.2, 2])('fit the Zipf distribution at a skew of %d', (skew) => {
    const count = 50;
    const draws = 100_000;
    const zipf = new Zipf(new Random(5), count, skew);
    const seen = new Array<number>(count).fill(0);
    for (let i = 0; i < draws; i++) {
      const key = zipf.next();
      seen[key] = (seen[key] ?? Number.NaN) + 1;
    }
    const weights = seen.map((_, i) => (i + 1) ** -skew);
    const all = weights.reduce((a, b) => a + b);
    const chi = seen.reduce((sum, n, i) => {
      const expected = (draws * (weights[i] as number)) / all;
      return sum + (n - expected) ** 2 / expected;
    }, 0);
    // 49 degrees of freedom: above 100 in one of 20,000 samples.
    expect(chi).toBeLessThan(100);
  });
});
