/** A shard's versions of the documents of a JSON.MSET, or of a JSON.MGET's job, in an open-addressed table by key. */
import { equalSpans } from "../../../base/span";
import { argData, argLength, argSpan, frame } from "../../../command/context";
import { OUT_OF_MEMORY } from "../../../generated/texts";
import { hashOf } from "../../../index/hash";
import { BLOB_HEADER, blobData, dropBlob, formatBlob } from "../../../keyspace/blob";
import { expiryOrNone, NO_EXPIRY } from "../../../keyspace/link";
import { MODULE_JSON } from "../../../layout/modules";
import { allocateWork } from "../../../memory/heap";
import { moduleFormat } from "../../../module/value";
import { Tree, TreeValue } from "../../../tree/header";
import { freeTrees, newTrees, pinTrees } from "../../../tree/version";
import { hasFormat, treesOf } from "../../../value/value";
import { useRecords } from "../document/records";
import { clearBytes, fail, paceJob, WORK_DRAFTS } from "../work";

const FREE_EFFORT: u32 = 60;

@unmanaged
class Drafts {
  /** A blob, or 0. */
  table: usize;
  mask: u32;
  /** Bytes that the drafts' items will take. */
  itemBytes: u32;
  /** The table has been cleared. */
  isReady: bool;
}

@unmanaged
export class Draft {
  expiry: i64;
  /** Where the key is in the frame; 0 for a free slot. */
  keyOffset: u32;
  /** Empty if the key is missing, and null if it has another type. */
  value: TreeValue | null;
  isChanged: u32;
}

@inline
export function drafts(): Drafts {
  return changetype<Drafts>(WORK_DRAFTS);
}

export function createDrafts(keys: u32): void {
  const mask = u32.MAX_VALUE >> clz(keys * 2);
  const bytes = (mask + 1) * <u32>offsetof<Draft>();
  const table = allocateWork(BLOB_HEADER + bytes);
  drafts().table = table;
  drafts().mask = mask;
  drafts().itemBytes = 0;
  drafts().isReady = false;
  if (table == 0) return fail(OUT_OF_MEMORY);
  formatBlob(table, bytes);
  clearBytes(blobData(table), bytes);
  drafts().isReady = true;
}

@inline
function draftAt(slot: u32): Draft {
  return changetype<Draft>(blobData(drafts().table) + (slot & drafts().mask) * offsetof<Draft>());
}

/** The key's slot, or a free one. */
export function draftOf(key: usize): Draft {
  let slot = <u32>hashOf(argData(key), argLength(key));
  while (draftAt(slot).keyOffset != 0 && !equalSpans(argSpan(frame + draftAt(slot).keyOffset), argSpan(key))) slot++;
  return draftAt(slot);
}

/** Gives a free slot the value of the key's item, which may be 0. */
export function fillDraft(draft: Draft, key: usize, item: usize): void {
  draft.keyOffset = <u32>(key - frame);
  if (item != 0 && !hasFormat(item, moduleFormat(MODULE_JSON))) return;
  draft.expiry = item != 0 ? expiryOrNone(item) : NO_EXPIRY;
  draft.value = item != 0 ? pinTrees(treesOf(item)) : newTrees(moduleFormat(MODULE_JSON));
  if (draft.value == null) fail(OUT_OF_MEMORY);
}

export function freeDrafts(): void {
  if (drafts().table == 0) return;
  useRecords(changetype<Tree>(0));
  for (let slot: u32 = 0; drafts().isReady && slot <= drafts().mask; slot++) {
    freeTrees(draftAt(slot).value);
    draftAt(slot).value = null;
    paceJob(FREE_EFFORT);
  }
  dropBlob(drafts().table);
  drafts().table = 0;
}
