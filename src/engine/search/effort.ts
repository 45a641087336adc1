/** Cuts indexing and searching into steps. Effort is counted in estimated nanoseconds, and affects no result. */

export const STEP_EFFORT: u64 = 100_000;

/** It only grows, so nested work needs no budget of its own: a caller stops once it passes the value `until`. */
export let effort: u64 = 0;

@inline
export function addEffort(nanoseconds: u32): void {
  effort += nanoseconds;
}
