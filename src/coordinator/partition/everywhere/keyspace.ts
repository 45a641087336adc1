/** DBSIZE, KEYS, RANDOMKEY, FLUSHDB and FLUSHALL over several groups. Each function throws a Failure or covers its bins. */
import { slotOf } from '../../../base/slots.js';
import { binOf } from '../protocol/map.js';
import type { Everywhere } from './everywhere.js';
import { NOT_COVERED, type Part, type Request } from './part.js';

/** The client's database, and the bins that its command concerns. */
export interface Scope {
  readonly database: number;
  readonly bins: readonly number[];
}

/** A part, and the bins for which it counts. */
export interface Share {
  readonly part: Part;
  readonly bins: ReadonlySet<number>;
}

/** Runs a request at the bins' owners, and again for the bins that have moved meanwhile. */
export function cover(all: Everywhere, { bins, database }: Scope, request: Request): Promise<Share[]> {
  const open = new Set(bins);
  const shares: Share[] = [];
  return all.persist(async () => {
    for (const part of await all.askOwners(open, database, request)) {
      const covered = [...open].filter((bin) => (part.coverage[bin] as number) > 0);
      for (const bin of covered) open.delete(bin);
      shares.push({ part, bins: new Set(covered) });
    }
    return open.size === 0 ? shares : undefined;
  });
}

/** Whether each bin was visible at exactly one group. */
function isExact(bins: readonly number[], parts: readonly Part[]): boolean {
  return bins.every((bin) => {
    const seen = parts.map(({ coverage }) => coverage[bin] as number).filter((epoch) => epoch !== NOT_COVERED);
    return seen.length === 1 && (seen[0] as number) > 0;
  });
}

export function countKeys(all: Everywhere, { bins, database }: Scope): Promise<number> {
  return all.persist(async () => {
    const parts = await all.askOwners(bins, database, ['dbsize']);
    return isExact(bins, parts) ? parts.reduce((sum, { reply }) => sum + Number(reply), 0) : undefined;
  });
}

/** The keys of the shares are to be filtered with `isIn`. */
export function listKeys(all: Everywhere, scope: Scope, pattern: Uint8Array): Promise<Share[]> {
  return cover(all, scope, ['keys', pattern]);
}

export function isIn(bins: ReadonlySet<number>, database: number, key: Uint8Array): boolean {
  return bins.has(binOf(database, slotOf(key)));
}

/** Draws among the groups' keys by the groups' sizes. `random` is at least 0 and below 1. */
export function randomKey(all: Everywhere, { bins, database }: Scope, random: number): Promise<Buffer | null> {
  return all.persist(async () => {
    const [parts, sizes] = await Promise.all([
      all.askOwners(bins, database, ['randomkey']),
      all.askOwners(bins, database, ['dbsize']),
    ]);
    const weights = parts.map(({ reply }, i) => (reply === null ? 0 : Math.max(Number(sizes[i]?.reply), 1)));
    let rank = random * weights.reduce((sum, weight) => sum + weight, 0);
    for (const [i, weight] of weights.entries()) {
      rank -= weight;
      if (rank < 0) return parts[i]?.reply as Buffer;
    }
    return isExact(bins, parts) ? null : undefined;
  });
}

/** Throws unless the owners of the bins answer. */
export async function requireOwners(all: Everywhere, { bins }: Scope): Promise<void> {
  await all.askOwners(bins, 0, ['dbsize']);
}

export async function flushKeys(all: Everywhere, scope: Scope, request: Request): Promise<void> {
  // With a group down, nothing is flushed.
  await requireOwners(all, scope);
  await cover(all, scope, request);
}
