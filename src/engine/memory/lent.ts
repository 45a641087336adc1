/** A *lent* run has a reply or an argument, and is soon free again. It is not counted, so no key is evicted for it. */
import { PAGE } from "../layout/memory";
import { raiseLimits } from "../snapshot/allowance";
import { state } from "../state";
import { entryOf, KIND_RUN, kindOf, numberOf, pageOf } from "./pages";

/** In word 1 of the run's page entry, which `free` clears. It is odd, so no slab has it there as an address. */
const LENT_RUN: u32 = 0x544e454d;

/** Does nothing for a block in a slab, or if more than `most` pages would then be lent. */
export function lendRun(run: usize, most: u32): void {
  const page = pageOf(run);
  if (kindOf(page) != KIND_RUN || load<u32>(entryOf(page), 4) == LENT_RUN) return;
  if (state().lentPages + numberOf(page) > most) return;
  store<u32>(entryOf(page), LENT_RUN, 4);
  addLent(numberOf(page));
}

/** Call before freeing a block that may be lent. */
@inline
export function repayIfLent(block: usize): void {
  if (state().lentPages != 0 && load<u32>(entryOf(pageOf(block)), 4) == LENT_RUN) addLent(-numberOf(pageOf(block)));
}

function addLent(pages: i32): void {
  const s = state();
  s.lentPages += pages;
  s.usedBytes -= <i64>pages * PAGE;
  raiseLimits(pages);
}
