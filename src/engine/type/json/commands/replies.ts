/** Replies that several JSON commands share. */
import { Span, spanData, spanLength } from "../../../base/span";
import { MIB } from "../../../layout/memory";
import { bulk, bulkOfBlob } from "../../../wire/resp";
import { Node, textOf } from "../document/members";
import { renderCompact } from "../document/render";
import { decodeString } from "../text/strings";
import { hasFailed, mayContinue, output, release, temporary } from "../work";

export function replyBytes(bytes: Span): void {
  if (mayContinue(spanLength(bytes))) bulk(spanData(bytes), spanLength(bytes));
}

/** Replies with `output()`, and empties it. A long text is not copied again. */
export function replyOutput(): void {
  if (hasFailed()) return;
  if (output().length < MIB) {
    bulk(output().data, output().length);
    output().length = 0;
  } else {
    bulkOfBlob(output().blob, 0, output().length);
    release(output());
  }
}

/** It copies even a long text: a reply has few references, and a logged write must not fail for lack of them. */
export function replyText(value: Node): void {
  output().length = 0;
  renderCompact(value);
  if (!hasFailed()) bulk(output().data, output().length);
}

/** A string, or the name of a member, without quotes and escapes. */
export function replyDecoded(string: Node): void {
  replyBytes(decodeString(textOf(string), temporary()));
}
