/** A search: its plan, as search/wire.ts writes it, and its state between steps. */
import { Span, spanData, spanLength } from "../base/span";
import { Content } from "./content";
import { Index, Row } from "./rows";
import { recordIn } from "./schema";

/** A node of the query. */
@unmanaged
export class Clause {
  weight: f64;
  /** The bounds of a range of numbers; a longitude, a latitude and metres; a radius; or a slot (ranking.ts). */
  first: f64;
  second: f64;
  third: f64;
  /** A list of clauses or of words. */
  items: Span;
  /** A byte for each field. */
  fields: Span;
  kind: u32;
  /** EXCLUDES_...; a probe; or the edits of a fuzzy word. The shard sets it to an AND's rarest child. */
  parameter: u32;
  /** The shard sets it: the next clause whose postings give candidates. */
  next: Clause | null;
}

@unmanaged
export class Probe {
  vector: Span;
  field: u32;
  /** The shard sets it (nearest.ts). */
  target: usize;
}

@unmanaged
export class Plan {
  timeoutMs: f64;
  query: Span;
  probes: Span;
  /** The hash fields or JSON paths to return. */
  returned: Span;
  /** A list of f64, whose meaning depends on the flags. */
  statistics: Span;
  /** For `* SORTBY number`, a list with a clause for all numbers of that field (leading.ts). */
  leading: Span;
  /** A bit for each bin. */
  lowBins: u64;
  highBins: u64;
  indexId: u32;
  flags: u32;
  order: u32;
  probe: u32;
  sortField: u32;
  efRuntime: u32;
  keep: u32;
  skip: u32;
}

// The phases of a search.
/** Until the rows that were changed before the search are current. */
export const CATCHING_UP: u32 = 0;
export const GATHERING: u32 = 1;
export const SCANNING: u32 = 2;
/** These two take the place of gathering and scanning. */
export const COUNTING_WORDS: u32 = 3;
export const ESTIMATING_RECALL: u32 = 4;
export const REPLYING: u32 = 5;

/** Followed in memory by space for a posting. */
@unmanaged
export class Search {
  /** The copy of the plan, in which `plan` is. */
  block: usize;
  plan: Plan;
  phase: u32;
  /** Null while it replies, and once the index is dropped. It is in the index's list, with this number. */
  index: Index | null;
  next: Search | null;
  number: u32;
  isJson: bool;
  /** The index has been dropped or its database replaced, so the search must begin again. */
  isVoid: bool;
  /** Postings and codes may lack a document: there was no memory to catch up, or one is too large to index. */
  isBehind: bool;
  hasMetOversized: bool;
  /** counts.ts: the counters will be right once it has caught up; and the totals have been taken from them. */
  isSettled: bool;
  isCounted: bool;
  /** loan.ts: the memory that it holds beyond the limit. */
  exemptBytes: u32;
  isBorrowing: bool;

  /** candidates.ts: later rows are newer than the search. Unless all are candidates, a bitmap has those that are. */
  rowLimit: u32;
  scansAll: bool;
  bitmap: usize;
  /** The clause and its range whose postings are being read, and the length of the next one or 0. */
  source: Clause | null;
  part: u32;
  resumeBytes: u32;
  /** leading.ts: the clause, if it is used. */
  leading: Clause | null;
  /** recall.ts: the sample of the field `part`, or 0. */
  sample: usize;

  /** scan.ts: the next row, and the target that rules rows out by their codes, or 0. */
  cursor: u32;
  screen: usize;
  total: u32;
  failures: u32;
  /** Of the documents in `total`, while words are counted. */
  length: u64;
  /** The row that is being tested, its content, and its item if that has been looked up. */
  row: Row;
  content: Content;
  item: usize;

  /** results.ts: a heap of the best documents, with the worst on top. */
  heap: usize;
  heapCount: u32;
  heapCapacity: u32;
  /** reply.ts: the document whose content is being written, and the next of its elements. */
  open: usize;
  element: u32;
}

/** Whether the row joined its queue before the search began. The counter may wrap around. */
@inline
export function precedes(row: Row, search: Search): bool {
  return <i32>(row.stamp - search.number) < 0;
}

@inline
export function firstSearch(index: Index): Search | null {
  return changetype<Search | null>(index.searches);
}

/** Like `nextIndex`. */
@inline
export function nextSearch(search: Search | null): Search | null {
  return changetype<Search>(search).next;
}

@inline
export function hasPlanFlag(search: Search, flag: u32): bool {
  return (search.plan.flags & flag) != 0;
}

@inline
export function queryOf(search: Search): Clause {
  return recordIn<Clause>(search.plan.query, 0);
}

@inline
export function childOf(clause: Clause, i: u32): Clause {
  return recordIn<Clause>(clause.items, i);
}

@inline
export function fieldOfClause(clause: Clause, i: u32): u32 {
  return load<u8>(<usize>clause.fields + i);
}

@inline
export function statisticAt(search: Search, slot: u32): f64 {
  return load<f64>(spanData(search.plan.statistics) + (slot << 3));
}

@inline
export function setStatistic(search: Search, slot: u32, value: f64): void {
  store<f64>(spanData(search.plan.statistics) + (slot << 3), value);
}

@inline
export function probeCount(search: Search): u32 {
  return spanLength(search.plan.probes);
}

@inline
export function probeAt(search: Search, i: u32): Probe {
  return recordIn<Probe>(search.plan.probes, i);
}

/** For a search that is in its index's list. */
@inline
export function indexOf(search: Search): Index {
  return changetype<Index>(search.index);
}
