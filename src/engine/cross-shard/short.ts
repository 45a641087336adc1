/** The first step of a short command that has only this shard, such as most attempts of blocking commands. */
import { SHORT_ENDED, SHORT_HAS_RUN } from "../layout/cross-shard";
import { DIRECT_OUT, WAITS } from "../layout/memory";
import { REPLY_FLAGS, REPLY_LAST } from "../layout/reply";
import { ATTEMPT_FIXES } from "../layout/wait";
import { loadPart, openPart } from "./load";
import { Part } from "./part";
import { closePart, mayStartPart, runPart } from "./run";

/**
 * Opens, loads, runs and closes a part, as far as it can. The frame must load in one step. Returns SHORT_ENDED, 0 if
 * out of memory, or else the part's address, with SHORT_HAS_RUN if `runPart` was called.
 */
export function runShortPart(
  source: usize, bytes: u32, sender: u32, flags: u32, logical: u32, replyProtocol: u32, nowMs: f64,
): usize {
  const address = openPart(source, bytes, false, sender, flags, logical, replyProtocol);
  if (address == 0) return 0;
  const part = changetype<Part>(address);
  loadPart(part, nowMs);
  if (!mayStartPart(part, nowMs)) return address;
  runPart(part, nowMs);
  // The part owns the fixed arguments, which the host has yet to read.
  const hasEnded = (<u32>load<u16>(DIRECT_OUT, REPLY_FLAGS) & REPLY_LAST) != 0 && load<u32>(WAITS + ATTEMPT_FIXES) == 0;
  if (!hasEnded) return address | SHORT_HAS_RUN;
  closePart(part);
  return SHORT_ENDED;
}
