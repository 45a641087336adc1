/**
 * A shard's state during a unit, which is a transaction or a script run (src/coordinator/transactions). Its commands
 * run in one fixed part (cross-shard/part.ts). A unit must not fail halfway or lose keys, so it overdraws the limit and
 * evicts at its end.
 */
import { argData, argLength } from "../command/context";
import { enterLogged, isLogged } from "../command/logged";
import { settle } from "../command/settle";
import { compressAfterRun } from "../compression/schedule";
import { evictSome, reviewBudget } from "../eviction/budget";
import { enforceLimits } from "../eviction/limits";
import { canEvict } from "../eviction/policy";
import { makeSpace } from "../eviction/reclaim";
import { hashOf } from "../index/hash";
import { isHeld } from "../job/filter";
import { batchOf } from "../job/suspended";
import { freeDeadKeys } from "../keyspace/flush";
import { HEADER } from "../keyspace/item";
import {
  BATCH_CONNECTION, BATCH_DATABASE, BATCH_FLAGS, BATCH_FRAMES, BATCH_HEADER, BATCH_PROTOCOL, BATCH_VERSION,
  FRAME_COMMAND, FRAME_HASH, FRAME_INDEX,
} from "../layout/batch";
import { SHARD_MAX_PAGES } from "../layout/budget";
import { DIRECT_OUT, DIRECT_OUT_SIZE, MIB, PAGE, UNIT } from "../layout/memory";
import { CONTEXT_PROTOCOL_SHIFT, UNIT_JOURNAL, UNIT_PART } from "../layout/unit";
import { entryOfPart, Part } from "../cross-shard/part";
import { shareLostWrite } from "../lost-write";
import { compactOne } from "../memory/compact";
import { ALL_PAGES, isGranted, pagesInExcess, pagesOverLimit } from "../memory/grant";
import { canAllocate } from "../memory/heap";
import { SLAB_SIZE } from "../memory/slab";
import { payIndexDebt } from "../search/indexer";
import { state } from "../state";
import { BLOCKS_PER_STEP, freeNodes } from "../value/nodes";
import { keyArgument, KeyCursor } from "../wire/keys";
import { openArea } from "../wire/reply";
import { isJournaling, journalCallCounters } from "./records";

/** A unit may exceed a shard's limit by 1/OVERDRAFT_SHARE of the budget, or by OVERDRAFT_MIN pages if that is more. */
const OVERDRAFT_SHARE: u32 = 4;
const OVERDRAFT_MIN: u32 = 64 * (MIB / PAGE);

@inline
export function unitPart(): Part {
  return changetype<Part>(UNIT + UNIT_PART);
}

@inline
export function unitBatch(): usize {
  return batchOf(entryOfPart(unitPart()));
}

/** `flags` are BATCH_... */
export function enterUnit(sender: u32, flags: u32, nowMs: f64): void {
  const s = state();
  const batch = unitBatch();
  assert(batch + BATCH_HEADER <= UNIT + UNIT_JOURNAL);
  shareLostWrite();
  s.nowMs = <i64>nowMs;
  s.unitPages = min(pagesOverLimit() + max(s.targetPages / OVERDRAFT_SHARE, OVERDRAFT_MIN), ALL_PAGES - 1);
  // A unit that fills most of the address space by itself must not evict the few other keys.
  s.unitEvictable = s.usedPages > SHARD_MAX_PAGES / 2 ? OVERDRAFT_MIN * PAGE : 0;
  store<u32>(batch, sender, BATCH_CONNECTION);
  store<u16>(batch, 1, BATCH_FRAMES);
  store<u8>(batch, flags, BATCH_FLAGS);
  if (isLogged(batch)) enterLogged(batch);
}

export function leaveUnit(mayEvict: bool): void {
  const s = state();
  assert(!isJournaling() && !s.hasCall);
  s.unitPages = 0;
  if (mayEvict) payIndexDebt();
  compressAfterRun();
  if (mayEvict) enforceLimits();
  if (mayEvict && mustEvict()) makeSpaceAside(HEADER);
  reviewBudget();
  s.excessPages = pagesInExcess();
}

/** Other shards may pay instead, as for one value of the overdraft's size. */
function mustEvict(): bool {
  const s = state();
  return !isGranted(s.usedPages, pagesOverLimit()) && s.evicts && s.replicated == 0;
}

/** After a unit's last command: one step of the eviction that `leaveUnit` would do at once. False if none is left. */
export function repayOverdraft(): bool {
  const s = state();
  const overdraft = s.unitPages;
  s.unitPages = 0;
  s.changing = 1;
  const isBusy = mustEvict() && (freeNodes(BLOCKS_PER_STEP) || freeDeadKeys() || compactOne() || evictSome());
  s.changing = 0;
  s.unitPages = overdraft;
  return isBusy;
}

/** Whether a unit may begin to add data: there is space, or eviction can make some afterwards. */
export function unitHasRoom(): bool {
  const s = state();
  const overdraft = s.unitPages;
  s.unitPages = 0;
  const hasRoom = s.replicated != 0 || canAllocate(SLAB_SIZE) || canEvict() || makeSpaceAside(SLAB_SIZE);
  s.unitPages = overdraft;
  return hasRoom;
}

/** What this frees is not the unit's doing, so a rollback does not bring it back. */
function makeSpaceAside(size: u32): bool {
  const s = state();
  const journaling = s.journaling;
  s.changing = 1;
  s.journaling = 0;
  const hasSpace = makeSpace(size);
  s.journaling = journaling;
  s.changing = 0;
  return hasSpace;
}

/** Whether unfinished commands of other clients need any keys. */
@inline
export function hasHolds(): bool {
  return state().heldKeys != state().heldConnections || state().firstEachKeyJob != 0;
}

/** Lets earlier many-key jobs process the frame's keys, outside the journal. Returns false if it would have to wait. */
export function claimKeys(own: usize): bool {
  const s = state();
  if (isHeld(own)) return false;
  if (s.firstEachKeyJob == 0) return true;
  const journaling = s.journaling;
  s.changing = 1;
  s.journaling = 0;
  openArea(DIRECT_OUT, DIRECT_OUT + DIRECT_OUT_SIZE);
  const isSettled = settle(own);
  s.journaling = journaling;
  s.changing = 0;
  return isSettled;
}

/** Sets the context (layout/unit.ts) of the next commands, and the upper bits of their versions. */
@inline
export function setCallContext(context: u32, sequence: u32): void {
  const batch = unitBatch();
  store<u8>(batch, context, BATCH_DATABASE);
  store<u8>(batch, context >> CONTEXT_PROTOCOL_SHIFT, BATCH_PROTOCOL);
  store<u64>(batch, state().logVersion | <u64>(sequence & 0x0fff0000), BATCH_VERSION);
}

/** FRAME_HASH of a frame with this first key. */
@inline
export function hashOfFirstKey(key: KeyCursor): u64 {
  return key == 0 ? 0 : hashOf(argData(keyArgument(key)), argLength(keyArgument(key)));
}

/** Completes a frame's header. */
@inline
export function stampFrame(own: usize, keyHash: u64, sequence: u32): void {
  store<u16>(own, sequence, FRAME_INDEX);
  store<u64>(own, keyHash, FRAME_HASH);
  journalCallCounters(load<u16>(own, FRAME_COMMAND));
}
