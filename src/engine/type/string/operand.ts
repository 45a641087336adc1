/** String operands of BITOP and LCS: keys of this shard, or values that the acceptor fetched from other shards. */
import { Pair, pair } from "../../base/pair";
import { argData, argLength, root } from "../../command/context";
import { hashOf } from "../../index/hash";
import { findToRead } from "../../keyspace/keys";
import { isString, stringData, stringLength } from "./value";

export const NOT_A_STRING: Pair = u64.MAX_VALUE;

/** Returns (address, length) of the operand, or NOT_A_STRING. A missing key is an empty string. */
export function readOperand(arg: usize, isValue: bool): Pair {
  if (isValue) return pair(<u32>argData(arg), argLength(arg));
  const item = findToRead(root, argData(arg), argLength(arg), hashOf(argData(arg), argLength(arg)));
  if (item == 0) return pair(0, 0);
  return isString(item) ? pair(<u32>stringData(item), stringLength(item)) : NOT_A_STRING;
}
