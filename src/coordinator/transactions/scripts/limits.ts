/** The limits that end a script by rollback, and their errors. */

import { Failure } from '../../../rings/messages/value.js';
import { BEYOND_SLOT, IN_OTHER_BIN, ONE_GROUP_ONLY } from '../../partition/routing/refusals.js';
import { Abort, type AbortReason } from '../session/abort.js';
import { type ScriptOutcome, type ScriptTask, WANTS_WRITE } from './task.js';

/** The steps that one step of a long command counts for. */
export const JOB_STEPS = 10_000;

export function checkLimits(limits: NonNullable<ScriptTask['limits']>, steps: number, bytes: number): void {
  if (bytes > limits.bytes) throw new Abort('memory');
  if (steps > limits.steps) throw new Abort('steps');
}

export const ROLLED_BACK = '. Its writes were rolled back';
const rolledBack = (why: string): Failure => new Failure(`ERR Script ${why}${ROLLED_BACK}`);

export const SHUT_DOWN = rolledBack('was stopped because the server is shutting down');
export const SCRIPT_OOM = new Failure('OOM Script needs more memory than is left. Its writes were rolled back');
export const THREAD_DIED = rolledBack('was stopped because its thread failed');
const KEY_MOVED = new Failure('TRYAGAIN the script has not run, because its keys are moving to another group');

const OUTCOMES: Partial<Record<AbortReason, ScriptOutcome>> = {
  write: WANTS_WRITE,
  slots: BEYOND_SLOT,
  'all keys': ONE_GROUP_ONLY,
  moved: KEY_MOVED,
  steps: rolledBack('exceeded script-max-steps'),
  stored: rolledBack('exceeded script-max-stored'),
  memory: rolledBack('exceeded script-max-memory'),
  full: SCRIPT_OOM,
  debug: rolledBack('was stopped by the debugger'),
  stack: rolledBack('ended in a stack overflow'),
};

/** The outcome of an abort after which the script does not run again. */
export function outcomeOf(reason: AbortReason): ScriptOutcome {
  const outcome = reason.startsWith('bin ') ? new Failure(reason.replace('bin ', IN_OTHER_BIN)) : OUTCOMES[reason];
  if (outcome === undefined) throw new Error(`a script that cannot run again was aborted: ${reason}`);
  return outcome;
}

/** Whether the script must run elsewhere, or be split. Nothing else of its transaction may then run. */
export const mustBeRerouted = (outcome: Failure): boolean =>
  outcome === BEYOND_SLOT || outcome === KEY_MOVED || outcome.text.startsWith(IN_OTHER_BIN);

/** The acceptor serves nobody while it compiles, so it leaves larger sources to a script thread. */
const INLINE_SOURCE_MAX = 64 * 1024;

/** The acceptor's `ScriptHost.beforeCompile`. */
export function checkSourceSize(size: number): void {
  if (size > INLINE_SOURCE_MAX) throw new Abort('long');
}
