/** An upper bound on the size of any one value of the shard, for acceptor/replicated/admission.ts. */
import { state } from "../state";

/** Call with the size of a blob, or of a value's nodes, when it may have grown. */
@inline
export function noteValueSize(bytes: u32): void {
  if (bytes > state().largestBytes) state().largestBytes = bytes;
}

/** It leaves out the item itself. */
export function largestValue(): f64 {
  return <f64>min(state().largestBytes, state().usedBytes);
}
