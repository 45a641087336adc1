/** Runs the current JSON command as a job. */
import { frame, frameVersion, hash, noTouch } from "../../../command/context";
import { findKey } from "../../../command/key";
import { isWrite } from "../../../command/logged";
import { currentPart } from "../../../cross-shard/remote";
import { hasManyDocuments, takesDocuments } from "../../../job/held-tables";
import { cancelStartedJob, keepTime, startSteps } from "../../../job/job";
import { countRead } from "../../../keyspace/keys";
import { expiryOrNone } from "../../../keyspace/link";
import { MODULE_JSON } from "../../../layout/modules";
import { moduleFormat } from "../../../module/value";
import { state } from "../../../state";
import { newTrees, pinTrees } from "../../../tree/version";
import { beginStore } from "../../../value/store";
import { releaseTreeJob } from "../../../value/tree-jobs";
import { hasFormat, outsideBytes, treesOf } from "../../../value/value";
import { failReply } from "../../../wire/reply";
import { editDocument } from "../commands/edit";
import { runCommand } from "../commands/table";
import { Coroutine, freeCoroutine, newCoroutine, sendReply, stepCoroutine, waitsForLoan } from "./coroutine";
import { job, JsonJob, useJob } from "./job";

/** The attempt at once has recorded the access to `countedKeys` keys. Returns null after an error reply. */
export function startJsonJob(countedKeys: u32): JsonJob | null {
  const started = startSteps<JsonJob>(step, release);
  if (started != null) {
    keepTime(started);
    started.countedKeys = countedKeys;
    started.putsMany = hasManyDocuments(frame);
    started.coroutine = changetype<usize>(newCoroutine());
    if (started.coroutine != 0 && (takesDocuments(frame) || pinKey(started))) return started;
  }
  cancelStartedJob();
  failReply();
  return null;
}

/** Returns false if out of memory. */
function pinKey(started: JsonJob): bool {
  beginStore(started);
  started.pinsReads = !isWrite(frame);
  started.draft = newTrees(moduleFormat(MODULE_JSON));
  const item = findKey();
  if (item == 0 || started.draft == null) return started.draft != null;
  started.existed = true;
  started.keyExpiry = expiryOrNone(item);
  started.valueBytes = outsideBytes(item);
  if (!hasFormat(item, moduleFormat(MODULE_JSON))) return true;
  if (started.countedKeys == 0 && !noTouch) countRead(item, hash);
  started.pinned = pinTrees(treesOf(item));
  return started.pinned != null;
}

function step(own: JsonJob): bool {
  const coroutine = changetype<Coroutine>(own.coroutine);
  // No other job runs while the shard is locked for this one, and the whole log waits for a logged one.
  const mayWait = currentPart == 0 && !state().hasCall && frameVersion() == 0;
  if ((mayWait && waitsForLoan(coroutine)) || !stepCoroutine(coroutine, body, changetype<usize>(own))) return false;
  sendReply(coroutine);
  return true;
}

function body(address: usize, _: usize, __: usize): void {
  useJob(address);
  if (!runCommand()) editDocument(job.replaces, job.newExpiry);
}

function release(own: JsonJob): void {
  freeCoroutine(own.coroutine);
  releaseTreeJob(own);
}
