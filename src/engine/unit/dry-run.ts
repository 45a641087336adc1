/**
 * A dry run: scripts run under the journal as if they were the log's next entry, which then gets their writes. Keys expire
 * by the mark's time, so a run whose changes are undone must not leave its mark behind.
 */
import { setMark } from "../command/logged";
import { state } from "../state";

/** Like `setMark`. The journal counts as full once the shard has grown by `pages`, not counting the data that it keeps. */
export function beginDryRun(index: f64, timeMs: f64, aheadMs: f32, databases: u8, stringMax: u32, pages: u32): void {
  const s = state();
  s.savedMs = s.logMs;
  s.savedAhead = s.logAhead;
  s.savedVersion = s.logVersion;
  s.savedDatabases = s.logDatabases;
  s.savedStringMax = s.logStringMax;
  s.dryRunPages = s.usedPages + pages + 1;
  setMark(index, timeMs, aheadMs, databases, stringMax);
}

/** `isLogged`: the entry is in the log, and the shard has its changes or gets them next. */
export function endDryRun(isLogged: bool): void {
  const s = state();
  s.dryRunPages = 0;
  if (isLogged) return;
  s.logMs = s.savedMs;
  s.logAhead = s.savedAhead;
  s.logVersion = s.savedVersion;
  s.logDatabases = s.savedDatabases;
  s.logStringMax = s.savedStringMax;
}
