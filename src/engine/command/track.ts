/** Reports to the host which keys a client has read, for CLIENT TRACKING. */
import { NOTE_READ } from "../layout/note";
import { noteArgument } from "../notify";
import { firstKey, keyArgument, nextKey } from "../wire/keys";
import { frame } from "./context";
import { isWrite } from "./logged";

/** Notes the keys of the current frame, if its command only reads. */
export function noteReads(): void {
  if (isWrite(frame)) return;
  for (let key = firstKey(frame); key != 0; key = nextKey(frame, key)) noteArgument(NOTE_READ, keyArgument(key));
}
