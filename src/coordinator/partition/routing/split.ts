/** Takes MGET, MSET, DEL and their like apart by group, and joins the replies. */

import { type Reply, ReplyError, ReplyParser } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import type { Split } from '../../../config/commands/spec.js';
import type { Command } from '../../../config/commands/table.js';
import { Failure, OK, type Value } from '../../../rings/messages/value.js';
import type { Received } from './call.js';

const KEYS_PER_STEP = 128;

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

/** Decodes one reply, with its strings as bytes. */
export function* decodeReply(pieces: Received): Steps<Reply | Failure> {
  if (pieces instanceof Failure) return pieces;
  const replies: Reply[] = [];
  const parser = new ReplyParser({ wantsBytes: () => true, reply: (reply) => replies.push(reply), push: () => {} });
  for (const piece of pieces) {
    parser.feed(piece);
    yield;
  }
  const [reply = null] = replies;
  return reply instanceof ReplyError ? new Failure(reply.message) : reply;
}

/** The first error stands for the whole request, though other groups may have done their shares. */
export function* join(command: Command, shares: readonly Share<unknown>[], replies: readonly Received[]): Steps<Value> {
  const split = splitOf(command);
  const values: Value[] = new Array(split === 'array' ? shares.reduce((n, one) => n + one.positions.length, 0) : 0);
  let sum = 0;
  for (const [i, { positions }] of shares.entries()) {
    const reply = yield* decodeReply(replies[i] as Received);
    if (reply instanceof Failure) return reply;
    if (typeof reply === 'number') sum += reply;
    if (Array.isArray(reply)) for (const [j, position] of positions.entries()) values[position] = reply[j] as Value;
  }
  return split === 'array' ? values : split === 'sum' ? sum : OK;
}
