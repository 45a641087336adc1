/** Cached `:n\r\n` replies, single or repeated. The buffers are immutable, so a socket may keep them. */
const ONCE: readonly Buffer[] = Array.from({ length: 256 }, (_, n) => Buffer.from(`:${n}\r\n`));
/** Longer runs are not cached. */
const KEPT_MAX = 256;

/** Runs are cached for the last number only, since it usually repeats. */
let number = 0;
let runs: (Buffer | undefined)[] = [];

export function integerReplies(n: number, times: number): Buffer {
  if (times === 1) return ONCE[n] ?? Buffer.from(`:${n}\r\n`);
  if (n !== number) {
    number = n;
    runs = [];
  }
  const kept = runs[times];
  if (kept !== undefined) return kept;
  const made = Buffer.from(`:${n}\r\n`.repeat(times));
  if (times <= KEPT_MAX) runs[times] = made;
  return made;
}
