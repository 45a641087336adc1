/** The engine's exports for transactions and scripts (engine/atomic). Contexts and results are in layout/unit.ts. */
export interface UnitExports {
  /** Freezes the time and suspends eviction. `flags` are BATCH_... */
  enterUnit(connection: number, flags: number, nowMs: number): void;
  leaveUnit(mayEvict: boolean): void;
  /** A step of the eviction that `leaveUnit` would do at once. Returns false if none is left. */
  repayOverdraft(): number;
  /** Whether memory is free, or can be freed by eviction. */
  unitHasRoom(): number;
  /** Whether unfinished commands of other clients need any keys. */
  hasHolds(): number;

  openJournal(): void;
  closeJournal(rollsBack: boolean): void;
  /** Whether the script has run out of memory. It must then be rolled back, or its journal restarted. */
  isJournalFull(): number;
  /** Commits and opens the journal again. A later rollback counts in `logFailures`. */
  restartJournal(): void;
  setDropsJournal(on: boolean): void;
  dropsJournal(): number;
  /** During a note, 0 also means that the change is another command's, which a rollback leaves in place. */
  isJournaling(): number;

  /** Sets the mark of the log's next entry. The shard may grow by `pages` before its journal counts as full. */
  beginDryRun(
    index: number,
    timeMs: number,
    aheadMs: number,
    databases: number,
    stringMax: number,
    pages: number,
  ): void;
  /** Restores the earlier mark, unless the entry `isLogged`. */
  endDryRun(isLogged: boolean): void;

  /** The keys' hashes are at DIRECT_IN. */
  prefetchKeys(database: number, count: number): void;
  /** Runs frames while they are short and belong to this shard. Writes a reply record at DIRECT_OUT. */
  runCalls(first: number, end: number, context: number, sequence: number, isRouted: number): number;
  /** Runs one command whose arguments are at DIRECT_IN. Returns where a reply without references ends, or CALLS_... */
  runCall(command: number, count: number, end: number, context: number, sequence: number): number;

  /** Opens any other command. Returns the address for its frame, or 0 if out of memory. */
  openCall(bytes: number): number;
  /** Writes an external argument. Returns the address for its bytes, or 0 if out of memory. */
  addExternal(argument: number, length: number): number;
  /** Whether the frame is a SORT that may read any key. */
  callHasPatterns(): number;
  /** Sets the open call's FRAME_BOUND. */
  boundCall(bound: number): void;
  /** Completes the frame. Returns false if a key is held. */
  prepareCall(context: number, sequence: number): number;
  /** Updates statistics and tracking. `runPart` follows. */
  countOpenCall(context: number, isHome: boolean): void;
  /** The number of keys that the last step of KEYS wrote. */
  callElements(): number;
  /** Frees the open command, if there is one. */
  closeCall(isInterrupted: boolean): void;
  /** Counts a command as refused for lack of memory. */
  refuseCall(command: number): void;
  /** Releases a blob that a reply referred to. */
  unpinReply(blob: number): void;
}
