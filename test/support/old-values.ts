/**
 * The promise of a cache that may forget: no read returns a value that was overwritten, deleted or seen missing before
 * the read began.
 */
export interface CacheOperation {
  readonly key: string;
  readonly isRead: boolean;
  /** Written at most once. Null for a deletion or a miss. */
  readonly value: string | null;
  readonly start: number;
  /** Infinity if the outcome is unknown. */
  end: number;
  /** When a write got an error from the server. It may still become visible, but not after a later write. */
  failedAt?: number;
}

const show = ({ isRead, value, start, end }: CacheOperation) =>
  `${isRead ? 'read' : 'write'} of ${value} (${start} to ${end})`;

/** Describes the first violation, if there is one. */
export function findOldValue(history: readonly CacheOperation[]): string | undefined {
  const byKey = new Map<string, CacheOperation[]>();
  for (const operation of history)
    (byKey.get(operation.key) ?? byKey.set(operation.key, []).get(operation.key))?.push(operation);
  for (const [key, operations] of byKey) {
    const problem = findInKey(operations.sort((a, b) => a.start - b.start));
    if (problem !== undefined) return `key ${key}: ${problem}`;
  }
  return undefined;
}

/** Whether the value of `write` is gone for good once `other` has ended. */
function replaces(other: CacheOperation, { value, failedAt = Infinity }: CacheOperation, storedBy: number): boolean {
  return other.value !== value && (other.start > storedBy || (!other.isRead && other.start > failedAt));
}

function findInKey(operations: readonly CacheOperation[]): string | undefined {
  /** By value: where its write is, when it had certainly been stored, and its last read. */
  const values = new Map<string, { position: number; storedBy: number; last?: CacheOperation }>();
  for (const [position, { isRead, value, end }] of operations.entries())
    if (!isRead && value !== null) values.set(value, { position, storedBy: end });
  for (const read of operations) {
    if (!read.isRead || read.value === null) continue;
    const known = values.get(read.value);
    if (known === undefined) return `the ${show(read)} has no write`;
    Object.assign(known, { storedBy: Math.min(known.storedBy, read.end), last: read });
  }
  for (const { position, storedBy, last } of values.values()) {
    for (let i = position; last !== undefined && (operations[i]?.start ?? Infinity) < last.start; i++) {
      const other = operations[i] as CacheOperation;
      if (replaces(other, operations[position] as CacheOperation, storedBy) && other.end < last.start)
        return `the ${show(last)} is old after the ${show(other)}`;
    }
  }
  return undefined;
}
