/**
 * The snapshot thread encodes the values with SNAPSHOT_NODES through an instance over the shard's memory, without
 * owning the shard. It writes only to RDB_WRITER, RDB_OUTPUT, RDB_PLAIN and the compressor's table, whose entries are
 * mere hints.
 *
 * One call fills RDB_OUTPUT with fragments: of many small values, or of one large value. The host copies them to the
 * codec, which puts them after their keys (encode.ts).
 */
import { TYPE_STREAM } from "../../keyspace/item";
import { RDB_OUTPUT, RDB_OUTPUT_SIZE, RDB_WRITER } from "../../layout/memory";
import { SNAPSHOT_NODES, SNAPSHOT_SIZE } from "../../layout/snapshot";
import { KEY_AREA_SIZE, setKeyArea } from "../../type/stream/store/codec";
import { hasFlag, pinnedBytesOf, recordType, recordValue, recordVersion } from "./record";
import { beginWriter, surveySome, writeSome } from "./value-writer";
import { ValueWriter, WRITER_STEP_BYTES } from "./writer";

/** The output of one step of the writer, which follows these fields. */
@unmanaged
export class Fragment {
  /** The digest of the elements so far. */
  sum: u64;
  bytes: u32;
  rdbType: u8;
  isFirst: bool;
  isLast: bool;
  /** All elements had expired at the cut. */
  isOmitted: bool;
}

/** The records to encode. */
@unmanaged
class NodeTask {
  ahead: i64;
  /** Stored only so that the loads, which serve as a prefetch, are not optimised away. */
  pinnedBytes: u64;
  record: usize;
  end: usize;
  compresses: bool;
  isInValue: bool;
}

/** RDB_OUTPUT ends with the task, and with this thread's space for the keys that it searches in a stream. */
const KEY_AREA: u32 = RDB_OUTPUT + RDB_OUTPUT_SIZE - KEY_AREA_SIZE;
const TASK: u32 = KEY_AREA - 32;

@inline
export function recordWriter(): ValueWriter {
  return changetype<ValueWriter>(RDB_WRITER);
}

/** Prepares `recordWriter` for a record's value. Returns false if all its elements had expired at the cut. */
export function beginRecordValue(record: usize, aheadMs: i64, compresses: bool): bool {
  const writer = recordWriter();
  beginWriter(writer, recordType(record), recordVersion(record), load<i64>(recordValue(record)), aheadMs);
  writer.compresses = compresses;
  while (!surveySome(writer));
  return writer.live != 0 || writer.type == TYPE_STREAM;
}

/** Sets the records for `encodeNodes`. */
export function beginNodes(from: usize, end: usize, aheadMs: f64, compresses: bool): void {
  const task = changetype<NodeTask>(TASK);
  task.ahead = <i64>aheadMs;
  task.pinnedBytes = pinnedBytesOf(from, end);
  task.record = from;
  task.end = end;
  task.compresses = compresses;
  task.isInValue = false;
}

/** Writes the next fragments at RDB_OUTPUT, and returns their end. */
export function encodeNodes(): usize {
  const task = changetype<NodeTask>(TASK);
  setKeyArea(KEY_AREA);
  let to: usize = RDB_OUTPUT;
  while (task.record < task.end && to + offsetof<Fragment>() + WRITER_STEP_BYTES <= TASK) {
    if (hasFlag(task.record, SNAPSHOT_NODES)) to = writeFragment(task, changetype<Fragment>(to));
    if (!task.isInValue) task.record += load<u32>(task.record, SNAPSHOT_SIZE);
  }
  return to;
}

function writeFragment(task: NodeTask, fragment: Fragment): usize {
  const writer = recordWriter();
  const start = fragmentData(fragment);
  fragment.isFirst = !task.isInValue;
  fragment.isOmitted = fragment.isFirst && !beginRecordValue(task.record, task.ahead, task.compresses);
  fragment.bytes = fragment.isOmitted ? 0 : <u32>(writeSome(writer, start) - start);
  fragment.isLast = fragment.isOmitted || writer.isDone;
  fragment.rdbType = <u8>writer.rdbType;
  fragment.sum = writer.sum;
  task.isInValue = !fragment.isLast;
  return start + fragment.bytes;
}

@inline
export function fragmentData(fragment: Fragment): usize {
  return changetype<usize>(fragment) + offsetof<Fragment>();
}
