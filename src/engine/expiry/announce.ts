/**
 * The `expired` event of a key. With a log, a read may not remove an expired key, but still sends the event. A bit in
 * the item then keeps later reads and the removal from repeating it. The bit is no data: replicas may differ in it.
 */
import { addRecord, isJournaling, RECORD_ANNOUNCED, UndoRecord } from "../unit/records";
import { Root } from "../index/table";
import { databaseRoot } from "../keyspace/databases";
import { expiryOf, flagsOf, isAnnounced, setAnnounced, VOLATILE } from "../keyspace/item";
import { NOTE_EXPIRED } from "../layout/note";
import { hasListeners, noteItem } from "../notify";
import { findInRoot } from "../wait/describe";

/** A rollback drops the event, so it must clear the bit. The item may have moved by then. */
@unmanaged
export class AnnouncedRecord extends UndoRecord {
  keyHash: u64;
  root: Root;
}

/** For an expired item that is about to be removed. */
@inline
export function announceRemoval(item: usize): void {
  if (!isAnnounced(item)) noteItem(NOTE_EXPIRED, item);
}

/** For an item that counts as missing at `time`, and stays. */
export function announceEarly(item: usize, keyHash: u64, time: i64): void {
  if (!hasListeners(NOTE_EXPIRED) || (flagsOf(item) & VOLATILE) == 0) return;
  if (expiryOf(item) > time || isAnnounced(item)) return;
  if (isJournaling()) {
    const record = changetype<AnnouncedRecord>(addRecord(RECORD_ANNOUNCED, <u32>offsetof<AnnouncedRecord>()));
    record.keyHash = keyHash;
    record.root = databaseRoot(item);
  }
  setAnnounced(item, true);
  noteItem(NOTE_EXPIRED, item);
}

export function undoAnnouncement(record: AnnouncedRecord): void {
  const item = findInRoot(record.root, record.keyHash);
  if (item != 0 && (flagsOf(item) & VOLATILE) != 0) setAnnounced(item, false);
}
