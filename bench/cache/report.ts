/** The hit ratio table, with one row per trace. */
import type { Row } from '../support/table.js';
import { type Comparison, EXACT_S3_FIFO, type Result } from './compare.js';

/** Differences below this many percentage points are a tie. */
const EQUAL = 0.05;

function hitPercent({ hits, gets }: Result): number {
  return (hits * 100) / gets;
}

export function comparisonRows(comparisons: readonly Comparison[]): Row[] {
  const [first] = comparisons;
  if (first === undefined) return [];
  const heading = [
    '',
    ...first.sameMemory.map(({ policy }) => `a: ${policy}`),
    ...first.sameItems.map(({ policy }) => `b: ${policy}`),
    ...onePerServer(first.sameMemory).map(({ policy }) => `items, a: ${policy}`),
    'items, b',
  ];
  return [heading, ...comparisons.map(rowOf)];
}

/** A peer holds about as many items with either policy. */
function onePerServer(results: readonly Result[]): Result[] {
  return results.filter(({ policy }) => !policy.endsWith('LFU'));
}

function rowOf({ trace, sameMemory, sameItems }: Comparison): Row {
  const held = [...onePerServer(sameMemory), ...sameItems.slice(0, 1)];
  const items = held.map((result) => Math.round(result.items).toLocaleString('en-US'));
  return [trace, ...marked(sameMemory), ...marked(sameItems), ...items];
}

/** Sets the best results in bold. The reference S3-FIFO is not ranked. */
function marked(results: readonly Result[]): string[] {
  const rivals = results.filter(({ policy }) => policy !== EXACT_S3_FIFO);
  const best = Math.max(...rivals.map(hitPercent));
  return results.map((result) => {
    const percent = hitPercent(result);
    const text = percent.toFixed(1);
    return percent > best - EQUAL && rivals.includes(result) ? `**${text}**` : text;
  });
}
