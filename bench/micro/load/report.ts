/** The table of measured and calculated latencies of a stalling server. */
import type { Latency } from '../../../dist/cli/load/result/result.js';
import { formatNumber } from '../../support/format.js';
import type { HeadedTable } from '../../support/table.js';
import { calculatedMs, type StallOutcome } from './stall.js';

const PERCENTILES: readonly (readonly [number, keyof Latency & `p${string}`])[] = [
  [50, 'p50'],
  [90, 'p90'],
  [95, 'p95'],
  [99, 'p99'],
  [99.9, 'p999'],
];

export function stallTable(outcome: StallOutcome): HeadedTable {
  const { everyMs, forMs, rate, connections, open, sending, closed } = outcome;
  const ms = (micros: number) => `${formatNumber(micros / 1000)} ms`;
  const heading = `Latency of a server that stalls for ${forMs} ms every ${everyMs} ms (closer to the calculation is better)`;
  const names = [
    '',
    'by calculation',
    `open loop, ${rate.toLocaleString('en-US')}/s`,
    'open loop, from the actual send time',
    `closed loop, ${connections} connections`,
  ];
  const rows = PERCENTILES.map(([percentile, name]) => {
    const calculated = `${formatNumber(calculatedMs(outcome, percentile))} ms`;
    return [`p${percentile}`, calculated, ms(open[name]), ms(sending[name]), ms(closed[name])];
  });
  return {
    heading,
    rows: [
      names,
      ...rows,
      ['slowest', `${forMs} ms`, ms(open.max), ms(sending.max), ms(closed.max)],
      ['requests', '', ...[open, sending, closed].map(({ count }) => count.toLocaleString('en-US'))],
    ],
  };
}
