/** Ends the long reads of a client that has disconnected. Its writes run to their end. */
import { isInteger, lastInteger } from "../command/arguments";
import { firstArg } from "../command/context";
import { isWrite } from "../command/logged";
import { BATCH_CONNECTION, BATCH_EXCHANGE } from "../layout/batch";
import { state } from "../state";
import { ok } from "../wire/resp";
import { Job, JOB_STEPS } from "./job";
import { batchOf, Suspended } from "./suspended";

/** `_abandon connection`, or with a negative number the exchange of an internal request, whose connection is 0. */
export function abandonCommand(): void {
  isInteger(firstArg);
  const connection = <u32>max<i64>(lastInteger(), 0);
  for (let address = state().suspendedHead; address != 0; address = changetype<Suspended>(address).next) {
    const entry = changetype<Suspended>(address);
    if (load<u32>(batchOf(entry), BATCH_CONNECTION) != connection) continue;
    if (connection != 0 || load<u32>(batchOf(entry), BATCH_EXCHANGE) == <u32>-lastInteger()) entry.isAbandoned = true;
  }
  ok();
}

/** Whether the entry's job can end without another step. Only jobs of `startSteps` can be released at any time. */
@inline
export function isUnwanted(entry: Suspended): bool {
  return entry.isAbandoned && changetype<Job>(entry.job).kind == JOB_STEPS && !isWrite(entry.frame);
}
