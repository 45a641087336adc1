/** Prefetches the small trees of upcoming commands (see index/prefetch.ts), which are one leaf each. */
import { keepLoads } from "../dict/prefetch";
import { SCRATCH_PATH } from "../layout/memory";
import { touchLines } from "../memory/node";
import { isTreeBranch } from "./branch";
import { Tree } from "./header";
import { capacityOf, RECORDS_MAX } from "./leaf";

/** Beyond this many bytes, the CPU's own prefetcher takes over. */
const PREFETCHED_BYTES: u32 = 1024;

/** Bytes used by the queued roots, at SCRATCH_PATH, which is free between commands. */
let queued: u32 = 0;

@inline
export function queueRoot(tree: Tree): void {
  if (tree.count == 0 || tree.count > RECORDS_MAX) return;
  if (queued != 0 && <usize>load<u32>(queued, SCRATCH_PATH - 4) == tree.root) return;
  store<u32>(queued, <u32>tree.root, SCRATCH_PATH);
  queued += 4;
}

export function prefetchRoots(): void {
  const end = queued;
  queued = 0;
  let sum: u32 = 0;
  for (let at: u32 = 0; at < end; at += 4) sum += load<u32>(load<u32>(at, SCRATCH_PATH));
  for (let at: u32 = 0; at < end; at += 4) {
    const node: usize = load<u32>(at, SCRATCH_PATH);
    if (!isTreeBranch(node)) sum += touchLines(node, min(capacityOf(node), PREFETCHED_BYTES));
  }
  keepLoads(sum);
}
