/** How the dashboard sums up and writes numbers and times. */

/** Stands for a figure that is unknown. */
export const DASH = '–';

export function mostOf<T>(list: readonly T[], of: (one: T) => number | null | undefined): number {
  return list.reduce((most, one) => Math.max(most, of(one) ?? 0), 0);
}

export function digits(value: number): string {
  return Math.abs(value) >= 100 ? Math.round(value).toLocaleString('en-US') : String(Number(value.toPrecision(3)));
}

export function scaled(value: number): string {
  if (value >= 1e9) return `${digits(value / 1e9)} G`;
  if (value >= 1e6) return `${digits(value / 1e6)} M`;
  return value >= 1e4 ? `${digits(value / 1e3)} k` : digits(value);
}

function bytes(value: number): string {
  if (value >= 2 ** 30) return `${digits(value / 2 ** 30)} GiB`;
  if (value >= 2 ** 20) return `${digits(value / 2 ** 20)} MiB`;
  return value >= 1024 ? `${digits(value / 1024)} KiB` : `${digits(value)} B`;
}

function micros(value: number): string {
  if (value >= 1e6) return `${digits(value / 1e6)} s`;
  return value >= 1e3 ? `${digits(value / 1e3)} ms` : `${digits(value)} µs`;
}

/** Neither nearly all nor nearly nothing is rounded to all or nothing. */
function share(value: number): string {
  if (value > 0 && value < 1e-4) return '< 0.01 %';
  return value < 1 && value > 0.999 ? '> 99.9 %' : `${digits(value * 100)} %`;
}

export const WRITE = {
  count: scaled,
  rate: (value: number): string => `${scaled(value)}/s`,
  bytes,
  flow: (value: number): string => `${bytes(value)}/s`,
  micros,
  share,
};
export type Unit = keyof typeof WRITE;

export const orDash = (unit: Unit, value: number | null | undefined): string =>
  value == null ? DASH : WRITE[unit](value);

export const counted = (count: number, word: string): string => `${count} ${word}${count === 1 ? '' : 's'}`;

/** Unix seconds as the local time of day. */
export const clock = (time: number): string => new Date(time * 1000).toTimeString().slice(0, 8);

/** Unix milliseconds as the local date and time. */
export function localTime(ms: number): string {
  return new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, -1).replace('T', ' ');
}

export function duration(ms: number): string {
  const minutes = Math.floor(ms / 60_000);
  if (minutes < 1) return `${Math.floor(ms / 1000)} s`;
  if (minutes < 60) return `${minutes} min`;
  return minutes < 2880 ? `${Math.floor(minutes / 60)} h ${minutes % 60} min` : `${Math.floor(minutes / 1440)} days`;
}
