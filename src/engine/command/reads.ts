/** Hands out the reads that this node has listed (eviction/shared-reads.ts), and counts those of other nodes. */
import { noteMiss } from "../eviction/balance";
import { poolAt } from "../eviction/pools";
import { findByHash } from "../index/table";
import { physicalOf, rootOf } from "../keyspace/databases";
import { touch } from "../keyspace/keys";
import { READS } from "../layout/memory";
import { READ_DATABASE, READ_HITS, READ_HITS_MAX, READ_RECORD, READS_PER_MESSAGE } from "../layout/reads";
import { state } from "../state";
import { bulk, ok } from "../wire/resp";
import { argc, argData, argLength, firstArg, nextArg } from "./context";

/** `_hot take` replies with the records for one message, and removes them. `_hot count records` counts another node's. */
export function readsCommand(): void {
  if (argc == 1) takeReads();
  else countReads(nextArg(firstArg));
}

function takeReads(): void {
  const s = state();
  const records = min(s.listedReads, READS_PER_MESSAGE);
  s.listedReads -= records;
  s.evictedBytes = 0;
  bulk(READS + s.listedReads * READ_RECORD, records * READ_RECORD);
}

/** The records of another shard's keys have no effect. */
function countReads(records: usize): void {
  const end = argData(records) + argLength(records);
  for (let record = argData(records); record + READ_RECORD <= end; record += READ_RECORD) {
    const logical: u32 = load<u8>(record, READ_DATABASE);
    if (logical >= state().databases) continue;
    const root = rootOf(physicalOf(logical));
    const item = findByHash(root, load<u64>(record));
    if (item == 0) noteMiss(poolAt(root.pool), load<u64>(record));
    else for (let hits = min<u32>(load<u8>(record, READ_HITS), READ_HITS_MAX); hits != 0; hits--) touch(item);
  }
  ok();
}
