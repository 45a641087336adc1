/** Takes MGET, MSET, DEL and their like apart by group, and joins the replies. */

import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { copyBytes } from '../../../base/copy-bytes.js';
import type { Split } from '../../../config/commands/spec.js';
import type { Command } from '../../../config/commands/table.js';
import { PROTOCOL_RESP3 } from '../../../engine/layout/batch.js';
import { bytesOf, errorOf, integerOf, type Received } from './call.js';
import { replyEnds } from './reply-ends.js';

const KEYS_PER_STEP = 128;
const LF = 0x0a;

/** The keys of one group. */
export interface Share<Group = string> {
  readonly group: Group;
  readonly args: Uint8Array[];
  /** Each key's position among the request's keys. */
  readonly positions: number[];
}

export function splitOf({ spec }: Command): Split | undefined {
  return spec.split ?? spec.splitByGroup;
}

export function* divide<Group>(
  { keys }: Command,
  args: readonly Uint8Array[],
  ownerOf: (key: Uint8Array) => Group,
): Steps<Share<Group>[]> {
  const step = keys[0]?.step ?? 1;
  // What follows the keys, such as the path of JSON.MGET, goes into every share.
  const keysEnd = args.length + 1 + (keys[0]?.last ?? -1);
  const shares = new Map<Group, Share<Group>>();
  for (let at = 0, position = 0; at < keysEnd; position++) {
    const owner = ownerOf(args.at(at) as Uint8Array);
    const share = shares.getOrInsertComputed(owner, () => ({ group: owner, args: [], positions: [] }));
    share.positions.push(position);
    for (const end = at + step; at < end; at++) share.args.push(args.at(at) as Uint8Array);
    if (position % KEYS_PER_STEP === KEYS_PER_STEP - 1) yield;
  }
  for (const share of shares.values())
    for (let at = keysEnd; at < args.length; at++) share.args.push(args.at(at) as Uint8Array);
  return [...shares.values()];
}

/** The first error stands for the whole request, though other groups may have done their shares. */
export function* join(
  command: Command,
  shares: readonly Share<unknown>[],
  replies: readonly Received[],
): Steps<Received> {
  const failed = replies.find((reply) => errorOf(reply) !== undefined);
  const split = splitOf(command);
  if (failed !== undefined || split === 'ok') return failed ?? (replies[0] as Received);
  if (split === 'array') return [yield* interleave(shares, replies as Buffer[][])];
  return [Buffer.from(`:${replies.reduce((sum, reply) => sum + (integerOf(reply) as number), 0)}\r\n`, 'latin1')];
}

/** Puts the elements of the shares' arrays in the order of the request's keys. They are in the client's protocol already. */
function* interleave(shares: readonly Share<unknown>[], replies: readonly (readonly Buffer[])[]): Steps<Buffer> {
  const sources = new Array<Cursor>(shares.reduce((count, { positions }) => count + positions.length, 0));
  let size = 0;
  for (const [i, pieces] of replies.entries()) {
    const cursor = afterHeader(pieces);
    for (const position of (shares[i] as Share).positions) sources[position] = cursor;
    size += bytesOf(pieces);
  }
  // The shares' headers together are no shorter than the whole array's.
  const joined = Buffer.allocUnsafe(size);
  const ends = replyEnds(PROTOCOL_RESP3);
  let to = joined.write(`*${sources.length}\r\n`, 'latin1');
  for (let position = 0; position < sources.length;) {
    const source = sources[position] as Cursor;
    const piece = source.pieces[source.index] as Buffer;
    const end = ends.next(piece, source.at);
    const length = (end < 0 ? piece.length : end) - source.at;
    copyBytes(joined, to, piece, source.at, length);
    to += length;
    source.at = Math.max(end, 0);
    if (end < 0) source.index++;
    if (end < 0 || ++position % KEYS_PER_STEP === 0) yield;
  }
  return joined.subarray(0, to);
}

/** A place in a reply, whose pieces may end at any byte. */
interface Cursor {
  readonly pieces: readonly Buffer[];
  index: number;
  at: number;
}

function afterHeader(pieces: readonly Buffer[]): Cursor {
  for (let index = 0; ; index++) {
    const piece = pieces[index] as Buffer;
    for (let at = 0; at < piece.length;) if (piece[at++] === LF) return { pieces, index, at };
  }
}
