/**
 * The ACL check for restricted users (layout/rights.ts). The engine may allow a request; only the acceptor, which knows
 * all rules, may refuse it.
 */
import { matchesGlob } from "../base/glob";
import { argData, argLength, isExternal } from "../command/context";
import { CONN_RIGHTS } from "../layout/connection";
import {
  PATTERN_HEADER, PATTERN_LENGTH, RIGHTS_FREE, RIGHTS_HEADER, SELECTOR_COMMANDS, SELECTOR_HEADER, SELECTOR_PATTERNS,
} from "../layout/rights";
import { commandEntry } from "./commands";
import { isSort } from "./key-patterns";
import { accessToKey, keyArgument, KeyCursor, nextKey } from "./keys";

@inline
function hasCommand(bits: usize, id: u32): bool {
  return ((load<u32>(bits + ((id >> 5) << 2)) >> (id & 31)) & 1) != 0;
}

@inline
export function mayRunOnAnyKeys(connection: usize, id: u32): bool {
  const rights: usize = load<u32>(connection, CONN_RIGHTS);
  return rights != 0 && hasCommand(rights + RIGHTS_FREE, id);
}

/** Whether one selector allows both the command and all of the frame's `keys`, of which there may be none. */
export function mayRun(connection: usize, id: u32, frame: usize, keys: KeyCursor): bool {
  if (mayRunOnAnyKeys(connection, id)) return true;
  const rights: usize = load<u32>(connection, CONN_RIGHTS);
  // The acceptor checks SORT's patterns.
  if (rights == 0 || isSort(id)) return false;
  let selector = rights + RIGHTS_HEADER;
  for (let left = load<u32>(rights); left != 0; left--) {
    if (hasCommand(selector + SELECTOR_COMMANDS, id) && mayUseKeys(selector, id, frame, keys)) return true;
    selector += load<u32>(selector);
  }
  return false;
}

function mayUseKeys(selector: usize, id: u32, frame: usize, keys: KeyCursor): bool {
  for (let key = keys; key != 0; key = nextKey(frame, key)) {
    const name = keyArgument(key);
    // An external key is stored in chunks and cannot be matched here.
    if (isExternal(name)) return false;
    if (!mayUseKey(selector, argData(name), argLength(name), accessToKey(commandEntry(id), key))) return false;
  }
  return true;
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
