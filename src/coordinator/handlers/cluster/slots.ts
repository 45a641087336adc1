/**
 * CLUSTER KEYSLOT, COUNTKEYSINSLOT and GETKEYSINSLOT. A slot's shard counts its keys, but has no list of them, so
 * GETKEYSINSLOT scans that shard's database 0 until it has enough.
 */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import { parseReply } from '../../../acceptor/internal/parse-reply.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import { SLOTS, shardOfSlot, slotOf } from '../../../base/slots.js';
import { commandId } from '../../../config/commands/table.js';
import { shardOfCursor } from '../../../rings/messages/scan-cursor.js';
import { Failure } from '../../../rings/messages/value.js';
import { integerOf } from '../../request/arguments.js';
import type { ClusterParts } from '../../topology/parts.js';
import { inAnyCluster } from './helpers.js';

type Parts = RequestParts & ClusterParts;

const SLOT = commandId('_slot');
/** Keys that one step examines. */
const STEP_KEYS = 1000;

type Step = [next: Buffer, total: number, keys: Buffer[]];

/** Examines `count` keys of the shard that the cursor names. A shard's number is also its first cursor. */
async function scanSlot({ internal }: Parts, slot: number, cursor: bigint, count: number): Promise<Step> {
  const args = [cursor, count, slot].map((word) => Buffer.from(String(word)));
  const reply = parseReply((await internal.call(shardOfCursor(cursor), SLOT, args)).payload);
  if (reply instanceof Error) throw new Failure(reply.message);
  return reply as Step;
}

function slotNumber(word: string | undefined, error: string): number {
  const slot = integerOf(word);
  if (slot < 0 || slot >= SLOTS) throw new Failure(error);
  return slot;
}

export async function keysInSlot(server: Parts, slot: number): Promise<number> {
  const [, total] = await scanSlot(server, slot, BigInt(shardOfSlot(slot, server.ports.length)), 0);
  return total;
}

async function getKeysInSlot({ server, words }: CommandContext<Parts>): Promise<Answer> {
  const invalid = 'ERR Invalid slot or number of keys';
  const slot = slotNumber(words[0], invalid);
  const most = integerOf(words[1]);
  if (most < 0) return new Failure(invalid);
  const shard = shardOfSlot(slot, server.ports.length);
  // Concurrent writes may make a scan return a key twice.
  const found = new Map<string, Buffer>();
  let cursor = BigInt(shard);
  do {
    const [next, total, keys] = await scanSlot(server, slot, cursor, STEP_KEYS);
    for (const key of keys) if (found.size < most) found.set(key.toString('latin1'), key);
    if (found.size === most || total === 0) break;
    cursor = BigInt(next.toString('latin1'));
  } while (cursor !== 0n && shardOfCursor(cursor) === shard);
  return [...found.values()];
}

export const CLUSTER_SLOT_HANDLERS: Handlers<Parts> = inAnyCluster({
  'cluster|keyslot': ({ args }) => slotOf(args[0] as Uint8Array),
  'cluster|countkeysinslot': ({ server, words }) => keysInSlot(server, slotNumber(words[0], 'ERR Invalid slot')),
  'cluster|getkeysinslot': getKeysInSlot,
});
