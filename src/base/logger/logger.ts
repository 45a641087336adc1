/** The server's log: lines like Redis's, or JSON; on standard output or in a file. */

import { BUILD } from '../../version.js';
import { LineFile } from './line-file.js';
import type { LogEvent } from './redis-line.js';
import { type LogFields, type LogLevel, redisLine } from './redis-line.js';

export type { LogFields, LogLevel } from './redis-line.js';
/** `legacy` is Valkey's name for the `redis` format. */
export type LogFormat = 'redis' | 'json' | 'legacy';
/** The lowest level that is logged. */
export type LogThreshold = LogLevel | 'nothing';

export interface LoggerOptions {
  readonly level?: LogThreshold;
  readonly format?: LogFormat;
  /** A path; empty: standard output. */
  readonly file?: string;
  /** Receives the lines instead of `file`: for tests and embedded servers. */
  readonly write?: (line: string) => void;
  /** Milliseconds since 1970. */
  readonly now?: () => number;
  readonly pid?: number;
}

const ORDER: readonly LogThreshold[] = ['debug', 'verbose', 'notice', 'warning', 'nothing'];

export class Logger {
  readonly #file: LineFile | undefined;
  readonly #write: (line: string) => void;
  readonly #lineOf: typeof redisLine;
  readonly #now: () => number;
  readonly #pid: number;
  /** Added to every line. */
  #fields: LogFields = {};
  readonly #warned = new Set<string>();
  /** May be changed at any time. */
  level: LogThreshold;

  /** Throws when the file can't be opened. */
  constructor({
    level = 'notice',
    format = 'redis',
    file = '',
    write,
    now = Date.now,
    pid = process.pid,
  }: LoggerOptions = {}) {
    this.level = level;
    this.#file = write === undefined ? new LineFile(file) : undefined;
    this.#write = write ?? ((line) => this.#file?.write(line));
    this.#lineOf = format === 'json' ? jsonLine : redisLine;
    this.#now = now;
    this.#pid = pid;
  }

  /** A logger with the same output, which adds `fields` to every line. */
  child(fields: LogFields): Logger {
    const format = this.#lineOf === jsonLine ? 'json' : 'redis';
    const child = new Logger({ level: this.level, format, write: this.#write, now: this.#now, pid: this.#pid });
    child.#fields = fields;
    return child;
  }

  /** Lets callers skip computing expensive fields. */
  isEnabled(level: LogLevel): boolean {
    return ORDER.indexOf(level) >= ORDER.indexOf(this.level);
  }

  debug(message: string, fields?: LogFields): void {
    this.#log('debug', message, fields);
  }

  verbose(message: string, fields?: LogFields): void {
    this.#log('verbose', message, fields);
  }

  notice(message: string, fields?: LogFields): void {
    this.#log('notice', message, fields);
  }

  /** If an operator should do something, the message or the field `action` says what. */
  warning(message: string, fields?: LogFields): void {
    this.#log('warning', message, fields);
  }

  /** For a warning that clients can cause again and again. Anything that varies belongs into `fields`. */
  warningOnce(message: string, fields?: LogFields): void {
    if (this.#warned.has(message) || !this.isEnabled('warning')) return;
    this.#warned.add(message);
    this.warning(message, fields);
  }

  /** A warning about an error that the server did not expect, with all that is needed to find it in the source. */
  bug(message: string, thrown: unknown, fields?: LogFields): void {
    const { message: error = String(thrown), stack } = Object(thrown) as Partial<Error>;
    this.warning(message, { ...fields, error, stack, build: BUILD, action: 'report this line as a bug' });
  }

  #log(level: LogLevel, message: string, fields: LogFields = {}): void {
    if (!this.isEnabled(level)) return;
    const all = { ...this.#fields, ...fields };
    this.#write(this.#lineOf({ level, timeMs: this.#now(), pid: this.#pid, message, fields: all }));
  }

  /** Flushes and closes the file. Standard output stays open. */
  close(): void {
    this.#file?.close();
  }
}

/** Formats a server log event as one line of JSON. */
function jsonLine({ level, timeMs, pid, message, fields }: LogEvent): string {
  const head = { level, time: new Date(timeMs).toISOString(), pid };
  try {
    return `${JSON.stringify({ ...head, ...fields, msg: message }, readable)}\n`;
  } catch {
    // Fields that cannot be serialised must not make logging fail.
    return `${JSON.stringify({ ...head, msg: message })}\n`;
  }
}

function readable(_name: string, value: unknown): unknown {
  if (typeof value === 'bigint') return String(value);
  if (!(value instanceof Error)) return value;
  return { type: value.name, message: value.message, stack: value.stack };
}
