/** Formats numbers for reports. */
import type { Spread } from './statistics.js';

export type Unit = 'per second' | 'us' | 'ms' | 's' | 'bytes' | 'ns' | 'percent' | 'count' | 'times';

const MIB = 1024 ** 2;

/** Three significant digits, whole numbers from 100 on. */
export function formatNumber(n: number): string {
  if (n === 0) return '0';
  const size = Math.abs(n);
  if (size >= 100) return Math.round(n).toLocaleString('en-US');
  return n
    .toPrecision(3)
    .replace(/(\.\d*?)0+$/, '$1')
    .replace(/\.$/, '');
}

export function formatWithUnit(n: number, unit: Unit): string {
  if (unit === 'per second') {
    if (n >= 1e6) return `${(n / 1e6).toFixed(2)} M/s`;
    return n >= 1e4 ? `${Math.round(n / 1e3)} k/s` : `${formatNumber(n)}/s`;
  }
  if (unit === 'bytes') return Math.abs(n) < MIB ? `${formatNumber(n)} B` : `${formatNumber(n / MIB)} MiB`;
  if (unit === 'times') return `${formatNumber(n)}x`;
  if (unit === 'percent') return `${formatNumber(n)} %`;
  return unit === 'count' ? formatNumber(n) : `${formatNumber(n)} ${unit}`;
}

/** `1 round`, `5 rounds` */
export function countText(n: number, thing: string): string {
  return `${n.toLocaleString('en-US')} ${thing}${n === 1 ? '' : 's'}`;
}

export function formatRatio(n: number): string {
  if (n >= 10) return n.toFixed(1);
  return n >= 0.1 ? n.toFixed(2) : n.toPrecision(2);
}

/** `1.62x (1.55..1.70)`, or `1.62x` where there is no spread. */
export function formatRatios({ median, min, max }: Spread): string {
  if (min === max) return `${formatRatio(median)}x`;
  return `${formatRatio(median)}x (${formatRatio(min)}..${formatRatio(max)})`;
}
