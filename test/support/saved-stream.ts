/** Converts the elements of a decoded stream (engine/snapshot/rdb/stream/fact.ts) to objects. IDs are `ms-seq`. */
import { readElements } from '../../src/lifecycle/snapshot/rdb/elements.js';

interface SavedGroup {
  readonly name: Buffer;
  readonly lastId: string;
  /** -1 if unknown. */
  readonly entriesRead: bigint;
  readonly pending: { id: string; time: bigint; deliveries: bigint }[];
  readonly consumers: { name: Buffer; seenTime: bigint; activeTime: bigint; owned: string[] }[];
  readonly released: string[];
}

interface SavedStream {
  readonly entries: { id: string; strings: Buffer[] }[];
  lastId: string;
  maxDeletedId: string;
  entriesAdded: bigint;
  readonly groups: SavedGroup[];
}

const KINDS = [
  '',
  'entry',
  'counters',
  'group',
  'group',
  'pending',
  'consumer',
  'owned',
  'released',
  'active',
] as const;

export function savedStream(elements: Buffer): SavedStream {
  const stream: SavedStream = { entries: [], lastId: '', maxDeletedId: '', entriesAdded: 0n, groups: [] };
  for (const { name, value } of readElements(elements)) {
    if (name.length === 0) stream.entries.at(-1)?.strings.push(value);
    else addFact(stream, name, value);
  }
  return stream;
}

function addFact(stream: SavedStream, fact: Buffer, name: Buffer): void {
  const idAt = (at: number) => `${fact.readBigUInt64LE(at)}-${fact.readBigUInt64LE(at + 8)}`;
  const id = idAt(0);
  const [count, time, activeTime] = [fact.readBigInt64LE(32), fact.readBigInt64LE(40), fact.readBigInt64LE(48)];
  const kind = KINDS[fact.readUInt32LE(56)];
  const { entries, groups } = stream;
  const group = groups.at(-1) as SavedGroup;
  if (kind === 'entry') entries.push({ id, strings: [] });
  if (kind === 'counters') Object.assign(stream, { lastId: id, maxDeletedId: idAt(16), entriesAdded: count });
  if (kind === 'group') groups.push({ name, lastId: id, entriesRead: count, pending: [], consumers: [], released: [] });
  if (kind === 'pending') group.pending.push({ id, time, deliveries: count });
  if (kind === 'consumer') group.consumers.push({ name, seenTime: time, activeTime, owned: [] });
  if (kind === 'owned') group.consumers.at(-1)?.owned.push(id);
  if (kind === 'released') group.released.push(id);
  if (kind === 'active')
    Object.assign(groups.flatMap(({ consumers }) => consumers)[Number(count)] as object, { activeTime });
}
