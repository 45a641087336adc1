/** Constant replies that show arguments. */
import { Span, spanData, spanLength } from "../base/span";
import { TEXTS } from "../layout/memory";
import { ensureSpace, moveOut, out } from "./reply";
import { NAMED_MAX, writeNamed } from "./resp";

const PLACEHOLDER: u8 = 0x25; // %

/** Writes a text whose first `%` stands for `first` and whose second for `second`, as `textNaming` shows them. */
export function textWith(id: u32, first: Span, second: Span): void {
  const entry = TEXTS + (id << 2);
  const length: u32 = load<u16>(entry, 2);
  if (!ensureSpace(length + 2 * NAMED_MAX)) return;
  let to = out;
  for (let i: u32 = 0; i < length; i++) {
    const c = load<u8>(TEXTS + load<u16>(entry) + i);
    if (c == PLACEHOLDER) {
      to = writeNamed(to, spanData(first), spanLength(first));
      first = second;
    } else {
      store<u8>(to++, c);
    }
  }
  moveOut(to);
}
