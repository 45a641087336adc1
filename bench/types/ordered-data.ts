/** Generates lists, sorted sets and streams, stores them, and predicts the replies that read them. */

import { batchesOf, call, drive, type Expected } from '../support/drive.js';
import { encodeRequest } from '../support/requests.js';
import type { RunningServer } from '../support/servers.js';
import { BATCH_ELEMENTS, elementName, elementsPerRequest, INTEGER, OK } from './data.js';

export const ELEMENT_BYTES = 16;
/** A prime above any size, so that multiplying by it permutes the indexes. */
const SCATTER = 2_654_435_761;
const FIRST_MS = 1_700_000_000_000;
const ENTRIES_PER_MS = 10;
const CONSUMERS = 10;

/** `keys` keys, named `<prefix>0` and so on, of `size` elements each. */
export interface Shape {
  readonly prefix: string;
  readonly keys: number;
  readonly size: number;
}

export function element(index: number): string {
  return elementName(index, ELEMENT_BYTES);
}

export function bulk(text: string): string {
  return `$${text.length}\r\n${text}\r\n`;
}

/** The array of the bulk strings that `item` returns for 0 to `count - 1`. */
export function arrayReply(count: number, item: (i: number) => string | string[]): string {
  return encodeRequest(Array.from({ length: count }, (_, i) => item(i)).flat());
}

/** A permutation of 0 to `size - 1`. In a stored sorted set, it is both the score and the rank of `element(index)`. */
export function scattered(index: number, size: number): number {
  return (index * (SCATTER % size)) % size;
}

/** The members of a stored sorted set, by rank. */
export function membersByRank(size: number): (rank: number) => string {
  const indexes = new Uint32Array(size);
  for (let index = 0; index < size; index++) indexes[scattered(index, size)] = index;
  return (rank) => element(indexes[rank] as number);
}

function entryId(index: number): string {
  return `${FIRST_MS + Math.floor(index / ENTRIES_PER_MS)}-${index % ENTRIES_PER_MS}`;
}

/** Two fields with values of 8 and 16 bytes. */
export function entryFields(index: number): string[] {
  return ['sensor', elementName(index % 1000, 8), 'reading', element(index)];
}

export function entriesReply(first: number, count: number): string {
  let text = `*${count}\r\n`;
  for (let i = first; i < first + count; i++) text += `*2\r\n${bulk(entryId(i))}${encodeRequest(entryFields(i))}`;
  return text;
}

/** Sends `each` elements per request. One connection keeps them in order. */
async function storeInOrder(
  server: RunningServer,
  { prefix, keys, size }: Shape,
  { command, each, reply }: { command: string; each: number; reply: Expected },
  argumentsOf: (index: number) => string[],
): Promise<void> {
  const request = (i: number): string[] => {
    const args = [command, prefix + Math.floor((i * each) / size)];
    for (let n = 0; n < each; n++) args.push(...argumentsOf(((i * each) % size) + n));
    return args;
  };
  await drive(server, batchesOf((keys * size) / each, Math.ceil(BATCH_ELEMENTS / each), request), reply, 1);
}

export async function storeLists(server: RunningServer, shape: Shape, elementAt = element): Promise<void> {
  const each = elementsPerRequest(shape.size);
  await storeInOrder(server, shape, { command: 'RPUSH', each, reply: INTEGER }, (index) => [elementAt(index)]);
  await call(server, `LLEN ${shape.prefix}0`, `:${shape.size}\r\n`);
}

/** Members are numbered from `first`, and do not arrive in the order of their scores. */
export function storeSortedSets(server: RunningServer, shape: Shape, first = 0): Promise<void> {
  const each = elementsPerRequest(shape.size);
  const pair = (index: number): string[] => [String(scattered(index, shape.size)), element(first + index)];
  return storeInOrder(server, shape, { command: 'ZADD', each, reply: `:${each}\r\n` }, pair);
}

/** The IDs are explicit, so that their encoded size does not depend on the server's speed. */
export function storeStreams(server: RunningServer, shape: Shape): Promise<void> {
  const entry = (index: number): string[] => [entryId(index), ...entryFields(index)];
  return storeInOrder(server, shape, { command: 'XADD', each: 1, reply: /\$15\r\n\d{13}-\d\r\n/ }, entry);
}

/** Delivers the entries of a stored stream to the consumers of a new group, which acknowledge none. */
export async function makePending(server: RunningServer, { prefix, size }: Shape): Promise<void> {
  const key = `${prefix}0`;
  const each = elementsPerRequest(size);
  await call(server, `XGROUP CREATE ${key} group 0`, OK);
  const request = (i: number): string[] =>
    `XREADGROUP GROUP group consumer${i % CONSUMERS} COUNT ${each} STREAMS ${key} >`.split(' ');
  const reply: Expected = { type: '*', to: (_, i) => `*1\r\n*2\r\n${bulk(key)}${entriesReply(i * each, each)}` };
  await drive(server, batchesOf(size / each, 1, request, reply), reply, 1);
}
