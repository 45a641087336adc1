/** Runs a JSON command at once, or else as a job in the stepped copy (mode.ts). */
import { startJsonJob } from "../../generated/json/steps/command";
import { editDocument } from "./commands/edit";
import { countedKeys } from "./commands/run";
import { runCommand } from "./commands/table";
import { failure, TAKES_LONG } from "./work";

/** Returns false if the current command is not one. */
export function dispatchJson(): bool {
  if (!runCommand()) return false;
  if (failure == TAKES_LONG) startJsonJob(countedKeys);
  return true;
}

/** `_edit` for a document. A negative expiry keeps the key's. */
export function editJson(replaces: bool, expiry: i64): void {
  editDocument(replaces, expiry);
  if (failure != TAKES_LONG) return;
  const job = startJsonJob(1);
  if (job == null) return;
  job.replaces = replaces;
  job.newExpiry = expiry;
}
