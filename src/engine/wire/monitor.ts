/**
 * The framer's side of MONITOR (src/acceptor/clients/monitor). The acceptor reports the requests that it runs itself.
 */
import { frameAt } from "./request";
import { framer, Framer } from "./staging";

/** The host's callback. The frame is valid only during the call. */
@external("env", "monitor")
declare function emitFrame(connection: u32, frame: usize): void;

export function setMonitored(on: bool): void {
  framer().isMonitored = <u32>on;
}

/** Reports the current request, which is sealed and about to go to its shards. */
@inline
export function showToMonitors(f: Framer): void {
  if (f.isMonitored != 0) emitFrame(f.connectionId, frameAt);
}
