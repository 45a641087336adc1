/** Looks up any key of a multi-key command, on whichever shard it is (cross-shard/remote.ts). */
import { argData, argLength, frame, root } from "../command/context";
import { hashOf } from "../index/hash";
import { clientFlagsOf, hasTagSet, storedCasOf } from "../keyspace/extension";
import { COMPRESSED, flagsOf, storedData, storedLength, TYPE_MASK } from "../keyspace/item";
import { find, findToRead } from "../keyspace/keys";
import { expiryOrNone } from "../keyspace/link";
import { copyFrom, onShard, ownerOf, thisShard } from "../cross-shard/remote";
import { stringDataAt, stringLength } from "../keyspace/string-bytes";
import { outStructure } from "../state";
import { outsideBytes } from "./value";

/** Its addresses are in the memory of `shard`, and valid until that shard changes or makes space. */
@unmanaged
export class Located {
  expiry: i64;
  /** memcached's flags, and the CAS id if they are not 0. */
  cas: u64;
  clientFlags: u32;
  shard: u32;
  /** All further fields are 0 if the key is missing. */
  item: usize;
  flags: u32;
  /** Another type's inline value, or a string as it is stored (see `locatedString`). */
  data: usize;
  storedLength: u32;
  /** The same, but of a compressed string in plain form. */
  length: u32;
  /** The value has a blob or nodes. */
  hasOutside: bool;
  hasTagSet: bool;
}

/** With `isRead`, counts a hit or miss and the access. The result is valid until the next call. */
export function locate(key: usize, isRead: bool): Located {
  const shard = ownerOf(key);
  const located = outStructure<Located>();
  const at = changetype<usize>(located);
  onShard(shard, describeKey, key - frame, <usize>isRead);
  if (shard != thisShard()) copyFrom(at, shard, at, <u32>offsetof<Located>());
  return located;
}

function describeKey(offset: usize, isRead: usize, _: usize): i64 {
  const name = argData(frame + offset);
  const length = argLength(frame + offset);
  const nameHash = hashOf(name, length);
  const item = isRead ? findToRead(root, name, length, nameHash) : find(root, name, length, nameHash);
  const located = outStructure<Located>();
  memory.fill(changetype<usize>(located), 0, offsetof<Located>());
  located.shard = thisShard();
  if (item == 0) return 0;
  located.item = item;
  located.flags = flagsOf(item);
  located.expiry = expiryOrNone(item);
  located.data = storedData(item);
  located.storedLength = storedLength(item);
  located.length = stringLength(item);
  located.hasOutside = outsideBytes(item) != 0;
  located.hasTagSet = hasTagSet(item);
  located.clientFlags = clientFlagsOf(item);
  if (located.clientFlags != 0) located.cas = storedCasOf(item);
  return 0;
}

/** The address of some of a string's plain bytes in the memory of its shard, valid like `stringData`. */
export function locatedBytes(located: Located, offset: u32, length: u32): usize {
  if ((located.flags & COMPRESSED) == 0) return located.data + offset;
  return <usize>onShard(located.shard, findBytes, located.item, offset, length);
}

function findBytes(item: usize, offset: usize, length: usize): i64 {
  return <i64>(stringDataAt(item, <u32>offset, <u32>length) + offset);
}

/** Whether the key exists with another type. */
export function isOtherType(located: Located, type: u32): bool {
  return located.item != 0 && (located.flags & TYPE_MASK) != type;
}
