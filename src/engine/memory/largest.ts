/** An upper bound on the size of any one value of the shard, for replication/memory/admission.ts. */
import { state } from "../state";

/** Call with the size of a blob, or of a value's nodes, when it may have grown. */
@inline
export function noteValueSize(bytes: u32): void {
  if (bytes > state().largestBytes) state().largestBytes = bytes;
}

/** Call with the size of a page run, which may be a long element of a collection. */
@inline
export function noteRunSize(bytes: u32): void {
  noteValueSize(bytes);
  if (bytes > state().largestRunBytes) state().largestRunBytes = bytes;
}

export function largestRun(): f64 {
  return <f64>min<u64>(state().largestRunBytes, state().usedBytes);
}

/** It leaves out the item itself. */
export function largestValue(): f64 {
  return <f64>min<u64>(state().largestBytes, state().usedBytes);
}

/** Call when COPY shares a blob. The next edit of either key copies it. */
export function noteSharedSize(bytes: u32): void {
  if (bytes > state().largestSharedBytes) state().largestSharedBytes = bytes;
}

export function largestShared(): f64 {
  return <f64>min<u64>(state().largestSharedBytes, state().usedBytes);
}
