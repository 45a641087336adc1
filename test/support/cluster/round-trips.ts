/** Counts round trips between real nodes by moving their messages one hop at a time. */
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from './cluster.js';

/** A hop is over once the nodes were found idle this many times in a row, SAMPLE_MS apart. */
const IDLE_SAMPLES = 8;
const SAMPLE_MS = 2;

/**
 * The round trips that `work` waits for, in halves. A hop lasts until every thread of every node sleeps, so a slow
 * machine adds none. A node that waits for one of its timers does. The links must be clear, and /proc must exist.
 * Heartbeats are held too, so choose a `cluster-tick` at which a slow hop causes no election.
 */
export async function countRoundTrips(cluster: Cluster, work: () => Promise<unknown>): Promise<number> {
  await idle(cluster);
  for (const link of cluster.links) link.hold();
  let isDone = false;
  const working = work();
  void Promise.allSettled([working]).then(() => {
    isDone = true;
  });
  let hops = 0;
  for (await idle(cluster); !isDone; await idle(cluster)) {
    for (const link of cluster.links) link.step();
    hops++;
  }
  for (const link of cluster.links) link.clear();
  await working;
  return hops / 2;
}

async function idle({ nodes }: Cluster): Promise<void> {
  for (let samples = 0; samples < IDLE_SAMPLES; ) {
    await sleep(SAMPLE_MS);
    samples = nodes.some((node) => node.isAwake && isBusy(node.process.child.pid as number)) ? 0 : samples + 1;
  }
}

/** Whether a thread runs, waits for a core (R), or waits for the disk (D). */
function isBusy(pid: number): boolean {
  try {
    const threads = readdirSync(`/proc/${pid}/task`);
    return threads.some((thread) => /\) [RD] /.test(readFileSync(`/proc/${pid}/task/${thread}/stat`, 'latin1')));
  } catch {
    // A thread has just ended.
    return false;
  }
}
