/** Changes of the bin states (table.ts), and what a flush does to a move. */
import { isJournaling, journalBytes } from "../unit/records";
import { lastInteger, readInteger } from "../command/arguments";
import { argData, argLength, firstArg, frameVersion, nextArg } from "../command/context";
import { error } from "../command/errors";
import { FLUSH_WHILE_SEALED } from "../generated/texts";
import { BIN_IMPORTING, BIN_OWNED, BIN_SEALED, BINS } from "../layout/bins";
import { STATE } from "../layout/memory";
import { BIN_STATES, State, state } from "../state";
import { ok } from "../wire/resp";
import { noteFlushed } from "./follow";
import { hasBinWith } from "./table";

/** `_bins states token has-all`: `states` has a byte for each bin, or none if the cluster is not partitioned. */
export function binsCommand(): void {
  if (!readInteger(nextArg(firstArg))) return;
  const s = state();
  s.importToken = <u32>lastInteger();
  s.hasAllBins = load<u8>(argData(nextArg(nextArg(firstArg)))) == 0x31;
  s.isPartitioned = argLength(firstArg) == BINS;
  if (s.isPartitioned) memory.copy(BIN_STATES, argData(firstArg), BINS);
  else memory.fill(BIN_STATES, <u8>BIN_OWNED, BINS);
  ok();
}

/** For the acceptor's memory, which needs no states. */
export function setPartitioned(on: bool): void {
  state().isPartitioned = on;
}

/**
 * Call before flushing the databases from `first` to `last`. Returns false after an error reply: the target of a sealed
 * bin may accept its copy at any time, which would bring the keys back.
 */
export function prepareFlush(first: u32, last: u32): bool {
  const s = state();
  // Outside the log, a flush makes way for a snapshot.
  const isLogged = frameVersion() != 0;
  for (let logical = first; logical <= last && isLogged && s.isPartitioned; logical++) {
    if (!hasBinWith(BIN_STATES, logical, BIN_SEALED)) continue;
    error(FLUSH_WHILE_SEALED);
    return false;
  }
  for (let logical = first; logical <= last; logical++) {
    noteFlushed(logical);
    if (!isLogged) s.flushedImport = 0;
    else if (s.importToken != 0 && hasBinWith(BIN_STATES, logical, BIN_IMPORTING)) voidImport();
  }
  return true;
}

function voidImport(): void {
  if (isJournaling()) journalBytes(STATE + offsetof<State>("flushedImport"), 4);
  state().flushedImport = state().importToken;
}

/** The token of the last import that has lost keys to a flush, or 0. The log's snapshots store it. */
export function flushedImport(): u32 {
  return state().flushedImport;
}

export function setFlushedImport(token: u32): void {
  state().flushedImport = token;
}
