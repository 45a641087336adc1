/** Replies that several JSON commands share. */
import { copyLong } from "../../../base/bytes";
import { Span, spanData, spanLength } from "../../../base/span";
import { copyFrom, thisShard } from "../../../cross-shard/remote";
import { MIB } from "../../../layout/memory";
import { ensureSpace, moveOut, out } from "../../../wire/reply";
import { bulk, bulkHeader, bulkOfBlob } from "../../../wire/resp";
import { pieceBytes } from "../budgets";
import { Node, textOf } from "../document/members";
import { renderCompact } from "../document/render";
import { IS_STEPPED } from "../mode";
import { decodeString } from "../text/strings";
import { hasFailed, mayContinue, output, paceJob, pieceOf, release, temporary } from "../work";

const FRAMING_MAX: u32 = 24;

/** A string that is copied from a shard's memory. */
export function replyFromShard(shard: u32, data: usize, length: u32): void {
  if (!ensureSpace(length + FRAMING_MAX)) return;
  bulkHeader(length);
  for (let done: u32 = 0; done < length; ) {
    const piece = pieceOf(length - done);
    if (shard == thisShard()) copyLong(out + done, data + done, piece);
    else copyFrom(out + done, shard, data + done, piece);
    done += piece;
    paceJob(piece / 2);
  }
  store<u16>(out + length, 0x0a0d);
  moveOut(out + length + 2);
}

@inline
export function replyCopy(data: usize, length: u32): void {
  if (IS_STEPPED && length > pieceBytes()) replyFromShard(thisShard(), data, length);
  else bulk(data, length);
}

export function replyBytes(bytes: Span): void {
  if (mayContinue(spanLength(bytes))) replyCopy(spanData(bytes), spanLength(bytes));
}

/** Replies with `output()`, and empties it. A long text is not copied again. */
export function replyOutput(): void {
  if (hasFailed()) return;
  if (output().length < MIB) {
    replyCopy(output().data, output().length);
    output().length = 0;
  } else {
    bulkOfBlob(output().blob, output().length);
    release(output());
  }
}

/** It copies even a long text: a reply has few references, and a logged write must not fail for lack of them. */
export function replyText(value: Node): void {
  output().length = 0;
  renderCompact(value);
  if (!hasFailed()) replyCopy(output().data, output().length);
}

/** A string, or the name of a member, without quotes and escapes. */
export function replyDecoded(string: Node): void {
  replyBytes(decodeString(textOf(string), temporary()));
}
