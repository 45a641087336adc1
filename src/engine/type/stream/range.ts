/** XLEN, XRANGE and XREVRANGE. */
import { pair } from "../../base/pair";
import { COUNT, wordOf } from "../../base/words";
import { command } from "../../command/context";
import { syntaxError } from "../../command/errors";
import { XREVRANGE } from "../../generated/commands";
import { readTrees } from "../../value/tree-jobs";
import { integer, nilArray } from "../../wire/resp";
import { entryRank } from "./store/entries";
import { streamFormat, streamLength } from "./store/stream";
import { replyEntryRange } from "./task/output";
import { lastCount, parsedId, readIdBound, takeArg, takeInteger } from "./task/parse";
import { openStream } from "./task/run";
import { beginReply, loopOver, ranksBetween, StreamTask } from "./task/task";

export function xlen(): void {
  const s = readTrees(streamFormat());
  if (s != null) integer(streamLength(s));
}

export function xrange(task: StreamTask): void {
  const isReversed = command == XREVRANGE;
  const from = takeArg(task);
  const to = takeArg(task);
  if (!readIdBound(isReversed ? to : from, false)) return;
  const oldest = parsedId();
  if (!readIdBound(isReversed ? from : to, true)) return;
  const newest = parsedId();
  let most = u32.MAX_VALUE;
  while (task.argsLeft != 0) {
    if (task.argsLeft == 1 || wordOf(takeArg(task)) != COUNT) return syntaxError();
    if (!takeInteger(task)) return;
    most = lastCount();
  }
  if (!openStream(task)) return;
  if (task.existed && most == 0) return nilArray();
  const end = entryRank(task.stream, newest, true);
  const entries = loopOver(task, ranksBetween(entryRank(task.stream, oldest, false), end), most);
  if (isReversed) loopOver(task, pair(end - entries, entries));
  task.isReversed = isReversed;
  beginReply(task, replyEntryRange);
}
