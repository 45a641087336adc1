/**
 * Refuses commands with a key in a bin that the group does not own. A command is refused as a whole, so that the
 * outcome does not depend on how a node has divided it among its shards.
 */
import { isJournaling } from "../unit/records";
import { argData, argLength, command, frame, logicalDatabase, protocol } from "../command/context";
import { error } from "../command/errors";
import { DEBUG_DIGEST, EVICT, IMPORT, MC_META_DEBUG, MC_META_GET } from "../generated/commands";
import { MC_NOT_OWNED, NOT_OWNED, NOT_OWNED_IN_SCRIPT } from "../generated/texts";
import { isEachKey } from "../job/filter";
import { KEYS_AT_ONCE } from "../job/many-keys";
import { FRAME_BINS, FRAME_BINS_SIZE, FRAME_JOIN, FRAME_SIZE, PROTOCOL_MEMCACHED } from "../layout/batch";
import { BIN_OWNED } from "../layout/bins";
import { MC_QUIET } from "../layout/memcached";
import { EMPTY_DATABASE } from "../layout/wait";
import { BIN_STATES } from "../state";
import { countError } from "../stats";
import { binaryNotOwned } from "../type/memcached/binary";
import { has } from "../type/memcached/options";
import { firstKey, keyArgument, keysLeft, nextKey } from "../wire/keys";
import { text } from "../wire/resp";
import { binOf, countRequest, ownsBin } from "./table";

/** Whether the current command may run in a partitioned cluster. Returns false after an error reply. */
export function admitKeys(): bool {
  let key = firstKey(frame);
  if (key == 0 || command == IMPORT || command == EVICT || command == DEBUG_DIGEST) return true;
  // A probe of a blocking command only checks its arguments, in a database that has no bin.
  if (logicalDatabase == EMPTY_DATABASE) return true;
  // Its job checks the keys in steps (command/each-key.ts).
  if (keysLeft(key) > KEYS_AT_ONCE && isEachKey(frame)) return true;
  let isAdmitted = logicalDatabase != 0 || ownsOtherParts();
  for (; key != 0 && isAdmitted; key = nextKey(frame, key)) isAdmitted = admitKey(keyArgument(key));
  if (!isAdmitted) notOwned();
  return isAdmitted;
}

/** Whether the argument `key` is in an owned bin. Counts it as a request for that bin. */
export function admitKey(key: usize): bool {
  const bin = binOf(logicalDatabase, argData(key), argLength(key));
  if (!ownsBin(bin)) return false;
  countRequest(bin);
  return true;
}

/** If the frame is a part of a split write: whether the bins of all the write's keys are owned. */
function ownsOtherParts(): bool {
  if ((load<u32>(frame, FRAME_JOIN) & FRAME_BINS) == 0) return true;
  const bins = frame + load<u32>(frame, FRAME_SIZE) - FRAME_BINS_SIZE;
  for (let i: u32 = 0; i < FRAME_BINS_SIZE; i += 2) {
    const others = i8x16.bitmask(i8x16.ne(v128.load(BIN_STATES + (i << 3)), i8x16.splat(<i8>BIN_OWNED)));
    if ((others & <i32>load<u16>(bins + i)) != 0) return false;
  }
  return true;
}

export function notOwned(): void {
  if (protocol < PROTOCOL_MEMCACHED) {
    // Clients repeat a request after TRYAGAIN, but a script may have written something already.
    error(isJournaling() ? NOT_OWNED_IN_SCRIPT : NOT_OWNED);
    return;
  }
  countError(command, MC_NOT_OWNED);
  // `noreply` suppresses errors, but the quiet mode of meta commands does not.
  const isMeta = command >= MC_META_GET && command <= MC_META_DEBUG;
  if (protocol != PROTOCOL_MEMCACHED) binaryNotOwned();
  else if (isMeta || !has(MC_QUIET)) text(MC_NOT_OWNED);
}
