/** The budget of a step whose work is spread over several files, in the unit of REPLY_BUDGET (value/read.ts). */

/** What the running step may still spend. */
export let stepBudget: i32 = 0;

export function setStepBudget(budget: i32): void {
  stepBudget = budget;
}

@inline
export function spend(cost: i32): void {
  stepBudget -= cost;
}
