/** Detects unfinished multi-key writes that are applied key by key, and so may be only partly applied. */
import { FRAME_COMMAND, FRAME_JOIN, FRAME_SIZE, JOIN_OK, JOIN_SUM } from "../layout/batch";
import { COMMAND_FLAGS, COMMAND_SPLIT_OK, COMMAND_SPLIT_SUM, COMMAND_WRITE } from "../layout/command";
import { state } from "../state";
import { commandEntry } from "../wire/commands";
import { Suspended } from "./suspended";

/** Whether a suspended batch contains such a write. */
export function hasPartialWrite(): bool {
  let address: usize = state().suspendedHead;
  while (address != 0) {
    const entry = changetype<Suspended>(address);
    let frame: usize = entry.frame;
    for (let left = entry.frames; left != 0; left--) {
      if (changesOneByOne(frame)) return true;
      // The size of a frame that is still loading does not matter: it is the last in its batch.
      frame += load<u32>(frame, FRAME_SIZE);
    }
    address = entry.next;
  }
  return false;
}

function changesOneByOne(frame: usize): bool {
  const flags: u32 = load<u16>(commandEntry(load<u16>(frame, FRAME_COMMAND)), COMMAND_FLAGS);
  if ((flags & COMMAND_WRITE) == 0) return false;
  return (flags & (COMMAND_SPLIT_SUM | COMMAND_SPLIT_OK)) != 0
    || (load<u32>(frame, FRAME_JOIN) & (JOIN_SUM | JOIN_OK)) != 0;
}
