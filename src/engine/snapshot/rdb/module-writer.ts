/**
 * Encodes a module value (value-writer.ts) so that any reader of RDB can skip it:
 *
 *   id | two fields of MODULE_FIELD_STRING for each record: its bytes in the leaf, and in its text | MODULE_FIELD_END
 */
import { spanLength } from "../../base/span";
import { NEVER } from "../../dict/entry";
import { MODULE_FIELD_END, MODULE_FIELD_STRING } from "../../layout/modules";
import { ownId } from "../../module/names";
import { recordsOf } from "../../module/value";
import { placeOfRank, stepPlace } from "../../tree/cursor";
import { moduleOf, TreeValue } from "../../tree/header";
import { inlineAt, textAt } from "../../tree/record";
import { beginElementHash, mixWord } from "./digest";
import { writeLength } from "./write";
import { endElement, ValueWriter, writePiece, WRITER_PIECE, WRITTEN_PER_STEP } from "./writer";

export function idOfWriter(writer: ValueWriter): u64 {
  return ownId(moduleOf(changetype<TreeValue>(writer.value)));
}

/** One step. Returns the end of its output. */
export function writeModuleElements(writer: ValueWriter, to: usize): usize {
  const records = recordsOf(changetype<TreeValue>(writer.value));
  if (writer.rank == 0 && !writer.isInValue) {
    writer.hash = mixWord(beginElementHash(8, 0, NEVER), idOfWriter(writer));
    endElement(writer);
  }
  const stop = to + WRITER_PIECE;
  const end = min(records.count, writer.rank + WRITTEN_PER_STEP);
  for (let place = placeOfRank(records, writer.rank); writer.rank < end && to < stop; ) {
    const inLeaf = inlineAt(place);
    if (!writer.isInValue) writer.hash = beginElementHash(spanLength(inLeaf), spanLength(textAt(place)), NEVER);
    if (writer.offset == 0) to = writeLength(to, MODULE_FIELD_STRING);
    to = writePiece(writer, to, writer.isInValue ? textAt(place) : inLeaf);
    if (writer.offset != 0) continue;
    writer.isInValue = !writer.isInValue;
    if (writer.isInValue) continue;
    endElement(writer);
    place = stepPlace(records, place, 1, ++writer.rank);
  }
  writer.isDone = writer.rank >= records.count;
  return writer.isDone ? writeLength(to, MODULE_FIELD_END) : to;
}
