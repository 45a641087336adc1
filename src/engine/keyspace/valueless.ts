/**
 * Keys that exist only for a lease (type/cache/lease.ts). `find` hides them from all commands but those listed here, so
 * no handler has to know of them.
 */
import { command } from "../command/context";
import * as C from "../generated/commands";
import { MC_MAKE, MODE_CAS } from "../layout/memcached";
import { hasLevel, LEVEL_9 } from "../level";
import { tagsOf } from "../tags/tag-set";
import { expectedCas, has, mode } from "../type/memcached/options";
import { casOf } from "./cas";
import { hasExtension, hasTagSet, marksOf, STALE, TOKEN_SENT } from "./extension";
import { storedLength } from "./item";

export function isValueless(item: usize): bool {
  if (!hasExtension(item)) return false;
  const isMarked = hasTagSet(item) ? tagsOf(item).isValueless : (marksOf(item) & (STALE | TOKEN_SENT)) == TOKEN_SENT;
  return isMarked && storedLength(item) == 0;
}

/** Below level 9, such a key is an empty string to most commands. */
@inline
export function countsAsMissing(item: usize): bool {
  return hasExtension(item) && isValueless(item) && hasLevel(LEVEL_9);
}

/** Whether the running command finds an item that `countsAsMissing`. */
export function seesLease(item: usize): bool {
  // To memcached's clients, the item that `mg` has created with N is an empty value, as in memcached.
  if (command >= C.MC_GET && command <= C.MC_BINARY_DELTA && !hasTagSet(item)) return true;
  switch (command) {
    case C.CACHE_GET: case C.CACHE_SET: case C.CACHE_LEASE: case C.CACHE_RELEASE: case C.CACHE_TAGS: case C.CACHE_ENTRY:
    // These describe a key that SCAN has listed.
    case C.EXISTS: case C.TYPE: case C.EXPIRETIME: case C.PEXPIRETIME: case C.DEBUG_DIGEST:
    // A deletion must end the lease.
    case C.DEL: case C.UNLINK: case C.MC_DELETE: case C.MC_META_DELETE: case C.MC_BINARY_DELETE:
    case C.EVICT: case C.IMPORT:
      return true;
    case C.MC_META_CHANGE:
      return has(MC_MAKE);
    case C.MC_STORE: case C.MC_META_STORE: case C.MC_BINARY_STORE:
      return mode() == MODE_CAS && expectedCas() == casOf(item);
    default:
      return false;
  }
}
