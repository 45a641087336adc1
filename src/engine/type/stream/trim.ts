/**
 * XTRIM, and the trimming of XADD. With `~`, Redis removes only whole nodes. Leaves differ between replicas, so a
 * *node* here is computed from what a snapshot keeps. Stored logs depend on these rules and constants.
 */
import { spanLength } from "../../base/span";
import { LIMIT, wordOf } from "../../base/words";
import { command, frameVersion } from "../../command/context";
import { syntaxError } from "../../command/errors";
import { XADD } from "../../generated/commands";
import {
  XTRIM_LIMIT_ALONE, XTRIM_LIMIT_EXACT, XTRIM_NEGATIVE_LIMIT, XTRIM_NEGATIVE_MAXLEN, XTRIM_NO_STRATEGY,
  XTRIM_TWO_STRATEGIES,
} from "../../generated/texts";
import { STREAM_NODE_ENTRIES } from "../../layout/encoding";
import { NOTE_XTRIM } from "../../layout/note";
import { hasLevel, LEVEL_10, LEVEL_8 } from "../../level";
import { state } from "../../state";
import { integer } from "../../wire/resp";
import {
  acceptPolicy, applyPolicy, groupsToCheck, ignoresGroups, ONLY_ACKED, REMOVABLE, RemovalTask, UNDELIVERED,
} from "./policy";
import {
  entryIdAt, entryRank, nextString, openEntry, removeStreamEntries, scratchReader, STRING_WEIGHT,
} from "./store/entries";
import { Id, isOlder } from "./store/id";
import { metaOf, pendingTree, Stream, streamLength } from "./store/stream";
import { replyTotal } from "./task/output";
import { lastCount, parsedId, peekArg, reject, symbolOf, takeArg, takeAtLeast, takeId } from "./task/parse";
import { changeStream, openStream } from "./task/run";
import { goTo } from "./task/task";
import { MAXLEN, MINID } from "./words";

const NO_STRATEGY: u8 = 0;
const BY_LENGTH: u8 = 1;
const BY_ID: u8 = 2;

const TILDE: u32 = 0x7e;
const EQUALS: u32 = 0x3d;
const NODE_WEIGHT: u32 = 4096;
/** What Redis stores with an entry's strings: flags, the two parts of the ID, and two counts. */
const ENTRY_WEIGHT: u32 = 12;
/** Without LIMIT, `~` removes this many nodes, within DEFAULT_LIMIT_MAX entries. */
const DEFAULT_LIMIT_NODES: u32 = 100;
const DEFAULT_LIMIT_MAX: u32 = 1000000;
/** MAXLEN with ACKED gives up after passing this many needed entries, if fewer than that are in excess. */
const PASSED_MAX: u32 = 100;

@unmanaged
export class TrimTask extends RemovalTask {
  minId: Id;
  maxLength: u32;
  /** The most entries to remove; 0 for any number. During a trim with a policy, those still to remove. */
  limit: u32;
  strategy: u8;
  isApproximate: bool;
  hasLimit: bool;
}

// Results of `takeTrimOption`.
const OPTION_TAKEN: u32 = 0;
export const OPTION_REJECTED: u32 = 1;
export const OPTION_UNKNOWN: u32 = 2;

/** Takes the operands of the option `word`. */
export function takeTrimOption(task: TrimTask, word: u64): u32 {
  if (acceptPolicy(task, word)) return OPTION_TAKEN;
  if (task.argsLeft == 0 || (word != LIMIT && word != MAXLEN && word != MINID)) return OPTION_UNKNOWN;
  const isValid = word == LIMIT ? takeLimit(task) : takeThreshold(task, word == MAXLEN ? BY_LENGTH : BY_ID);
  return isValid ? OPTION_TAKEN : OPTION_REJECTED;
}

function takeLimit(task: TrimTask): bool {
  if (!takeAtLeast(task, 0, XTRIM_NEGATIVE_LIMIT)) return false;
  task.limit = lastCount();
  task.hasLimit = true;
  return true;
}

function takeThreshold(task: TrimTask, strategy: u8): bool {
  if (task.strategy != NO_STRATEGY) return reject(XTRIM_TWO_STRATEGIES);
  task.strategy = strategy;
  const symbol: u32 = task.argsLeft > 1 ? symbolOf(peekArg(task)) : 0;
  task.isApproximate = symbol == TILDE;
  if (symbol == TILDE || symbol == EQUALS) takeArg(task);
  if (strategy == BY_ID ? !takeId(task) : !takeAtLeast(task, 0, XTRIM_NEGATIVE_MAXLEN)) return false;
  if (strategy == BY_ID) task.minId = parsedId();
  else task.maxLength = lastCount();
  return true;
}

