/** Parses integer arguments. On failure, `readInteger` replies with Redis's error. */
import { parsedInteger, readSigned } from "../base/decimal";
import { NOT_AN_INTEGER } from "../generated/texts";
import { argData, argLength } from "./context";
import { error } from "./errors";

/** A global, because the number needs all 64 bits and the parser also returns whether it is valid. */
let integerValue: i64 = 0;

/** The result of the last successful `readInteger` or `isInteger`. */
@inline
export function lastInteger(): i64 {
  return integerValue;
}

export function readInteger(arg: usize): bool {
  if (!isInteger(arg)) {
    error(NOT_AN_INTEGER);
    return false;
  }
  return true;
}

/** `readInteger` without a reply. */
export function isInteger(arg: usize): bool {
  if (!readSigned(argData(arg), argLength(arg))) return false;
  integerValue = parsedInteger();
  return true;
}
