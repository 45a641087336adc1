/**
 * What memcached's protocols keep of an item beside its value. Items that were written over RESP have none, and take no
 * memory for it; one is added when somebody asks for a CAS id.
 */
import { frameVersion } from "../command/context";
import { hashOf } from "../index/hash";
import { state } from "../state";
import { blobData, blobLength } from "./blob";
import {
  blobOfItem, flagsOf, HAS_EXPIRY_FIELDS, HAS_EXTENSION, HEADER, inlineLength, SEPARATE, valueField,
} from "./item";

/** Somebody has read the item. */
export const FETCHED: u32 = 1;
/** Its value is to be replaced, and may be served until then. */
export const STALE: u32 = 2;
/** A client has been told to replace it. */
export const TOKEN_SENT: u32 = 4;
/** Its key was given in base64. */
export const BINARY_KEY: u32 = 8;

@inline
export function hasExtension(item: usize): bool {
  return (flagsOf(item) & HAS_EXTENSION) != 0;
}

@inline
export function extensionOf(item: usize): usize {
  return item + HEADER + ((flagsOf(item) & HAS_EXPIRY_FIELDS) >> 2);
}

/** Ids of values that have been given none; other ones don't have this bit. */
const OF_VALUE: u64 = 0x8000000000000000;

/** CAS id of an item. Without one it is 0, which is nobody's; or follows from the value, when there is a log. */
@inline
export function casOf(item: usize): u64 {
  if (hasExtension(item)) return load<u64>(extensionOf(item));
  return state().replicated != 0 ? casOfValue(item) : 0;
}

/** Replicas have the same key for their hashes. */
function casOfValue(item: usize): u64 {
  const isSeparate = (flagsOf(item) & SEPARATE) != 0;
  const data = isSeparate ? blobData(blobOfItem(item)) : valueField(item);
  return hashOf(data, isSeparate ? blobLength(blobOfItem(item)) : inlineLength(item)) | OF_VALUE;
}

@inline
export function clientFlagsOf(item: usize): u32 {
  return hasExtension(item) ? load<u32>(extensionOf(item), 8) : 0;
}

@inline
export function marksOf(item: usize): u32 {
  return hasExtension(item) ? load<u32>(extensionOf(item), 12) : 0;
}

@inline
export function setMarks(item: usize, marks: u32): void {
  store<u32>(extensionOf(item), marks, 12);
}

@inline
export function setCas(item: usize, cas: u64): void {
  store<u64>(extensionOf(item), cas);
}

@inline
export function setExtension(item: usize, cas: u64, clientFlags: u32, marks: u32): void {
  const at = extensionOf(item);
  store<u64>(at, cas);
  store<u32>(at, clientFlags, 8);
  store<u32>(at, marks, 12);
}

@inline
export function newCas(): u64 {
  const version = frameVersion();
  return version != 0 ? version : ++state().lastCas;
}

/** An id that somebody else has given: clients may hold it, so it is not given again. */
export function noteCas(cas: u64): void {
  const s = state();
  if ((cas & OF_VALUE) == 0) s.lastCas = max(s.lastCas, cas);
}

/** Called when an item's value changes where it lies. */
@inline
export function renewCas(item: usize): void {
  if (hasExtension(item)) setCas(item, newCas());
}
