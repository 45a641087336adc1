/** One page of a SCAN over all groups. A key that exists throughout is returned at least once, even if its bin moves. */

import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import type { ClusterMap } from '../protocol/map.js';
import { decodeCursor, encodeCursor } from './cursor.js';
import type { Everywhere } from './everywhere.js';
import { isIn, type Scope } from './keyspace.js';
import { openAfter, type Pass } from './passes.js';

/** A page may have all keys of a group, so they are checked as they are read. */
export type Page = [next: bigint, keys: Iterable<Buffer>];

type Asker = Pick<Everywhere, 'map' | 'passes' | 'ask'>;

/** An unknown cursor starts the scan again, which only repeats keys. */
export async function scanPage(
  all: Asker,
  { bins, database }: Scope,
  cursor: bigint,
  options: readonly Word[],
): Promise<Page> {
  const { map, passes } = all;
  const at = decodeCursor(cursor);
  const resumed = at && passes.find(at.pass, bins, map);
  const pass = resumed ?? passes.begin(bins, map);
  const startOf = (open: readonly number[]): bigint =>
    open.length === 0 ? 0n : encodeCursor({ pass: passes.begin(open, all.map).id, shards: 1, inner: 0n });
  // The group may have retired, and its nodes stopped.
  if (hasLostAll(pass, map)) return [startOf(openAfter(pass, [])), []];
  const inner = (resumed && at?.inner) ?? 0n;
  const { reply, coverage, shards } = await all.ask(pass.group, database, ['scan', inner, ...options]);
  const [digits, found] = reply as [Buffer, Buffer[]];
  const keys = keysIn(new Set(pass.epochs.keys()), database, found);
  // Another node of the group has answered, and its shards divide the keys in another way.
  if (inner !== 0n && shards !== at?.shards) return [encodeCursor({ pass: pass.id, shards, inner: 0n }), keys];
  const next = BigInt(String(digits));
  return [
    next === 0n ? startOf(openAfter(pass, coverage)) : encodeCursor({ pass: pass.id, shards, inner: next }),
    keys,
  ];
}

function* keysIn(bins: ReadonlySet<number>, database: number, keys: readonly Buffer[]): Iterable<Buffer> {
  for (const key of keys) if (isIn(bins, database, key)) yield key;
}

function hasLostAll({ epochs }: Pass, { claims }: ClusterMap): boolean {
  return [...epochs].every(([bin, epoch]) => (claims[bin]?.epoch ?? 0) > epoch);
}
