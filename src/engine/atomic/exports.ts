/** The Wasm exports for units. wasm/units.ts describes them. */
export {
  addExternal, callElements, callHasPatterns, closeCall, countOpenCall, openCall, prepareCall, refuseCall, unpinReply,
} from "./open-call";
export { isJournaling, openJournal } from "./records";
export { runCalls } from "./short-calls";
export { closeJournal } from "./undo";
export { enterUnit, hasHolds, leaveUnit, unitHasRoom } from "./unit";
