/** The Wasm exports for units. wasm/units.ts describes them. */
export { beginDryRun, endDryRun } from "./dry-run";
export {
  addExternal, callElements, boundCall, callHasPatterns, closeCall, countOpenCall, openCall, prepareCall, refuseCall, unpinReply,
} from "./open-call";
export { prefetchKeys } from "./prefetch";
export { isJournalFull, isJournaling, openJournal } from "./records";
export { runCall, runCalls } from "./short-calls";
export { closeJournal, dropsJournal, restartJournal, setDropsJournal } from "./undo";
export { enterUnit, hasHolds, leaveUnit, repayOverdraft, unitHasRoom } from "./unit";
