/** A request as a trace records it, and the errors of reading one. */

/**
 * What a request does with its key. Only MONITOR has the last three: `expire` sets or removes the TTL, `inspect` leaves
 * a string as it is, and `change` is any other command.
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
  | 'inspect'
  | 'change';

/** The size of a value that a trace has no column for. */
export const ANY_SIZE = -1;
/** The size of a read that the trace does not tell, such as one that missed. */
export const UNKNOWN_SIZE = -2;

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
}

/** Receives the requests of a line. */
export interface RequestSink {
  add(request: TraceRequest): void;
  /** `reason` is a command's name, or a few words. */
  skip(reason: string): void;
}

/** Parses a line that is not blank. Throws a `TraceError` without the line's number. */
export type LineParser = (text: string, line: number, sink: RequestSink) => void;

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
