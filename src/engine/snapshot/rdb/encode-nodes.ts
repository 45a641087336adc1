/**
 * The snapshot thread encodes a record with SNAPSHOT_NODES through an instance over the shard's memory, without owning
 * the shard. It writes only to RDB_WRITER, RDB_OUTPUT and the compressor's table, whose entries are mere hints.
 */
import { RDB_OUTPUT, RDB_OUTPUT_SIZE, RDB_WRITER, RDB_WRITER_SIZE } from "../../layout/memory";
import { beginWriter, countSome, DictWriter, isWritten, WRITER_STEP_BYTES, writeSome } from "./dict-writer";
import { recordDict, recordValue } from "./record";

@inline
export function recordWriter(): DictWriter {
  return changetype<DictWriter>(RDB_WRITER);
}

/** Prepares `recordWriter` for a record's dict. Returns false if all its elements had expired at the cut. */
export function beginRecordValue(record: usize, compresses: bool): bool {
  assert(<u32>offsetof<DictWriter>() <= RDB_WRITER_SIZE && WRITER_STEP_BYTES <= RDB_OUTPUT_SIZE);
  const writer = recordWriter();
  beginWriter(writer, recordDict(record), load<i64>(recordValue(record)), compresses);
  while (!countSome(writer));
  return writer.live != 0;
}

/** Encodes more of the value at RDB_OUTPUT. Returns the end of the output, or 0 if the value is complete. */
export function encodeNodes(): usize {
  return isWritten(recordWriter()) ? 0 : writeSome(recordWriter(), RDB_OUTPUT);
}
