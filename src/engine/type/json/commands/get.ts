/** JSON.GET. */
import { EMPTY_SPAN, equalSpans, Span, spanLength } from "../../../base/span";
import { wordOf } from "../../../base/words";
import { argc, argSpan, firstArg, nextArg } from "../../../command/context";
import { JSON_NO_PATH, JSON_PATH_TOO_COMPLEX, SYNTAX } from "../../../generated/texts";
import { ARGUMENT_COST } from "../../../layout/json";
import { nil } from "../../../wire/resp";
import { beginMember, endContainer, endName, render, setLayout } from "../document/render";
import { isLegacy } from "../path/compile";
import { matchAt, matchCount } from "../path/select";
import { CLOSE_ARRAY, CLOSE_OBJECT, OPEN_ARRAY, OPEN_OBJECT } from "../text/scan";
import { appendQuoted } from "../text/strings";
import { appendByte, countOf, edits, fail, matches, mayContinue, output, pace, push, recordAt, spend } from "../work";
import { replyOutput } from "./replies";
import { defaultPath, openToRead, selectPath } from "./run";

const INDENT: u64 = 0x746e65646e69;
const NEWLINE: u64 = 0x656e696c77656e;
const SPACE: u64 = 0x6563617073;
/** Accepted without effect, as in Redis. */
const NOESCAPE: u64 = 0x6570616373656f6e;
/** An option that Redis does not document. It must not be taken for a path. */
const FORMAT: u64 = 0x74616d726f66;
const PATHS_MAX: u32 = 1024;

/** A read plans no edits, so their buffer lists the paths. */
@unmanaged
class Path {
  text: Span;
}

export function get(): void {
  const areLegacy = readArguments();
  if (!openToRead()) {
    nil();
    return;
  }
  const paths = countOf<Path>(edits());
  if (paths > 1) renderPaths(paths, areLegacy);
  else if (selectPath(paths == 0 ? defaultPath() : pathAt(0))) renderMatches(areLegacy, 0);
  replyOutput();
}

@inline
function pathAt(index: u32): Span {
  return recordAt<Path>(edits(), index).text;
}

/** Returns whether all paths are legacy ones. */
function readArguments(): bool {
  let indent = EMPTY_SPAN;
  let newline = EMPTY_SPAN;
  let space = EMPTY_SPAN;
  let areLegacy = true;
  for (let left = argc - 1, arg = nextArg(firstArg); left != 0 && pace(ARGUMENT_COST); left--, arg = nextArg(arg)) {
    const word = wordOf(arg);
    if (word == INDENT || word == NEWLINE || word == SPACE) {
      if (--left == 0) {
        fail(SYNTAX);
        break;
      }
      arg = nextArg(arg);
      if (word == INDENT) indent = argSpan(arg);
      else if (word == NEWLINE) newline = argSpan(arg);
      else space = argSpan(arg);
    } else if (word == FORMAT) {
      fail(SYNTAX);
    } else if (word != NOESCAPE) {
      push<Path>(edits()).text = argSpan(arg);
      areLegacy = areLegacy && isLegacy(argSpan(arg));
      if (countOf<Path>(edits()) > PATHS_MAX) fail(JSON_PATH_TOO_COMPLEX);
    }
  }
  setLayout(indent, newline, space);
  return areLegacy;
}

/** An object with a member for each path. */
function renderPaths(paths: u32, areLegacy: bool): void {
  appendByte(output(), OPEN_OBJECT);
  for (let i: u32 = 0; i < paths; i++) {
    let earlier: u32 = 0;
    while (!equalSpans(pathAt(earlier), pathAt(i))) earlier++;
    spend(earlier);
    if (!mayContinue(earlier * spanLength(pathAt(i)) / 8)) return;
    if (earlier != i) continue;
    matches().length = 0;
    if (!selectPath(pathAt(i))) return;
    beginMember(i, 1);
    appendQuoted(output(), pathAt(i));
    endName();
    renderMatches(areLegacy, 1);
  }
  endContainer(CLOSE_OBJECT, paths, 0);
}

/** An array of all matches; for a legacy path only the first, which must exist. */
export function renderMatches(onlyFirst: bool, level: u32): void {
  if (onlyFirst) {
    if (matchCount() == 0) fail(JSON_NO_PATH);
    else render(matchAt(0).value, level);
    return;
  }
  appendByte(output(), OPEN_ARRAY);
  for (let i: u32 = 0; i < matchCount() && mayContinue(32); i++) {
    beginMember(i, level + 1);
    render(matchAt(i).value, level + 1);
  }
  endContainer(CLOSE_ARRAY, matchCount(), level);
}
