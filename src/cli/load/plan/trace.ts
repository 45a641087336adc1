/** The part of a plan that describes the replay of a recorded trace. */
import type { Operation } from './workload.js';

export type Column = 'time' | 'key' | 'size' | 'operation' | 'ttl' | 'count';

/** What the command line says about the columns. */
export interface ColumnChoices {
  /** The name of each column that it chooses, or an empty one for none. `exptime` is a TTL in memcached's form. */
  readonly named: { readonly [C in Column | 'exptime']?: string };
  /** It gives the sizes of the values. */
  readonly hasOwnSizes: boolean;
}

export type TraceOrder = 'time' | 'file';

export interface CsvFormat {
  readonly kind: 'csv';
  /** A space stands for any run of blanks. */
  readonly separator: string;
  /** The name of each column. */
  readonly names: readonly string[];
  /** The index of each column that is used; -1 if there is none. */
  readonly columns: Readonly<Record<Column, number>>;
  /** The line with the names, if there is one. */
  readonly header?: string;
  /** Units per second. */
  readonly timeUnit: number;
  /** The times are dates without separators, such as 20300131120000. */
  readonly hasCompactTimes: boolean;
  readonly ttlUnit: number;
  /** A larger TTL, in seconds, may be a Unix time. */
  readonly ttlMax: number;
  /** The key's size follows the key, which may then have separators without quotes. */
  readonly hasKeySize: boolean;
  /** Warnings about the choice of the columns. */
  readonly doubts: readonly string[];
}

export type TraceFormat = (CsvFormat | { readonly kind: 'monitor' }) & {
  readonly newline: string;
  /** Number of lines before the first request. */
  readonly preamble: number;
};

export interface Trace {
  /** `-` for standard input. */
  readonly file: string;
  readonly format: TraceFormat;
  /** The multiple of the recorded pace; undefined for as fast as possible. */
  readonly speed: number | undefined;
  /** Requests at the start that are replayed as fast as possible, and not measured. */
  readonly warmupRequests: number;
  /** Whether a miss is filled even if the trace does not tell the value's size. */
  readonly fillsUnknown: boolean;
}

/** The rows of a report. A delete counts as a read, so that HTTP's 404 is no error for it. */
export const TRACE_OPERATIONS: readonly Operation[] = [
  { name: 'get', kind: 'lookup', weight: 1 },
  { name: 'set', kind: 'write', weight: 1 },
  { name: 'delete', kind: 'read', weight: 1 },
  { name: 'other', kind: 'write', weight: 1 },
];

export function traceName(file: string): string {
  return file === '-' ? 'standard input' : file;
}

export function hasTimes(format: TraceFormat): boolean {
  return format.kind === 'monitor' || format.columns.time >= 0;
}
