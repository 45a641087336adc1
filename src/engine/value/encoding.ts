/** The encodings that OBJECT ENCODING reports: those that Redis would use. */
import { readSigned } from "../base/decimal";
import { INTSET, LISTPACK, LISTPACK_EX } from "../dict/header";
import {
  ENCODING_EMBSTR, ENCODING_HASHTABLE, ENCODING_INT, ENCODING_INTSET, ENCODING_LISTPACK, ENCODING_LISTPACK_EX,
  ENCODING_QUICKLIST, ENCODING_RAW, ENCODING_SKIPLIST, ENCODING_STREAM,
} from "../generated/texts";
import { flagsOf, RAW, TYPE_LIST, TYPE_MODULE, TYPE_STREAM, typeOf } from "../keyspace/item";
import { stringData, stringLength } from "../keyspace/string-bytes";
import { fitsListpack } from "../type/list/encoding";
import { dictOf, hasTrees, isDict, treesOf } from "./value";

/** Longest string that Redis embeds in its object. */
const EMBSTR_MAX: u32 = 44;

/** Returns the id of a reply text. */
export function encodingOf(item: usize): u32 {
  if (typeOf(item) == TYPE_STREAM) return ENCODING_STREAM;
  if (typeOf(item) == TYPE_MODULE) return ENCODING_RAW;
  if (typeOf(item) == TYPE_LIST) return fitsListpack(treesOf(item)) ? ENCODING_LISTPACK : ENCODING_QUICKLIST;
  if (hasTrees(item)) return treesOf(item).isLarge ? ENCODING_SKIPLIST : ENCODING_LISTPACK;
  if (isDict(item)) {
    const encoding = dictOf(item).encoding;
    if (encoding == INTSET) return ENCODING_INTSET;
    if (encoding == LISTPACK) return ENCODING_LISTPACK;
    return encoding == LISTPACK_EX ? ENCODING_LISTPACK_EX : ENCODING_HASHTABLE;
  }
  if ((flagsOf(item) & RAW) != 0) return ENCODING_RAW;
  const length = stringLength(item);
  if (length > EMBSTR_MAX) return ENCODING_RAW;
  return readSigned(stringData(item), length) ? ENCODING_INT : ENCODING_EMBSTR;
}