/** Returns false after an error reply. */
export function checkTrimOptions(task: TrimTask, needsStrategy: bool): bool {
  if (task.strategy == NO_STRATEGY && task.limit != 0) return reject(XTRIM_LIMIT_ALONE);
  if (task.strategy == NO_STRATEGY && needsStrategy) return reject(XTRIM_NO_STRATEGY);
  if (task.hasLimit) return task.isApproximate || reject(XTRIM_LIMIT_EXACT);
  if (task.isApproximate) task.limit = <u32>min<u64>(<u64>nodeEntries() * DEFAULT_LIMIT_NODES, DEFAULT_LIMIT_MAX);
  return true;
}

/** A write from the log must not depend on this server's options. */
function nodeEntries(): u32 {
  const option = state().streamNodeEntries;
  return frameVersion() != 0 || option == 0 ? STREAM_NODE_ENTRIES : option;
}

/** The entries that should go if `added` more are appended. With MINID and `added` it is an upper bound. */
function excessOf(task: TrimTask, added: u32): u32 {
  const excess = task.strategy == BY_ID
    ? entryRank(task.stream, task.minId, false) + added
    : max(streamLength(task.stream) + added, task.maxLength) - task.maxLength;
  return task.limit == 0 ? excess : min(excess, task.limit);
}

/** The most elements that `trimStream` will examine. */
export function trimWork(task: TrimTask, added: u32): u64 {
  if (task.strategy == NO_STRATEGY) return 0;
  const groups = groupsToCheck(task);
  const excess: u32 = groups == 0 ? 0 : excessOf(task, added);
  if (excess == 0) return 1;
  const passed: u32 = task.policy == ONLY_ACKED ? pendingTree(task.stream).count : 0;
  return (<u64>excess + passed) * (groups + 1);
}

/**
 * Rounds down to a node's end. Nodes count from the first entry ever added, and are smaller if the oldest entry or one
 * of the spared ones is heavy. XADD weighs only the newest of those, since earlier calls have weighed the others.
 */
function wholeNodes(s: Stream, entries: u32): u32 {
  if (entries == 0 || entries == streamLength(s)) return entries;
  const end = <u64>metaOf(s).entriesAdded - streamLength(s) + entries;
  let spared = min(entries, <u32>(end % nodeLength(s, 0)));
  const weighed: u32 = !hasLevel(LEVEL_8) ? 0 : command == XADD ? 1 : spared;
  for (let i: u32 = 0; i < min(spared, weighed); i++) spared = min(spared, <u32>(end % nodeLength(s, entries - 1 - i)));
  return entries - spared;
}

/**
 * The entries in a node if all were as heavy as the one at `rank`. Where Redis would close a node for its size, it is
 * unknown at which entry, so only an exact trim is sure to keep no more than Redis.
 */
function nodeLength(s: Stream, rank: u32): u32 {
  const reader = scratchReader();
  openEntry(reader, s, rank);
  let weight = reader.strings * STRING_WEIGHT;
  while (reader.taken < reader.strings && weight <= NODE_WEIGHT) weight += spanLength(nextString(reader, s));
  if (!hasLevel(LEVEL_10)) return max<u32>(1, min(nodeEntries(), NODE_WEIGHT / weight));
  return nodeEntries() <= NODE_WEIGHT / (weight + ENTRY_WEIGHT) ? nodeEntries() : 1;
}

/** A phase of a change. Adds the removed entries to `total`. */
export function trimStream(task: TrimTask): void {
  if (task.strategy == NO_STRATEGY) return;
  const excess = excessOf(task, 0);
  task.rank = 0;
  if (groupsToCheck(task) == 0) {
    removeTrimmed(task, task.isApproximate && ignoresGroups(task) ? wholeNodes(task.stream, excess) : excess);
  } else {
    task.limit = excess;
    examineNext(task);
  }
}

function removeTrimmed(task: TrimTask, entries: u32): void {
  removeStreamEntries(task.stream, task.rank, entries);
  task.total += entries;
  if (entries != 0) task.secondNote = NOTE_XTRIM;
}

function examineNext(task: TrimTask): void {
  if (task.limit == 0 || task.rank == streamLength(task.stream)) return;
  const id = entryIdAt(task.stream, task.rank);
  const goesOn = task.strategy == BY_ID ? isOlder(id, task.minId) : task.rank < PASSED_MAX || task.limit >= PASSED_MAX;
  if (goesOn) applyPolicy(task, id, followVerdict);
}

function followVerdict(task: TrimTask): void {
  if (task.verdict == UNDELIVERED) return;
  if (task.verdict == REMOVABLE) {
    removeTrimmed(task, 1);
    task.limit--;
  } else {
    task.rank++;
  }
  goTo(task, examineNext);
}

export function xtrim(task: TrimTask): void {
  while (task.argsLeft != 0) {
    const outcome = takeTrimOption(task, wordOf(takeArg(task)));
    if (outcome == OPTION_UNKNOWN) syntaxError();
    if (outcome != OPTION_TAKEN) return;
  }
  if (!checkTrimOptions(task, true) || !openStream(task)) return;
  if (task.existed) changeStream(task, trimWork(task, 0), trimStream, (done: TrimTask): void => replyTotal(done));
  else integer(0);
}
