/** The reference policies: what removing an entry means for the groups that still need it. */
import { groupAt, groupCount } from "./store/groups";
import { Id, isOlder } from "./store/id";
import { findPending, removePending } from "./store/pending";
import { IdListTask } from "./task/id-list";
import { goTo } from "./task/task";
import { ACKED, DELREF, KEEPREF } from "./words";

/** No policy was named. It acts as KEEPREF. */
const UNNAMED: u8 = 0;
const KEEPS_REFERENCES: u8 = 1;
const DELETES_REFERENCES: u8 = 2;
export const ONLY_ACKED: u8 = 3;

// Verdicts.
export const REMOVABLE: u8 = 0;
const STILL_PENDING: u8 = 1;
export const UNDELIVERED: u8 = 2;

@unmanaged
export class RemovalTask extends IdListTask {
  groupsLeft: u32;
  policy: u8;
  verdict: u8;
  /** The entry in question. */
  id: Id;
}

/** Whether the word is a policy, and the command's first. */
export function acceptPolicy(task: RemovalTask, word: u64): bool {
  if (task.policy != UNNAMED) return false;
  if (word == KEEPREF) task.policy = KEEPS_REFERENCES;
  else if (word == DELREF) task.policy = DELETES_REFERENCES;
  else if (word == ACKED) task.policy = ONLY_ACKED;
  return task.policy != UNNAMED;
}

export function ignoresGroups(task: RemovalTask): bool {
  return task.policy <= KEEPS_REFERENCES;
}

export function groupsToCheck(task: RemovalTask): u32 {
  return ignoresGroups(task) ? 0 : groupCount(task.stream);
}

/** Goes on with `after` when there is a verdict on the entry. */
export function applyPolicy<T extends RemovalTask>(task: T, id: Id, after: (task: T) => void): void {
  task.id = id;
  task.verdict = REMOVABLE;
  task.groupsLeft = groupsToCheck(task);
  task.afterLoop = changetype<usize>(after);
  checkGroup(task);
}

function checkGroup(task: RemovalTask): void {
  task.phase = task.afterLoop;
  if (task.groupsLeft == 0) return;
  const group = groupAt(task.stream, --task.groupsLeft);
  if (task.policy == DELETES_REFERENCES) removePending(task.stream, group, task.id);
  else if (isOlder(group.lastId, task.id)) task.verdict = UNDELIVERED;
  else if (findPending(task.stream, group.number, task.id)) task.verdict = STILL_PENDING;
  if (task.verdict == REMOVABLE && task.groupsLeft != 0) goTo(task, checkGroup);
}
