/** Memory sizes in redis.conf syntax: 1k is 1000, 1kb is 1024. Units are case-insensitive. */

const UNIT_BYTES: ReadonlyMap<string, number> = new Map([
  ['', 1],
  ['b', 1],
  ['k', 1000],
  ['kb', 1024],
  ['m', 1000 ** 2],
  ['mb', 1024 ** 2],
  ['g', 1000 ** 3],
  ['gb', 1024 ** 3],
]);

/** Parses a size such as `512mb` into bytes. Returns undefined if it is malformed or not a safe integer. */
export function parseMemory(text: string): number | undefined {
  const [, digits, unit] = /^(\d+)([a-z]*)$/i.exec(text) ?? [];
  if (digits === undefined || unit === undefined) return undefined;
  const unitBytes = UNIT_BYTES.get(unit.toLowerCase());
  if (unitBytes === undefined) return undefined;
  const bytes = Number(digits) * unitBytes;
  return Number.isSafeInteger(bytes) ? bytes : undefined;
}

/** The shortest exact form: `512mb`, `1gb`, `10000001`. Round-trips through `parseMemory`. */
export function formatMemory(bytes: number): string {
  if (bytes !== 0) {
    for (const unit of ['gb', 'mb', 'kb']) {
      const count = bytes / (UNIT_BYTES.get(unit) ?? 1);
      if (Number.isInteger(count)) return `${count}${unit}`;
    }
  }
  return String(bytes);
}
