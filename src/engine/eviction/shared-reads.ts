/**
 * Lists the keys that this node's clients look up, for the other nodes (replication/memory/shared-reads.ts). They only
 * guide eviction, so a full list simply drops further ones.
 *
 *   READS   records (layout/reads.ts) | by the low bits of a hash: u16 number of its last record, which may be stale
 */
import { isFrozen, logicalDatabase } from "../command/context";
import { READS, READS_SIZE } from "../layout/memory";
import { READ_DATABASE, READ_HITS, READ_HITS_MAX, READ_RECORD, READS_PER_MESSAGE } from "../layout/reads";
import { state } from "../state";

const RECORDS_MAX: u32 = 8192;
const NUMBERS: usize = READS + RECORDS_MAX * READ_RECORD;
/** Reads must arrive before their keys have passed through the small queue, which has a tenth of the memory or more. */
const EVICTED_SHARE: u64 = 64;

/** This and the next two may be called without the shard's lock. */
export function setReplica(sharesReads: bool, isFollower: bool): void {
  state().sharesReads = sharesReads;
  state().isFollower = isFollower && state().replicated != 0;
}

export function listedReads(): u32 {
  return state().listedReads;
}

/** Whether the list cannot wait for the next periodic message. */
export function areReadsUrgent(): bool {
  const s = state();
  return s.listedReads >= READS_PER_MESSAGE || (s.listedReads != 0 && s.evictedBytes > s.usedBytes / EVICTED_SHARE);
}

/** Every node runs a logged write, and counts its lookups by itself. */
@inline
export function shareRead(hash: u64, isHit: bool): void {
  if (state().sharesReads && isFrozen) listRead(hash, isHit);
}

function listRead(hash: u64, isHit: bool): void {
  if (RECORDS_MAX * (READ_RECORD + 2) > READS_SIZE) ERROR("The list exceeds READS_SIZE.");
  const s = state();
  const place = NUMBERS + ((<u32>hash & (RECORDS_MAX - 1)) << 1);
  const number: u32 = load<u16>(place);
  let record = READS + number * READ_RECORD;
  if (number >= s.listedReads || load<u64>(record) != hash || <u32>load<u8>(record, READ_DATABASE) != logicalDatabase) {
    if (s.listedReads == RECORDS_MAX) return;
    record = READS + s.listedReads * READ_RECORD;
    store<u16>(place, s.listedReads++);
    store<u64>(record, hash);
    store<u8>(record, logicalDatabase, READ_DATABASE);
    store<u8>(record, 0, READ_HITS);
  }
  store<u8>(record, min(<u32>load<u8>(record, READ_HITS) + <u32>isHit, READ_HITS_MAX), READ_HITS);
}
