/**
 * The queue workload. Only pops are drawn, and they go to consumer connections. Sending a pop queues the push that will
 * serve it, for a producer connection. So consumers block, queues stay short, and no pop is left waiting at the end.
 */
import { Connection, Entry } from "./connection";
import { requeue } from "./waiting";

/** The two operations, in the order of plan/typed-workloads.ts. They are also the roles of connections. */
export const POP: u32 = 0;
export const PUSH: u32 = 1;

export let hasJobs: bool = false;
let nodeCount: u32 = 1;

/** Enables the workload. Call it again when the number of nodes changes. */
export function useJobs(nodes: u32): void {
  hasJobs = true;
  nodeCount = nodes;
}

/** Connections go to the nodes in turn, so the roles alternate on each node. Other workloads have only role 0. */
@inline
export function roleOf(c: Connection): u32 {
  return hasJobs ? (c.number / nodeCount) & 1 : 0;
}

/** The role of the connections that may send `e`. */
@inline
export function roleFor(e: Entry): u32 {
  return hasJobs ? e.operation : 0;
}

/** The number of requests that a drawn one stands for. */
@inline
export function requestsPerDraw(): u32 {
  return hasJobs ? 2 : 1;
}

/** The push has the key, due time and flags of its pop. */
export function queuePush(pop: Entry): void {
  pop.operation = <u8>PUSH;
  requeue(pop);
  pop.operation = <u8>POP;
}
