/**
 * Finds the first documents of `* SORTBY number` without testing all. The candidates are the rows with the field's
 * highest or lowest numbers. Some may be of no use: they are in other bins, sort by another of their numbers, or change
 * meanwhile. So the result holds only if its last document is within that range. Otherwise the search tries a wider one.
 */
import { spanLength } from "../base/span";
import { PLAN_DESCENDS } from "../layout/search";
import { placeOfRank } from "../tree/cursor";
import { inlineAt } from "../tree/record";
import { Clause, hasPlanFlag, indexOf, Search } from "./plan";
import { numberOfPosting } from "./postings";
import { findNumbers, rangeEnd, rangeStart } from "./ranges";
import { foundAt } from "./results";
import { recordIn } from "./schema";

/** Each attempt takes four times the numbers of the one before. */
const WIDENING_BITS: u32 = 2;

/** Makes the leading numbers the source of candidates. Returns false if all rows should be tested. */
export function chooseLeading(search: Search, attempt: u32): bool {
  const plan = search.plan;
  if (spanLength(plan.leading) == 0) return false;
  const index = indexOf(search);
  const wanted = <u64>plan.keep << <u64>(WIDENING_BITS * attempt);
  if (2 * wanted > findNumbers(index, plan.sortField, -Infinity, Infinity)) return false;
  const descends = hasPlanFlag(search, PLAN_DESCENDS);
  const rank = descends ? rangeEnd - <u32>wanted : rangeStart + <u32>wanted - 1;
  const bound = numberOfPosting(inlineAt(placeOfRank(index.numbers, rank)));
  const clause = recordIn<Clause>(plan.leading, 0);
  clause.fields += search.block;
  if (descends) clause.first = bound;
  else clause.second = bound;
  search.source = search.leading = clause;
  return true;
}

/** Call after the scan. Whether a row that was no candidate could be among the first. */
export function mayHaveMissed(search: Search): bool {
  const clause = search.leading;
  if (clause == null) return false;
  if (search.heapCount != search.plan.keep) return true;
  const last = foundAt(search, 0).number;
  return !(last >= clause.first && last <= clause.second);
}
