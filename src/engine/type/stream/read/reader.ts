/**
 * A reader is the task for one key of XREAD or XREADGROUP, on that key's shard. Its chain chooses and delivers the
 * entries, and leaves a `replyPhase` if the stream belongs in the reply.
 *
 * With a log, a blocking XREADGROUP first runs frozen, as a *probe*: it only finds out whether it would write.
 */
import { pair } from "../../../base/pair";
import { frame, isFrozen, nextArg } from "../../../command/context";
import { array, integer } from "../../../wire/resp";
import { entryIdAt, entryRank, findStreamEntry, NO_RANK } from "../store/entries";
import { editGroup } from "../store/groups";
import { Id, isSameId, maxId } from "../store/id";
import {
  enqueuePending, findPending, ownedRank, pendingDeliveries, pendingOf, pendingOwner, pendingTime, putPending, queuedId,
  queueOf, readOwned,
} from "../store/pending";
import { advanceGroup } from "../store/progress";
import { streamLength } from "../store/stream";
import {
  findConsumer, findGroup, giveEntry, idleSince, oneMoreDelivery, REWRITE_COST, seeConsumer,
} from "../task/members";
import { replyEntryRange, sendEntryWithId } from "../task/output";
import { DOLLAR, isId, parsedId, peekArg, symbolOf } from "../task/parse";
import { appendResult, firstResult, readResult, secondResult } from "../task/results";
import { changeStream } from "../task/run";
import { consumerNumber, goTo, groupOfTask, loopOver, ranksBetween, spendBudget, StreamTask } from "../task/task";
import { countEntry, isReplyFull, LimitedReader, limitRange } from "./limits";
import { NOT_GIVEN } from "./request";

@unmanaged
export class Reader extends LimitedReader {
  /** The first of the new entries that it delivers. */
  firstNew: u32;
  /** The results that it has claimed so far. */
  claimed: u32;
  hasConsumer: bool;
  /** The shard's part frees it (cross-shard/part.ts). */
  isKept: bool;
}

export function beginReading(reader: Reader): void {
  const request = reader.request;
  const id = peekArg(request);
  if (request.groupOffset == 0) return readAfter(reader, id);
  findGroup(reader, frame + request.groupOffset);
  reader.hasConsumer = findConsumer(reader, consumerOf(reader));
  // As in Redis, the highest ID means `>`.
  if (isId(id) && !isSameId(parsedId(), maxId())) readHistory(reader, parsedId());
  else if (request.minIdle == NOT_GIVEN) readNew(reader);
  else if (groupOfTask(reader).isQueued) beginChoosing(reader);
  else change(reader, loopOver(reader, pendingOf(reader.stream, groupOfTask(reader).number)), fillQueue, beginChoosing);
}

function readAfter(reader: Reader, id: usize): void {
  const length = streamLength(reader.stream);
  if (length == 0 || symbolOf(id) == DOLLAR) return;
  const first = isId(id) ? entryRank(reader.stream, parsedId(), true) : length - 1;
  loopOver(reader, ranksBetween(first, length), reader.request.most);
  limitRange(reader, offerRange);
}

function offerRange(reader: Reader): void {
  if (reader.rank != reader.end) offer(reader, replyEntryRange);
}

function consumerOf(reader: Reader): usize {
  return nextArg(frame + reader.request.groupOffset);
}

function change(reader: Reader, elements: u64, first: (reader: Reader) => void, after: (reader: Reader) => void): void {
  if (isFrozen) reader.request.wouldWrite = true;
  else changeStream(reader, elements, first, after);
}

function offer(reader: Reader, reply: (task: StreamTask) => void): void {
  reader.replyPhase = changetype<usize>(reply);
}

function readHistory(reader: Reader, after: Id): void {
  const s = reader.stream;
  // As in Redis, this turns CLAIM off for the following keys too.
  reader.request.minIdle = NOT_GIVEN;
  if (reader.hasConsumer) {
    const group = groupOfTask(reader).number;
    const owner = consumerNumber(reader);
    const range = ranksBetween(ownedRank(s, group, owner, after, true), ownedRank(s, group, owner, maxId(), true));
    loopOver(reader, range, reader.request.most);
  }
  reader.isHistory = true;
  limitRange(reader, deliverHistory);
}

function deliverHistory(reader: Reader): void {
  change(reader, <u64>(reader.end - reader.rank) * 2, deliverAgain, (done: Reader): void => offer(done, replyResults));
}

