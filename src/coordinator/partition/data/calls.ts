/** The dependencies of this folder's modules, and their helpers for calling the engine (engine/bins). */

import type { CallOptions } from '../../../acceptor/internal/internal-requests.js';
import type { InternalResult } from '../../../acceptor/internal/internal-result.js';
import { type Parsed, parseReply } from '../../../acceptor/internal/parse-reply.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { Replication } from '../../../acceptor/replication/replication.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { type PlacedReference, takeBytes } from '../../../acceptor/shards/reference.js';
import { BINS, SLOT_BINS } from '../../../engine/layout/bins.js';

export interface DataParts extends RequestParts, Pick<SchedulingParts, 'gate' | 'slices'> {
  readonly replication: () => Replication | undefined;
}

/** A chunk ends at this many bytes, or at the weight of this many keys: the target's log waits while it is stored. */
export const CHUNK_BYTES = 224 * 1024;
export const CHUNK_WEIGHT = 512;
/** A chunk is this many times as large if hardly any client would wait. That saves a quarter of the CPU time. */
export const QUIET_TIMES = 4;
/** How many copies of a chunk a node makes, at most. */
export const CHUNK_COPIES = 3;

/** Runs a command on a shard. Resolves to the elements of its reply, if that is an array. Rejects on an error reply. */
export async function callShard(
  { internal }: DataParts,
  shard: number,
  command: number,
  args: readonly (number | Uint8Array)[],
  options?: CallOptions,
): Promise<(number | Buffer)[]> {
  const words = args.map((arg) => (typeof arg === 'number' ? Buffer.from(String(arg)) : arg));
  const result = await internal.call(shard, command, words, options);
  assertNoError(result);
  const reply = parseReply(result.payload, result.references);
  return Array.isArray(reply) ? reply.map(plainOf) : [];
}

function plainOf(element: Parsed<PlacedReference>): number | Buffer {
  if (typeof element === 'number' || Buffer.isBuffer(element)) return element;
  return takeBytes((element as { reference: PlacedReference }).reference);
}

/** Throws the first error among replies that are otherwise all OK, or the error of a single reply. */
export function assertNoError(result: InternalResult): void {
  const { payload } = result;
  const at = payload[0] === 0x2b ? payload.indexOf('-') : payload[0] === 0x2d ? 0 : -1;
  if (at >= 0) throw new Error(payload.toString('latin1', at + 1, payload.indexOf('\r', at)).replace(/^ERR /, ''));
}

/** A byte for each bin: 1 for those of `bins`. */
export function tableOf(bins: readonly number[]): Uint8Array {
  const table = new Uint8Array(BINS);
  for (const bin of bins) table[bin] = 1;
  return table;
}

/** The shards that may have keys of these bins. */
export function shardsOf({ ports }: DataParts, bins: readonly number[]): number[] {
  const all = ports.map(({ shard }) => shard);
  return all.filter((shard) => bins.some((bin) => bin >= SLOT_BINS || bin % all.length === shard));
}
