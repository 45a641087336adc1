/** Tells a host that keeps values from one run for later runs whether such a run changed them. */
import { LuaError } from './errors.js';

export const watch = {
  /** Set by the host during the run whose values it keeps: whatever is created meanwhile is watched. */
  loading: false,
  /** Whether the current or the last run wrote to a watched table, upvalue, environment, iterator or coroutine. */
  changed: false,
  /** Set by the host for one run: the error for a change whose loss would alter the results of later runs. */
  refusal: undefined as string | undefined,
};

/** Call before a change that is no mere addition. */
export function beforeAltering(): void {
  if (watch.refusal !== undefined) throw new LuaError(watch.refusal);
  watch.changed = true;
}
