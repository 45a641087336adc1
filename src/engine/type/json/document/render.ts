/** Appends the text of values to `output()`, with split containers put together again. */
import { Span, spanData, spanLength } from "../../../base/span";
import { RECORD_COST } from "../../../layout/json";
import { NO_PLACE } from "../../../tree/record";
import {
  closerOf, COLON, COMMA, findReference, isContainer, isObject, OPEN_ARRAY, OPEN_OBJECT, REFERENCE_BYTES, skipValue,
} from "../text/scan";
import { append, appendByte, appendSpan, isWithinDepth, mayContinue, output, reserve, spend } from "../work";
import { firstMember, nameOf, nextMember, NO_NODE, Node, nodeIn, textOf, valueIn } from "./members";
import { chunkAt, closerAt, numberAt, openerOf, ownedPlace, placeAt, rankOf, referredOwner } from "./records";

const INDENT_EFFORT: u32 = 8;

/** The options of JSON.GET. */
let indent: Span = 0;
let newline: Span = 0;
let space: Span = 0;

export function setLayout(indentText: Span, newlineText: Span, spaceText: Span): void {
  indent = indentText;
  newline = newlineText;
  space = spaceText;
}

@inline
export function isCompact(): bool {
  return (spanLength(indent) | spanLength(newline) | spanLength(space)) == 0;
}

export function renderCompact(value: Node): void {
  const root = placeAt(0);
  const isRoot = value == nodeIn(0, spanData(chunkAt(root)) + 1);
  if (isRoot) reserve(output(), numberAt(root) + 2);
  renderText(textOf(value), isRoot ? closerAt(root) : skipValue(textOf(value)), 0);
}

function renderText(at: usize, end: usize, depth: u32): void {
  if (!isWithinDepth(depth)) return;
  while (mayContinue(0)) {
    const reference = findReference(at, end);
    append(output(), at, reference);
    if (!mayContinue(<u32>(reference - at)) || reference == end) return;
    renderChunks(referredOwner(reference), depth + 1);
    at = reference + REFERENCE_BYTES;
  }
}

function renderChunks(owner: u32, depth: u32): void {
  const first = rankOf(owner, 0);
  appendByte(output(), openerOf(owner));
  for (let rank = first; mayContinue(RECORD_COST); rank++) {
    const place = ownedPlace(owner, rank);
    if (place == NO_PLACE) break;
    if (rank != first) appendByte(output(), COMMA);
    renderText(spanData(chunkAt(place)) + 1, closerAt(place), depth);
  }
  appendByte(output(), closerOf(openerOf(owner)));
}

/** Uses the layout. `level` counts the indentations, of which up to two are the reply's own. */
export function render(value: Node, level: u32): void {
  if (isCompact() || !isContainer(textOf(value))) {
    renderCompact(value);
    return;
  }
  if (!isWithinDepth(max<u32>(level, 2) - 2)) return;
  const opener = isObject(textOf(value)) ? OPEN_OBJECT : OPEN_ARRAY;
  let count: u32 = 0;
  appendByte(output(), opener);
  for (let member = firstMember(value); member != NO_NODE && mayContinue(32); member = nextMember(value, member)) {
    beginMember(count++, level + 1);
    if (opener == OPEN_OBJECT) {
      appendSpan(output(), nameOf(member));
      endName();
    }
    render(valueIn(value, member), level + 1);
  }
  endContainer(closerOf(opener), count, level);
}

export function beginMember(index: u32, level: u32): void {
  if (index != 0) appendByte(output(), COMMA);
  breakLine(level);
}

export function endName(): void {
  appendByte(output(), COLON);
  appendSpan(output(), space);
}

export function endContainer(closer: u32, members: u32, level: u32): void {
  if (members != 0) breakLine(level);
  appendByte(output(), closer);
}

function breakLine(level: u32): void {
  appendSpan(output(), newline);
  spend(level * INDENT_EFFORT);
  if (spanLength(indent) != 0) for (; level != 0; level--) appendSpan(output(), indent);
}
