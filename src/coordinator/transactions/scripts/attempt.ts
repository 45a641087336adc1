/** One run of a script under a journal, on any thread. This module loads Lua, so the acceptor imports it lazily. */

import { bytesUsed, type Supervisor, startMeter, stepsUsed } from '../../lua/runtime/meter.js';
import type { ScriptHost, ScriptResult } from '../runner/run.js';
import { runScript } from '../runner/runner.js';
import { Abort, type AbortReason } from '../session/abort.js';
import type { Session } from '../session/session.js';
import { checkLimits } from './limits.js';
import { checkAccess } from './script-user.js';
import type { ScriptTask } from './task.js';

type Task = Pick<ScriptTask, 'run' | 'limits'>;

/** Commits and returns the result, or rolls back and returns why. Other errors are bugs, and leave the journal open. */
export function attempt(
  task: Task,
  session: Session,
  host: ScriptHost & Supervisor,
  runner: typeof runScript = runScript,
): ScriptResult | AbortReason {
  session.openJournal();
  const result = attemptInJournal(task, session, host, runner);
  if (typeof result !== 'string') session.commit();
  return result;
}

/** Like `attempt`, but the caller opens the journal, and commits it after a result. */
export function attemptInJournal(
  { run, limits }: Task,
  session: Session,
  host: ScriptHost & Supervisor,
  runner: typeof runScript = runScript,
): ScriptResult | AbortReason {
  // A script with a syntax error never starts, and would leave the last one's counts.
  const stepsMax = session.recording?.limits.steps ?? Number.POSITIVE_INFINITY;
  if (limits !== undefined || stepsMax !== Number.POSITIVE_INFINITY) startMeter(host);
  try {
    const result = runner(run, session, host, host, checkAccess);
    // Threads check at different intervals, so only the totals are the same on all nodes.
    if (limits !== undefined) checkLimits(limits, stepsUsed(), bytesUsed());
    else if (stepsUsed() > stepsMax) throw new Abort('steps');
    return result;
  } catch (error) {
    const reason = reasonOf(error);
    session.rollback();
    return reason;
  }
}

function reasonOf(error: unknown): AbortReason {
  if (error instanceof Abort) return error.reason;
  if (!(error instanceof RangeError)) throw error;
  return error.message.includes('call stack') ? 'stack' : 'memory';
}
