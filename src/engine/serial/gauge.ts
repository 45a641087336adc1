/**
 * Estimates the memory that RESTORE would take for a payload, without building the value. It runs in the acceptor's
 * memory, for replication/memory/admission.ts. An invalid payload counts up to its fault, like the value that RESTORE
 * builds until then.
 */
import { BLOB_HEADER, blobData, formatBlob } from "../keyspace/blob";
import { TYPE_LIST, TYPE_STREAM } from "../keyspace/item";
import { RDB_FOOTER, RDB_STRING, RDB_VERSION_VALKEY } from "../layout/rdb";
import { allocateWork, free } from "../memory/heap";
import { openContainer } from "../snapshot/rdb/container";
import { isStopped, openChunk, readPosition, readStored } from "../snapshot/rdb/read";
import {
  READ_BODY, READ_ELEMENT, READ_END, storedBody, storedName, storedValue, VALUE_READER_SIZE, ValueReader,
} from "../snapshot/rdb/reader";
import { typeOfRdbType } from "../snapshot/rdb/types";
import { openValue, readNext } from "../snapshot/rdb/value-reader";
import { readPayloadType } from "./payload";
import { dropUnpacked, RESTORE_CORRUPT, RESTORE_DONE, RESTORE_MORE, unpackSome } from "./unpack";

const ELEMENTS_PER_STEP: u32 = 4096;
/** What an element takes beside its bytes: a record's length, or also an index and an expiry. */
const RECORD_BYTES: u64 = 4;
const MEMBER_BYTES: u64 = 24;
/** About what a stream keeps of a fact (snapshot/rdb/stream/fact.ts). */
const ID_BYTES: u32 = 16;
/** No shard holds this much, so counting stops. */
const BYTES_MAX: u64 = <u64>1 << 32;

/** Followed in memory by its reader. */
@unmanaged
export class Gauge {
  bytes: u64;
  /** The first unread byte; 0 after the end. */
  at: usize;
  /** The reader's body has yet to be opened. */
  hasBody: u32;
  /** RESTORE unpacks one compressed body at a time. */
  largestBody: u64;
}

@inline
function readerOf(gauge: Gauge): ValueReader {
  return changetype<ValueReader>(changetype<usize>(gauge) + offsetof<Gauge>());
}

/** Returns null if out of memory. The payload must stay in place until `endGauge`. */
export function beginGauge(payload: usize, length: u32): Gauge | null {
  const size = <u32>offsetof<Gauge>() + VALUE_READER_SIZE;
  const block = allocateWork(size);
  if (block == 0) return null;
  memory.fill(block, 0, size);
  const gauge = changetype<Gauge>(block);
  if (length < RDB_FOOTER) return gauge;
  const reader = readerOf(gauge);
  reader.payloadEnd = payload + length - RDB_FOOTER;
  const type = readPayloadType(payload, reader.payloadEnd);
  const isValkey = <u32>load<u16>(reader.payloadEnd) >= RDB_VERSION_VALKEY;
  if (type == RDB_STRING) {
    if (readStored(storedValue(reader))) gauge.bytes = storedValue(reader).length;
  } else if (typeOfRdbType(type, isValkey) != 0 && openValue(reader, type, isValkey)) {
    gauge.at = readPosition();
  }
  return gauge;
}

/** Returns false after the last step. */
export function stepGauge(gauge: Gauge): bool {
  if (gauge.at == 0) return false;
  openChunk(gauge.at, readerOf(gauge).payloadEnd);
  gauge.at = countSome(gauge) && gauge.bytes < BYTES_MAX ? readPosition() : 0;
  return true;
}

function countSome(gauge: Gauge): bool {
  const reader = readerOf(gauge);
  if (gauge.hasBody != 0) {
    const outcome = openBody(gauge);
    if (outcome != RESTORE_DONE) return outcome == RESTORE_MORE;
    gauge.hasBody = 0;
  }
  const overhead = reader.type == TYPE_LIST || reader.type == TYPE_STREAM ? RECORD_BYTES : MEMBER_BYTES;
  for (let i: u32 = 0; i < ELEMENTS_PER_STEP && gauge.hasBody == 0; i++) {
    const read = readNext(reader);
    if (isStopped() || read == READ_END) return false;
    if (read == READ_BODY) {
      dropUnpacked(storedBody(reader));
      gauge.hasBody = 1;
    } else if (read == READ_ELEMENT) {
      const name = storedName(reader).length;
      const bytes = <u64>(reader.type == TYPE_STREAM ? min(name, ID_BYTES) : name) + storedValue(reader).length;
      // A block can be half as large again as what it holds.
      gauge.bytes += bytes + bytes / 2 + overhead;
    }
  }
  return true;
}

/** Returns RESTORE_... */
function openBody(gauge: Gauge): u32 {
  const body = storedBody(readerOf(gauge));
  if (body.compressed != 0 && body.blob == 0) {
    gauge.largestBody = max<u64>(gauge.largestBody, body.length);
    body.blob = allocateWork(BLOB_HEADER + body.length);
    if (body.blob == 0) {
      gauge.bytes = BYTES_MAX;
      return RESTORE_CORRUPT;
    }
    formatBlob(body.blob, body.length);
    body.unpacked = 0;
  }
  const outcome = body.blob == 0 ? RESTORE_DONE : unpackSome(body);
  if (outcome != RESTORE_DONE) return outcome;
  openContainer(readerOf(gauge), body.blob == 0 ? body.data : blobData(body.blob), body.length);
  return isStopped() ? RESTORE_CORRUPT : RESTORE_DONE;
}

/** Returns the bytes. */
export function endGauge(gauge: Gauge): f64 {
  const bytes = gauge.bytes + gauge.largestBody;
  dropUnpacked(storedBody(readerOf(gauge)));
  free(changetype<usize>(gauge));
  return <f64>bytes;
}
