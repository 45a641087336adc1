/** Request filters for fuzzers in which each client has its own database. */

export type Words = readonly Buffer[];

/** Commands that affect other databases. */
const SHARED = new Set(['select', 'move', 'swapdb', 'flushall']);
/** Commands and options that set an expiry. */
const TIMED = /^(h?p?expire(at)?|p?setex)$/;
const TIMES = new Set(['ex', 'px', 'exat', 'pxat']);

/** Whether a request touches only the selected database. */
export function isPrivate([name, ...args]: Words): boolean {
  const command = lower(name);
  if (command === 'copy') return !args.slice(2).some((arg) => lower(arg) === 'db');
  return !SHARED.has(command);
}

/** Whether a request sets no expiry. */
export function isTimeless([name, ...args]: Words): boolean {
  return !TIMED.test(lower(name)) && !args.some((arg) => TIMES.has(lower(arg)));
}

function lower(word: Buffer | undefined): string {
  return String(word).toLowerCase();
}