function deliverAgain(reader: Reader): void {
  if (reader.rank == reader.end) return seeConsumer(reader, consumerOf(reader), reader.hasConsumer);
  const s = reader.stream;
  const group = groupOfTask(reader);
  const id = readOwned(s, group.number, reader.rank++);
  if (findStreamEntry(s, id) != NO_RANK) {
    putPending(s, group, id, pendingOwner, reader.time, oneMoreDelivery(pendingDeliveries));
    spendBudget(REWRITE_COST);
  }
  appendResult(reader, id);
  goTo(reader, deliverAgain);
}

function fillQueue(reader: Reader): void {
  if (reader.rank == reader.end) {
    editGroup(reader.stream, reader.group).isQueued = true;
  } else {
    enqueuePending(reader.stream, groupOfTask(reader).number, reader.rank++);
    goTo(reader, fillQueue);
  }
}

/** Lists the entries to claim before claiming any, since that moves them in the queue. */
function beginChoosing(reader: Reader): void {
  reader.hasDeliveryInfo = true;
  loopOver(reader, queueOf(reader.stream, groupOfTask(reader).number));
  chooseNext(reader);
}

function chooseNext(reader: Reader): void {
  const request = reader.request;
  const s = reader.stream;
  const most: u32 = isFrozen ? 1 : request.most;
  if (reader.rank == reader.end || reader.resultCount == most || isReplyFull(request)) return readNew(reader);
  const id = queuedId(s, reader.rank++);
  findPending(s, groupOfTask(reader).number, id);
  const idle = idleSince(reader, pendingTime);
  const remaining = request.minIdle - idle;
  if (remaining > 0) {
    if (request.untilIdle == 0 || remaining < request.untilIdle) request.untilIdle = remaining;
    return readNew(reader);
  }
  if (findStreamEntry(s, id) == NO_RANK) return goTo(reader, chooseNext);
  appendResult(reader, id, idle, pendingDeliveries);
  countEntry(reader, id, chooseNext);
}

function readNew(reader: Reader): void {
  const s = reader.stream;
  reader.firstNew = entryRank(s, groupOfTask(reader).lastId, true);
  loopOver(reader, ranksBetween(reader.firstNew, streamLength(s)), reader.request.most - reader.resultCount);
  limitRange(reader, deliverChosen);
}

function deliverChosen(reader: Reader): void {
  const chosen = reader.resultCount;
  const fresh = reader.end - reader.rank;
  // As in Redis, a delivery counts as one change.
  reader.total = <u32>((chosen | fresh) != 0);
  if (isFrozen && reader.total == 0 && reader.hasConsumer) return;
  change(reader, <u64>chosen * 2 + fresh, beginDelivering, offerDelivered);
}

function beginDelivering(reader: Reader): void {
  seeConsumer(reader, consumerOf(reader), reader.hasConsumer);
  goTo(reader, claimNext);
}

function claimNext(reader: Reader): void {
  if (reader.claimed == reader.resultCount) return deliverNext(reader);
  const id = readResult(reader, reader.claimed++);
  giveEntry(reader, id, reader.time, oneMoreDelivery(secondResult));
  spendBudget(REWRITE_COST);
  goTo(reader, claimNext);
}

function deliverNext(reader: Reader): void {
  if (reader.rank == reader.end) return;
  const s = reader.stream;
  const id = entryIdAt(s, reader.rank);
  advanceGroup(s, editGroup(s, reader.group), reader.rank++, id);
  if (!reader.request.isNoAck) giveEntry(reader, id, reader.time, 1);
  if (reader.hasDeliveryInfo) appendResult(reader, id);
  goTo(reader, deliverNext);
}

function offerDelivered(reader: Reader): void {
  reader.rank = reader.firstNew;
  if (reader.total != 0) offer(reader, reader.hasDeliveryInfo ? replyResults : replyEntryRange);
}

function replyResults(task: StreamTask): void {
  array(loopOver(task, pair(0, task.resultCount)));
  replyNextResult(task);
}

function replyNextResult(task: StreamTask): void {
  if (task.rank == task.end) return;
  sendEntryWithId(task, readResult(task, task.rank++));
  goTo(task, task.hasDeliveryInfo ? replyDeliveryInfo : replyNextResult);
}

function replyDeliveryInfo(task: StreamTask): void {
  readResult(task, task.rank - 1);
  integer(firstResult);
  integer(secondResult);
  replyNextResult(task);
}
