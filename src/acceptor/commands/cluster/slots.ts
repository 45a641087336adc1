/**
 * CLUSTER KEYSLOT, COUNTKEYSINSLOT and GETKEYSINSLOT. Keys are not indexed by slot, so the last two scan all of
 * database 0, about a thousand keys at a time.
 */

import { SLOTS, slotOf } from '../../../cluster/slots.js';
import { commandId } from '../../../commands/table.js';
import { Failure } from '../../../message/value.js';
import type { ClusterParts } from '../../cluster/parts.js';
import type { Answer, CommandContext, Handlers } from '../../handler.js';
import { parseReply } from '../../internal/parse-reply.js';
import type { RequestParts } from '../../internal/parts.js';
import { shardOfCursor } from '../../shards/scan-cursor.js';
import { integerOf } from '../arguments.js';
import { inCluster } from './helpers.js';

type Parts = RequestParts & ClusterParts;

const SCAN = commandId('scan');
const COUNT = [Buffer.from('COUNT'), Buffer.from('1000')];

/** Scans database 0. Concurrent writes may cause a key to be yielded twice. */
async function* allKeys({ internal }: RequestParts): AsyncGenerator<Buffer> {
  let cursor = '0';
  do {
    const { payload } = await internal.call(shardOfCursor(BigInt(cursor)), SCAN, [Buffer.from(cursor), ...COUNT]);
    const reply = parseReply(payload);
    if (reply instanceof Error) throw new Failure(reply.message);
    const [next, keys] = reply as [Buffer, Buffer[]];
    cursor = next.toString('latin1');
    yield* keys;
  } while (cursor !== '0');
}

function slotNumber(word: string | undefined, error: string): number {
  const slot = integerOf(word);
  if (slot < 0 || slot >= SLOTS) throw new Failure(error);
  return slot;
}

async function countKeysInSlot({ server, words }: CommandContext<Parts>): Promise<Answer> {
  const slot = slotNumber(words[0], 'ERR Invalid slot');
  let count = 0;
  for await (const key of allKeys(server)) if (slotOf(key) === slot) count++;
  return count;
}

async function getKeysInSlot({ server, words }: CommandContext<Parts>): Promise<Answer> {
  const invalid = 'ERR Invalid slot or number of keys';
  const slot = slotNumber(words[0], invalid);
  const most = integerOf(words[1]);
  if (most < 0) return new Failure(invalid);
  const found = new Map<string, Buffer>();
  for await (const key of allKeys(server)) {
    if (found.size >= most) break;
    if (slotOf(key) === slot) found.set(key.toString('latin1'), key);
  }
  return [...found.values()];
}

export const CLUSTER_SLOT_HANDLERS: Handlers<Parts> = inCluster({
  'cluster|keyslot': ({ args }) => slotOf(args[0] as Uint8Array),
  'cluster|countkeysinslot': countKeysInSlot,
  'cluster|getkeysinslot': getKeysInSlot,
});
