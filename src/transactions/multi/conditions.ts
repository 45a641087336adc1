/** The state of the server that decides whether and how a transaction runs. */

import type { CommandQueue } from '../../acceptor/connection/command-queue.js';
import type { Connection } from '../../acceptor/connection/connection.js';
import { type Command, commandByName } from '../../commands/table.js';
import { COMMAND_DENY_OOM, COMMAND_NOT_LOADING, COMMAND_WRITE } from '../../engine/layout/command.js';
import { reachesSlowThreshold } from '../../request/timing.js';
import type { TransactionParts } from './parts.js';

/** These stand for their classes of commands. */
const GET = commandByName('get') as Command;
const DEL = commandByName('del') as Command;
const SET = commandByName('set') as Command;
/** A command that takes longer needs several steps, and is timed even in bulk. */
const STEP_MICROS = 500;

/** The gate treats a transaction like its most demanding command. */
export function gateRefusal({ gate }: TransactionParts, queue: CommandQueue): string | undefined {
  if (queue.has(COMMAND_DENY_OOM)) return gate.refusal(SET);
  if (queue.has(COMMAND_WRITE)) return gate.refusal(DEL);
  return queue.has(COMMAND_NOT_LOADING) ? gate.refusal(GET) : undefined;
}

/** Whether the user may no longer be allowed a queued command. */
export function mayHaveLostRights({ access }: TransactionParts, { user }: Connection, queue: CommandQueue): boolean {
  return access.version !== queue.accessVersion && user?.isUnrestricted === false;
}

/** Whether MONITOR or the slow log must see each command. */
export function isObserved({ monitors, config }: TransactionParts): boolean {
  return monitors.isActive || reachesSlowThreshold(config.current, STEP_MICROS);
}
