/** A run's misses and missed bytes: for the terminal and for pages. */
import { missedBytesShare, missShare } from '../result/misses.js';
import type { OperationResult } from '../result/result.js';
import { bytesText, countText, plural, shareText } from './numbers.js';

export interface MissFigure {
  readonly name: string;
  /** The share. */
  readonly figure: string;
  /** What it is a share of. */
  readonly note: string;
}

/** Empty if the run has read nothing. */
export function missFigures(totals: OperationResult): MissFigure[] {
  const { hits, misses, hitBytes = 0, missedBytes = 0 } = totals;
  if (hits + misses === 0) return [];
  return [
    {
      name: 'misses',
      figure: shareText(missShare(totals)),
      note: `${countText(misses)} of ${plural(hits + misses, 'read')}`,
    },
    {
      name: 'missed bytes',
      figure: shareText(missedBytesShare(totals)),
      note: `${bytesText(missedBytes)} of ${bytesText(hitBytes + missedBytes)}`,
    },
  ];
}
