/** Sets up the command context (context.ts) from a batch header. */
import {
  BATCH_AHEAD, BATCH_CONNECTION, BATCH_DATABASE, BATCH_FLAGS, BATCH_LOGGED, BATCH_NO_TOUCH, BATCH_PROTOCOL, BATCH_STALE,
  BATCH_TIME, BATCH_TRACK, BATCH_VERSION,
} from "../layout/batch";
import { CLOCK_AHEAD } from "../layout/control";
import { CONTROL } from "../layout/memory";
import { state } from "../state";
import { enterBatch, enterLog, enterSender, setSafeTimeApplies } from "./context";

export function enterHeader(batch: usize): void {
  const s = state();
  const flags: u32 = load<u8>(batch, BATCH_FLAGS);
  const logged = (flags & BATCH_LOGGED) != 0;
  const time = logged ? load<i64>(batch, BATCH_TIME) : s.nowMs;
  const ahead = logged ? <i64>load<f32>(batch, BATCH_AHEAD) : <i64>load<f64>(CONTROL + CLOCK_AHEAD);
  const noTouch = (flags & BATCH_NO_TOUCH) != 0;
  enterBatch(load<u8>(batch, BATCH_DATABASE), load<u8>(batch, BATCH_PROTOCOL), noTouch, time, ahead);
  enterLog(logged ? load<u64>(batch, BATCH_VERSION) : 0, s.replicated != 0 && !logged);
  setSafeTimeApplies(s.replicated != 0 && !logged && load<u8>(batch, BATCH_STALE) == 0);
  enterSender(load<u32>(batch, BATCH_CONNECTION), (flags & BATCH_TRACK) != 0);
}
