/**
 * The ACL check for restricted users (layout/rights.ts). The engine may allow a request; only the acceptor, which knows
 * all rules, may refuse it.
 */
import { matchesGlob } from "../base/glob";
import { argData, argLength, isExternal, nextArg } from "../command/context";
import { COMMAND_ACCESS_FIRST, COMMAND_ACCESS_REST, COMMAND_STEP } from "../layout/command";
import { CONN_RIGHTS } from "../layout/connection";
import {
  PATTERN_HEADER, PATTERN_LENGTH, RIGHTS_FREE, RIGHTS_HEADER, SELECTOR_COMMANDS, SELECTOR_HEADER, SELECTOR_PATTERNS,
} from "../layout/rights";

@inline
function hasCommand(bits: usize, id: u32): bool {
  return ((load<u32>(bits + ((id >> 5) << 2)) >> (id & 31)) & 1) != 0;
}

/** `key` is the first of the request's `keys` keys; `keys` may be 0. */
export function mayRun(connection: usize, id: u32, entry: usize, key: usize, keys: u32): bool {
  const rights: usize = load<u32>(connection, CONN_RIGHTS);
  if (rights == 0) return false;
  if (hasCommand(rights + RIGHTS_FREE, id)) return true;
  if (keys == 0) return false;
  let selector = rights + RIGHTS_HEADER;
  for (let left = load<u32>(rights); left != 0; left--) {
    if (hasCommand(selector + SELECTOR_COMMANDS, id) && mayUseKeys(selector, entry, key, keys)) return true;
    selector += load<u32>(selector);
  }
  return false;
}

function mayUseKeys(selector: usize, entry: usize, key: usize, keys: u32): bool {
  const step: u32 = load<u8>(entry, COMMAND_STEP);
  let access: u32 = load<u8>(entry, COMMAND_ACCESS_FIRST);
  while (true) {
    // An external key is stored in chunks and cannot be matched here.
    if (isExternal(key) || !mayUseKey(selector, argData(key), argLength(key), access)) return false;
    if (--keys == 0) return true;
    for (let i: u32 = 0; i < step; i++) key = nextArg(key);
    access = load<u8>(entry, COMMAND_ACCESS_REST);
  }
}

function mayUseKey(selector: usize, key: usize, length: u32, access: u32): bool {
  let pattern = selector + SELECTOR_HEADER;
  for (let left = load<u32>(selector, SELECTOR_PATTERNS); left != 0; left--) {
    const bytes = load<u32>(pattern, PATTERN_LENGTH);
    if ((load<u32>(pattern) & access) == access && matchesGlob(pattern + PATTERN_HEADER, bytes, key, length)) {
      return true;
    }
    pattern += PATTERN_HEADER + ((bytes + 3) & ~3);
  }
  return false;
}
