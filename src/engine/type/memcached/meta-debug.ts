/** me: reports an item's metadata. */
import { encodeBase64 } from "../../base/base64";
import { copyBytes } from "../../base/bytes";
import { writeSigned, writeUnsigned } from "../../base/decimal";
import { clock } from "../../command/context";
import { findKey, keyBytes, keyData } from "../../command/key";
import { MC_META_MISS, MC_WRONG_TYPE } from "../../generated/texts";
import { casOf } from "../../keyspace/cas";
import { BINARY_KEY, FETCHED, marksOf } from "../../keyspace/extension";
import { blobOfItem, flagsOf, SEPARATE } from "../../keyspace/item";
import { idleSecondsAt } from "../../keyspace/last-use";
import { expiryOrNone } from "../../keyspace/link";
import { MC_BASE64 } from "../../layout/memcached";
import { STAT_MC_META } from "../../layout/stats";
import { sizeOf } from "../../memory/heap";
import { classOf, SLAB_BLOCK_MAX } from "../../memory/slab";
import { count } from "../../stats";
import { line } from "../../wire/memcached/reply";
import { ensureSpace, moveOut, out } from "../../wire/reply";
import { isString, NO_EXPIRY } from "../string/value";
import { secondsLeft } from "./exptime";
import { has } from "./options";

/** A word of up to 8 letters. */
export function word(letters: u64, length: u32): void {
  store<u64>(out, letters);
  moveOut(out + length);
}

export function metaDebug(): void {
  count(STAT_MC_META);
  const item = findKey();
  if (item == 0 || !isString(item)) {
    line(item == 0 ? MC_META_MISS : MC_WRONG_TYPE);
    return;
  }
  if (!ensureSpace(2 * keyBytes() + 256)) return;
  word(0x20454d, 3); // ME
  if (has(MC_BASE64) || (marksOf(item) & BINARY_KEY) != 0) {
    moveOut(encodeBase64(out, keyData(), keyBytes()));
  } else {
    copyBytes(out, keyData(), keyBytes());
    moveOut(out + keyBytes());
  }
  const expiry = expiryOrNone(item);
  word(0x3d70786520, 5); // exp=
  // memcached reports the remaining seconds as a negative number, and no expiry as -1.
  moveOut(writeSigned(out, expiry == NO_EXPIRY ? -1 : -secondsLeft(expiry)));
  word(0x3d616c20, 4); // la=
  moveOut(writeUnsigned(out, idleSecondsAt(item, clock)));
  describeItem(item);
  word(0x0a0d, 2);
}

/** Writes the fields common to `me` and metadump. */
export function describeItem(item: usize): void {
  word(0x3d73616320, 5); // cas=
  moveOut(writeUnsigned(out, casOf(item)));
  word(0x3d686374656620, 7); // fetch=
  if ((marksOf(item) & FETCHED) != 0) word(0x736579, 3);
  else word(0x6f6e, 2);
  let size = sizeOf(item);
  word(0x3d736c6320, 5); // cls=
  moveOut(writeUnsigned(out, size <= SLAB_BLOCK_MAX ? classOf(size) : 0));
  if ((flagsOf(item) & SEPARATE) != 0) size += sizeOf(blobOfItem(item));
  word(0x3d657a697320, 6); // size=
  moveOut(writeUnsigned(out, size));
}
