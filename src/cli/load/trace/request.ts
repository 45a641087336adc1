/** A request as a trace records it, and the errors of reading one. */

/**
 * What a request does with its key. Only MONITOR has the last five: `expire` sets or removes the TTL, `read` is any other
 * lookup of one key, `inspect` leaves its keys in place, `invalidate` removes keys by their tags, and `change` is the rest.
 */
export type Action =
  | 'get'
  | 'set'
  | 'add'
  | 'replace'
  | 'append'
  | 'prepend'
  | 'increment'
  | 'delete'
  | 'expire'
  | 'read'
  | 'inspect'
  | 'invalidate'
  | 'change';

export const isLookup = (action: Action): boolean => action === 'get' || action === 'read';

/** Replies nil if the key is missing. Unlike EXISTS, it counts as no lookup at the server. */
export const probeOf = (key: string): string[] => ['MEMORY', 'USAGE', key];

/** The size of a value that a trace has no column for. */
export const ANY_SIZE = -1;
/** The size of a read that the trace does not tell, such as one that missed. */
export const UNKNOWN_SIZE = -2;

/** A write counts as the fill of a read if it follows within this many recorded seconds. */
export const FILL_SECONDS = 10;

/** A trace's times that are further apart than this cannot be right. */
export const YEAR_SECONDS = 365 * 86_400;

/** All texts of a trace have one byte per character. */
export interface TraceRequest {
  readonly line: number;
  /** In seconds; 0 if the trace has no times. */
  time: number;
  readonly action: Action;
  /** At least one, and none twice. */
  readonly keys: readonly string[];
  readonly database: number;
  /** Of the value, in bytes; or ANY_SIZE or UNKNOWN_SIZE. */
  readonly size: number;
  /** In recorded seconds; 0 for none. */
  readonly ttl: number;
  /** MONITOR: the command to send. */
  readonly words: readonly string[] | undefined;
  /** Roughly the bytes that it keeps in memory. */
  readonly weight: number;
  /** It is a write that replies with the old value, and so hits or misses too. */
  readonly returnsOld?: boolean;
  /** It reads a key that another client is loading, which the server counts as a hit. */
  readonly isLeased?: boolean;
  /** It is a GET that needs no fill, because the trace stores its key next. */
  precedesWrite?: boolean;
}

/** Receives the requests of a line. */
export interface RequestSink {
  add(request: TraceRequest): void;
  /** `reason` is a command's name, or a few words. `matters`: the request would have read or changed data. */
  skip(reason: string, matters?: boolean): void;
  /** For the first lines of the report. Equal texts are shown once. */
  warn(text: string): void;
  /** Bytes that have replaced what MONITOR left out of long values. */
  paddedBytes: number;
}

/** Parses a line that is not blank. Throws a `TraceError` without the line's number. */
export type LineParser = (text: string, line: number) => void;

/** The trace cannot be read or replayed. */
export class TraceError extends Error {
  override readonly name = 'TraceError';
}

const QUOTED_MAX = 40;

/** A part of a trace, for a message. */
export function quoted(text: string): string {
  const start = Buffer.from(text.slice(0, QUOTED_MAX), 'latin1').toString();
  return `'${start.replace(/\p{Cc}/gu, '?')}${text.length > QUOTED_MAX ? '...' : ''}'`;
}

/** A TTL in whole milliseconds at a multiple of the recorded pace. One that is above 0 stays so. */
export function scaledMs(seconds: number, speed: number): number {
  return seconds > 0 ? Math.max(1, Math.round((seconds * 1000) / speed)) : 0;
}
