/** Parses the options of INCREX. */
import * as LongDouble from "../../base/long-double";
import { PERSIST, wordOf } from "../../base/words";
import { isInteger } from "../../command/arguments";
import { argc, argData, argLength, firstArg, nextArg } from "../../command/context";
import { error, syntaxError } from "../../command/errors";
import { expiryUnit, INVALID_TIME, readExpiry } from "../../command/expiry-option";
import {
  INCREX_BYFLOAT, INCREX_BYFLOAT_INFINITE, INCREX_BYINT, INCREX_ENX, INVALID_EXPIRE_INCREX,
} from "../../generated/texts";
import { outStructure } from "../../state";
import { KEEP_EXPIRY, NO_EXPIRY } from "./value";

const BYFLOAT: u64 = 0x74616f6c667962;
const BYINT: u64 = 0x746e697962;
const ENX: u64 = 0x786e65;
const LBOUND: u64 = 0x646e756f626c;
const SATURATE: u64 = 0x6574617275746173;
const UBOUND: u64 = 0x646e756f6275;

@unmanaged
export class IncrexOptions {
  /** Operands, as arguments; 0 if not given. Only the increment has been validated. */
  increment: usize;
  lower: usize;
  upper: usize;
  time: usize;
  unit: u32;
  isFloat: bool;
  saturates: bool;
  persists: bool;
  /** ENX. */
  keepsOldExpiry: bool;
  /** Set by `resolveExpiry`: a time, NO_EXPIRY or KEEP_EXPIRY. */
  expiry: i64;
}

/** Fills the out-structure. Returns null after an error reply. */
export function readIncrexOptions(): IncrexOptions | null {
  const options = outStructure<IncrexOptions>();
  memory.fill(changetype<usize>(options), 0, offsetof<IncrexOptions>());
  for (let left = argc - 1, arg = nextArg(firstArg); left != 0; left--, arg = nextArg(arg)) {
    const word = wordOf(arg);
    if (takeFlag(options, word)) continue;
    arg = nextArg(arg);
    if (--left == 0 || !takeOperand(options, word, arg)) {
      syntaxError();
      return null;
    }
    if (arg == options.increment && !checkIncrement(arg, options.isFloat)) return null;
  }
  return options;
}

function takeFlag(options: IncrexOptions, word: u64): bool {
  const hasExpiryFlag = options.persists || options.keepsOldExpiry;
  if (word == SATURATE && !options.saturates) options.saturates = true;
  else if (word == ENX && !hasExpiryFlag) options.keepsOldExpiry = true;
  else if (word == PERSIST && !hasExpiryFlag && options.time == 0) options.persists = true;
  else return false;
  return true;
}

function takeOperand(options: IncrexOptions, word: u64, operand: usize): bool {
  if ((word == BYINT || word == BYFLOAT) && options.increment == 0) {
    options.increment = operand;
    options.isFloat = word == BYFLOAT;
  } else if (word == LBOUND && options.lower == 0) {
    options.lower = operand;
  } else if (word == UBOUND && options.upper == 0) {
    options.upper = operand;
  } else if (expiryUnit(word) >= 0 && options.time == 0 && !options.persists) {
    options.time = operand;
    options.unit = expiryUnit(word);
  } else {
    return false;
  }
  return true;
}

/** Leaves the increment in `lastInteger`, or as the current long double. */
function checkIncrement(arg: usize, isFloat: bool): bool {
  if (!isFloat) return isInteger(arg) || refuseIncrex(INCREX_BYINT);
  if (!LongDouble.read(argData(arg), argLength(arg))) return refuseIncrex(INCREX_BYFLOAT);
  return !LongDouble.isInfinite() || refuseIncrex(INCREX_BYFLOAT_INFINITE);
}

/** A step of its own, because errors in the bounds come first. Returns false after an error reply. */
export function resolveExpiry(options: IncrexOptions): bool {
  if (options.time == 0) {
    options.expiry = options.persists ? NO_EXPIRY : KEEP_EXPIRY;
    return !options.keepsOldExpiry || refuseIncrex(INCREX_ENX);
  }
  options.expiry = readExpiry(options.time, options.unit, INVALID_EXPIRE_INCREX);
  return options.expiry != INVALID_TIME;
}

/** Replies with an error and returns false. */
export function refuseIncrex(id: u32): bool {
  error(id);
  return false;
}
