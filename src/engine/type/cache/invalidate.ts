/** CACHE.INVALIDATE and CACHE.STALE, which run on every shard, and in a partitioned cluster in every group. */
import { Span } from "../../base/span";
import { firstBinOf, hasBinWith, ownsBin } from "../../bins/table";
import { argc, argSpan, command, database, firstArg, logicalDatabase, nextArg } from "../../command/context";
import { error } from "../../command/errors";
import { sampleInvalidation } from "../../curve/tags";
import { CACHE_STALE } from "../../generated/commands";
import { INVALIDATE_ACROSS_GROUPS, INVALIDATE_WHILE_SEALED } from "../../generated/texts";
import { countChange } from "../../keyspace/keys";
import { BIN_SEALED } from "../../layout/bins";
import { INVALIDATED_MAX } from "../../layout/tags";
import { hasLevel, LEVEL_11 } from "../../level";
import { BIN_STATES, state } from "../../state";
import { findTag, invalidateTag } from "../../tags/tag";
import { noteAllowance, noteOutdated } from "../../tags/tracking";
import { ok } from "../../wire/resp";
import { checkTags } from "./arguments";
import { watchName } from "./turn-tags";

export function cacheInvalidate(): void {
  if (!checkTags(firstArg, argc, INVALIDATED_MAX) || (state().isPartitioned && !checkBins())) return;
  let allowance = noteAllowance();
  for (let i: u32 = 0, arg = firstArg; i < argc; i++, arg = nextArg(arg)) {
    if (command != CACHE_STALE) sampleInvalidation(database, argSpan(arg));
    allowance = invalidateNamed(argSpan(arg), allowance);
    if (hasLevel(LEVEL_11)) allowance = invalidateNamed(watchName(argSpan(arg)), allowance);
  }
  if (state().shard == 0) countChange();
  ok();
}

/** Takes and returns the allowance of `noteOutdated`. */
function invalidateNamed(name: Span, allowance: i32): i32 {
  const tag = findTag(database, name);
  if (tag == null) return allowance;
  allowance = noteOutdated(tag, command == CACHE_STALE, allowance);
  invalidateTag(tag, command == CACHE_STALE);
  return allowance;
}

/** Returns false after an error reply. */
function checkBins(): bool {
  if (state().unitPages == 0) {
    // The target of a sealed bin may accept its copy at any time. The acceptor tries again.
    return hasBinWith(BIN_STATES, logicalDatabase, BIN_SEALED) ? fail(INVALIDATE_WHILE_SEALED) : true;
  }
  for (let bin = firstBinOf(logicalDatabase); bin < firstBinOf(logicalDatabase + 1); bin++) {
    if (!ownsBin(bin)) return fail(INVALIDATE_ACROSS_GROUPS);
  }
  return true;
}

function fail(text: u32): bool {
  error(text);
  return false;
}
