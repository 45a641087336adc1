/** Tells a host that keeps values from one run for later runs whether such a run changed them. */

export const watch = {
  /** Set by the host during the run whose values it keeps: whatever is created meanwhile is watched. */
  loading: false,
  /** Whether the current or the last run wrote to a watched table, upvalue, environment, iterator or coroutine. */
  changed: false,
};
