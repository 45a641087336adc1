/** Finds the values that a path selects, in the order in which Redis gives them. */
import { JSON_PATH_TOO_COMPLEX, JSON_TOO_MANY_MATCHES } from "../../../generated/texts";
import { JSON_CALLS_MAX, JSON_MATCHES_MAX, STEP_COST } from "../../../layout/json";
import {
  countMembers, elementAt, findMember, firstMember, nextMember, NO_NODE, Node, rootNode, textOf, valueIn,
} from "../document/members";
import { isArray, isContainer, isObject, isString } from "../text/scan";
import { countOf, fail, hasFailed, matches, mayContinue, push, recordAt, setCount } from "../work";
import { compareValues } from "./compare";
import {
  ALL, ANY, CONSTANT, CURRENT, DESCENT, EQUAL, EXISTS, FILTER, INDEX, MATCHES, NAME, NOT, SLICE, Step, Test,
} from "./compile";
import { matchesPattern } from "./regex";

@unmanaged
export class Match {
  value: Node;
  /** The address of its member, in the same record. */
  member: usize;
  /** The containers around it. */
  depth: u32;
}

let calls: u32 = 0;

@inline
export function matchCount(): u32 {
  return countOf<Match>(matches());
}

@inline
export function matchAt(index: u32): Match {
  return recordAt<Match>(matches(), index);
}

/** Appends to `matches()`. */
export function selectAll(path: Step | null): void {
  calls = 0;
  if (hasFailed()) return;
  const root = rootNode();
  follow(path, root, textOf(root), 0);
}

@inline
function enter(): bool {
  if (++calls > JSON_CALLS_MAX) fail(JSON_PATH_TOO_COMPLEX);
  return mayContinue(STEP_COST);
}

function follow(step: Step | null, value: Node, member: usize, depth: u32): void {
  if (!enter()) return;
  if (step == null) {
    const match = push<Match>(matches());
    match.value = value;
    match.member = member;
    match.depth = depth;
    if (matchCount() > JSON_MATCHES_MAX) fail(JSON_TOO_MANY_MATCHES);
  } else if (isContainer(textOf(value))) {
    if (step.kind == DESCENT) follow(step.next, value, member, depth);
    for (let one: Step | null = step; one != null && mayContinue(STEP_COST); one = one.other) {
      applySelector(one, step.kind == DESCENT ? step : step.next, value, depth + 1);
    }
  }
  calls--;
}

/** Follows `rest` from each member that the selector picks. */
function applySelector(selector: Step, rest: Step | null, container: Node, depth: u32): void {
  let member = NO_NODE;
  let left = u32.MAX_VALUE;
  let stride: u32 = 1;
  if (selector.kind == NAME) {
    if (isObject(textOf(container))) member = findMember(container, selector.name);
    left = 1;
  } else if (selector.kind == INDEX || selector.kind == SLICE) {
    if (!isArray(textOf(container))) return;
    const first = absolute(selector.start, container);
    member = elementAt(container, first);
    left = 1;
    if (selector.kind == SLICE) {
      left = max(absolute(selector.end, container), first) - first;
      stride = selector.stride;
    }
  } else {
    member = firstMember(container);
  }
  for (let i: u32 = 0; i < left && member != NO_NODE && mayContinue(STEP_COST); i++) {
    const value = valueIn(container, member);
    const isPicked = selector.kind == FILTER ? passes(changetype<Test>(selector.test), value) : i % stride == 0;
    if (isPicked) follow(rest, value, textOf(member), depth);
    if (i + 1 != left) member = nextMember(container, member);
  }
}

/** As in Redis, an index before the start of the array means its first element. */
@inline
function absolute(index: i32, array: Node): u32 {
  return index >= 0 ? index : <u32>max<i64>(<i64>countMembers(array) + index, 0);
}

function passes(test: Test, current: Node): bool {
  if (!enter()) return false;
  const first = changetype<Test>(test.first);
  let result: bool;
  if (test.kind == NOT) {
    result = !passes(first, current);
  } else if (test.kind == ALL || test.kind == ANY) {
    const decisive = test.kind == ANY;
    let inner: Test | null = first;
    while (inner != null && passes(inner, current) != decisive) inner = inner.next;
    result = (inner != null) == decisive;
  } else {
    result = holdsForAny(test.kind, first, current);
  }
  calls--;
  return result;
}

/** Whether any value of the left operand, and any of the right one, satisfy the comparison. */
function holdsForAny(kind: u32, left: Test, current: Node): bool {
  const start = matchCount();
  addOperand(left, current);
  const middle = matchCount();
  let holds = kind == EXISTS && middle != start;
  if (kind != EXISTS) addOperand(changetype<Test>(left.next), current);
  for (let i = start; i < middle && !holds && !hasFailed(); i++) {
    for (let j = middle; j < matchCount() && !holds && mayContinue(STEP_COST); j++) {
      const a = matchAt(i).value;
      const b = matchAt(j).value;
      if (kind != MATCHES) holds = (compareValues(a, b, kind != EQUAL) & kind) != 0;
      else holds = isString(textOf(a)) && isString(textOf(b)) && matchesPattern(textOf(a), textOf(b));
    }
  }
  setCount<Match>(matches(), start);
  return holds;
}

function addOperand(operand: Test, current: Node): void {
  if (operand.kind == CONSTANT) follow(null, operand.constant, 0, 0);
  else follow(operand.path, operand.kind == CURRENT ? current : rootNode(), 0, 0);
}
