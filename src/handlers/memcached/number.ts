/** Parses a 32-bit integer as memcached does. */
export function numberOf(word: string): number | undefined {
  return /^[+-]?\d{1,15}$/.test(word) ? Number(word) | 0 : undefined;
}
