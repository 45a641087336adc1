/** How far a group has read, by Redis's rules. Deletions ahead of the group make that unknown. */
import { firstId } from "./entries";
import { Group, UNKNOWN_COUNT } from "./groups";
import { Id, isOlder, isSameId, zeroId } from "./id";
import { metaOf, Stream, streamLength } from "./stream";

function hasDeletionFrom(s: Stream, id: Id): bool {
  const deleted = metaOf(s).maxDeletedId;
  return !isSameId(deleted, zeroId()) && !isOlder(deleted, id);
}

/** The number of entries ever added up to `id`, or UNKNOWN_COUNT. */
export function entriesAddedUpTo(s: Stream, id: Id): i64 {
  const meta = metaOf(s);
  if (meta.entriesAdded == 0) return 0;
  if (isOlder(meta.lastId, id)) return UNKNOWN_COUNT;
  if (streamLength(s) == 0 || isSameId(id, meta.lastId)) return meta.entriesAdded;
  if (!isSameId(id, zeroId()) && isOlder(id, meta.maxDeletedId)) return UNKNOWN_COUNT;
  const first = firstId(s);
  if (hasDeletionFrom(s, first) || isOlder(first, id)) return UNKNOWN_COUNT;
  return meta.entriesAdded - <i64>streamLength(s) + <i64>isSameId(id, first);
}

function isCountValid(s: Stream, group: Group): bool {
  return group.entriesRead != UNKNOWN_COUNT && !hasDeletionFrom(s, group.lastId);
}

/** Moves a group past its next entry, which has this rank and ID. */
export function advanceGroup(s: Stream, group: Group, rank: u32, id: Id): void {
  // Unread entries may have been trimmed before the first.
  group.entriesRead = rank != 0 && isCountValid(s, group) ? group.entriesRead + 1 : entriesAddedUpTo(s, id);
  group.lastId = id;
}

/** The number of entries ever added that the group will not get any more, or UNKNOWN_COUNT. The rest are its lag. */
export function entriesPassed(s: Stream, group: Group): i64 {
  const first = firstId(s);
  if (streamLength(s) == 0 || (isOlder(group.lastId, first) && !hasDeletionFrom(s, first))) {
    return metaOf(s).entriesAdded - <i64>streamLength(s);
  }
  return isCountValid(s, group) ? group.entriesRead : entriesAddedUpTo(s, group.lastId);
}
