/** Compares values, for filters and JSON.ARRINDEX. */
import { compareBytes } from "../../../base/bytes";
import { equalSpans, Span, span, spanData, spanLength } from "../../../base/span";
import { STEP_COST } from "../../../layout/json";
import {
  countMembers, findMember, firstMember, nameOf, nextMember, NO_NODE, Node, textOf, valueIn,
} from "../document/members";
import { compareNumbers, isInteger } from "../text/numbers";
import { byteAt, isArray, isBoolean, isContainer, isNull, isNumber, isObject, isString, skipValue } from "../text/scan";
import { decodeString } from "../text/strings";
import { isWithinDepth, mayContinue, parsed, temporary } from "../work";
import { EQUAL, GREATER, LESS } from "./compile";

/** Returns LESS, EQUAL or GREATER; 0 if the values differ and have no order, or if that is not needed. */
export function compareValues(a: Node, b: Node, needsOrder: bool): u32 {
  if (!needsOrder) return areEqual(a, b, false, 0) ? EQUAL : 0;
  const x = textOf(a);
  const y = textOf(b);
  let order: i32;
  if (isNumber(x) && isNumber(y)) order = compareNumbers(x, y);
  else if (isString(x) && isString(y)) order = compareText(decodeString(x, temporary()), decodeString(y, parsed()));
  // By their first letters, `false` is less than `true`.
  else if ((isBoolean(x) && isBoolean(y)) || (isNull(x) && isNull(y))) order = byteAt(x) - byteAt(y);
  else return 0;
  return order < 0 ? LESS : order == 0 ? EQUAL : GREATER;
}

function compareText(a: Span, b: Span): i32 {
  const order = compareBytes(spanData(a), spanData(b), min(spanLength(a), spanLength(b)));
  return order != 0 ? order : spanLength(a) - spanLength(b);
}

/** The order of names does not matter. With `isStrict`, no integer equals a double. */
export function areEqual(a: Node, b: Node, isStrict: bool, depth: u32): bool {
  const x = textOf(a);
  const y = textOf(b);
  if (isNumber(x)) return isNumber(y) && (!isStrict || isInteger(x) == isInteger(y)) && compareNumbers(x, y) == 0;
  if (!isContainer(x)) return byteAt(x) == byteAt(y) && equalSpans(scalarAt(x), scalarAt(y));
  if (!isContainer(y) || isArray(x) != isArray(y) || !isWithinDepth(depth + 1)) return false;
  if (countMembers(a) != countMembers(b)) return false;
  let other = NO_NODE;
  for (let member = firstMember(a); member != NO_NODE && mayContinue(STEP_COST); member = nextMember(a, member)) {
    if (isObject(x)) other = findMember(b, nameOf(member));
    else other = other == NO_NODE ? firstMember(b) : nextMember(b, other);
    if (other == NO_NODE || !areEqual(valueIn(a, member), valueIn(b, other), isStrict, depth + 1)) return false;
  }
  return true;
}

@inline
function scalarAt(value: usize): Span {
  return span(value, <u32>(skipValue(value) - value));
}
