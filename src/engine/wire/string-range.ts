/** Long strings in replies of any protocol. */
import { isCompressed } from "../compression/value";
import { blobData } from "../keyspace/blob";
import { stringBlob } from "../keyspace/string-bytes";
import { REFERENCE_COPY } from "../layout/reply";
import { failReply, refer } from "./reply";

/** Adds over COPY_MAX bytes of a string to the reply, without copying them. */
export function referToRange(item: usize, offset: u32, length: u32): void {
  const blob = stringBlob(item);
  if (blob == 0) failReply();
  else refer(blobData(blob) + offset, length, blob, isCompressed(item) ? REFERENCE_COPY : 0);
}
