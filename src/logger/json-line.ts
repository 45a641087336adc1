/** Formats a server log event as one line of JSON. */
import type { LogEvent } from './redis-line.js';

export function jsonLine({ level, timeMs, pid, message, fields }: LogEvent): string {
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
