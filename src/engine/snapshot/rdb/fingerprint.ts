/**
 * Hashes the decoded records of a value, to compare it between a server and its replica. The hash does not depend on
 * the encoding, nor on the times of a stream's consumers, which each server takes from its own clock.
 */
import { spanData, spanLength } from "../../base/span";
import { TYPE_STREAM, TYPE_STRING } from "../../keyspace/item";
import { SNAPSHOT_NOT_FIRST, SNAPSHOT_VALUE_BYTES } from "../../layout/snapshot";
import { addElementHash, mixBytes } from "./digest";
import {
  elementAfter, elementName, elementValue, hasFlag, hashElement, partEnd, recordType, recordValue,
} from "./record";
import { FACT_RELEASED, FACT_SIZE, StreamFact } from "./stream/fact";

/**
 * Returns the hash of a value up to this record, which it changes. `hash` is the result for the part before, if any.
 * `value` is the record's separate value, or 0.
 */
export function fingerprintRecord(hash: u64, record: usize, value: usize): u64 {
  const type = recordType(record);
  if (type == TYPE_STRING) {
    const length = load<u32>(record, SNAPSHOT_VALUE_BYTES);
    return mixBytes(<u64>length << 32, value == 0 ? recordValue(record) : value, length);
  }
  if (!hasFlag(record, SNAPSHOT_NOT_FIRST)) hash = type;
  const end = partEnd(record);
  for (let element = recordValue(record); element < end; element = elementAfter(record, element)) {
    const name = elementName(element);
    if (type == TYPE_STREAM && spanLength(name) == FACT_SIZE) {
      const fact = changetype<StreamFact>(spanData(name));
      // The later kinds, such as active times, are set or expire by a server's own clock.
      if (fact.kind > FACT_RELEASED) continue;
      fact.time = 0;
      fact.activeTime = 0;
    }
    hash = addElementHash(type, hash, hashElement(element, value == 0 ? spanData(elementValue(element)) : value));
  }
  return hash;
}
