/** The names of module types: in TYPE and SCAN, and in the 64-bit ids of RDB files. */
import { Span, spanData, spanLength } from "../base/span";
import { MODULE_NAME_BYTES, MODULE_NAMES, MODULE_NUMBER_MASK } from "../layout/modules";
import { ensureSpace, moveOut, out } from "../wire/reply";

/** An id has 6 bits for each letter of a name, and then the version of the encoding. */
const ID_LETTERS: string = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
const VERSION_BITS: u64 = 10;
/** "ringshard", the name under which all module values are saved. The version is their tag. */
const OWN_NAME: u64 = 0x2b8a782c85aadd;
/** "bloomfltr". */
const VALKEY_BLOOM_NAME: u64 = 0x1b968a267e5b6b;

@inline
function moduleCount(): u32 {
  return <u32>MODULE_NAMES.length / MODULE_NAME_BYTES;
}

function letterOf(module: u32, i: u32): u32 {
  const start = ((module & MODULE_NUMBER_MASK) - 1) * MODULE_NAME_BYTES;
  return load<u16>(changetype<usize>(MODULE_NAMES) + ((start + i) << 1));
}

/** Replies to TYPE. */
export function replyModuleName(module: u32): void {
  if (!ensureSpace(MODULE_NAME_BYTES + 3)) return;
  store<u8>(out, 0x2b); // +
  for (let i: u32 = 0; i < MODULE_NAME_BYTES; i++) store<u8>(out + i, letterOf(module, i), 1);
  store<u16>(out + MODULE_NAME_BYTES, 0x0a0d, 1);
  moveOut(out + MODULE_NAME_BYTES + 3);
}

/** The number of the module with this name, in any case; 0 if there is none. */
export function moduleNamed(name: Span): u32 {
  for (let module = moduleCount(); module != 0 && spanLength(name) == MODULE_NAME_BYTES; module--) {
    let i: u32 = 0;
    while (i < MODULE_NAME_BYTES && lowerCase(load<u8>(spanData(name) + i)) == lowerCase(letterOf(module, i))) i++;
    if (i == MODULE_NAME_BYTES) return module;
  }
  return 0;
}

@inline
function lowerCase(letter: u32): u32 {
  return letter - 0x41 < 26 ? letter | 0x20 : letter;
}

@inline
export function ownId(module: u32): u64 {
  return (OWN_NAME << VERSION_BITS) | module;
}

@inline
export function isOwnId(id: u64): bool {
  return id >> VERSION_BITS == OWN_NAME;
}

@inline
export function versionOfId(id: u64): u32 {
  return <u32>(id & ((<u64>1 << VERSION_BITS) - 1));
}

export function isValkeyBloomId(id: u64): bool {
  return id >> VERSION_BITS == VALKEY_BLOOM_NAME;
}

/** The number of the module whose type Redis saves with this id; 0 if there is none. */
export function moduleOfRedisId(id: u64): u32 {
  for (let module = moduleCount(); module != 0; module--) {
    let i: u32 = 0;
    while (i < MODULE_NAME_BYTES && letterOfId(id, i) == letterOf(module, i)) i++;
    if (i == MODULE_NAME_BYTES) return module;
  }
  return 0;
}

function letterOfId(id: u64, i: u32): u32 {
  return load<u16>(changetype<usize>(ID_LETTERS) + ((<u32>(id >> <u64>(58 - 6 * i)) & 63) << 1));
}
