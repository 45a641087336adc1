/** What a task keeps for its reply, which it can write only after the commit: rows of an ID and two numbers. */
import { EMPTY_SPAN } from "../../../base/span";
import { insertRecord } from "../../../tree/change";
import { Tree } from "../../../tree/header";
import { builtKey, decodeNumber, decodeRecordAt, keyNumber, newKey } from "../store/codec";
import { Id, makeId, msOf, seqOf } from "../store/id";
import { StreamTask } from "./task";

/** The numbers of the result that was read last. */
export let firstResult: i64 = 0;
export let secondResult: i64 = 0;

@inline
export function resultsOf(task: StreamTask): Tree {
  return changetype<Tree>(changetype<usize>(task) + offsetof<StreamTask>("resultRoot"));
}

export function insertResult(task: StreamTask, rank: u32, id: Id, first: i64 = 0, second: i64 = 0): void {
  newKey();
  keyNumber(msOf(id));
  keyNumber(seqOf(id));
  keyNumber(first);
  keyNumber(second);
  insertRecord(resultsOf(task), rank, builtKey(), EMPTY_SPAN);
}

export function appendResult(task: StreamTask, id: Id, first: i64 = 0, second: i64 = 0): void {
  insertResult(task, task.resultCount, id, first, second);
}

export function readResult(task: StreamTask, rank: u32): Id {
  decodeRecordAt(resultsOf(task), rank, 0);
  const ms = decodeNumber();
  const id = makeId(ms, decodeNumber());
  firstResult = <i64>decodeNumber();
  secondResult = <i64>decodeNumber();
  return id;
}
