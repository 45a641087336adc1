/**
 * A probe client that sends one request at a time, and measures its latency and the server's CPU time meanwhile. On a
 * machine with few cores, the difference is mostly time that some thread waited for a core.
 */
import { closeSync, openSync, readdirSync, readFileSync, readSync } from 'node:fs';
import { setTimeout as after } from 'node:timers/promises';
import { RespClient } from '../support/resp-client.js';
import type { RunningServer } from '../support/servers.js';

const PAUSE_MS = 1;
const LINE = Buffer.alloc(128);

export interface Probed {
  /** Maximum latency in milliseconds. */
  readonly longest: number;
  /** Maximum CPU milliseconds of one server thread during one request; 0 if unavailable. */
  readonly work: number;
}

/**
 * Returns the schedstat paths of the threads with the most CPU time. After a fill, these are the ones serving clients.
 */
export function busiestThreads({ pid }: RunningServer, count: number): string[] {
  if (process.platform !== 'linux') return [];
  const paths = readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}/schedstat`);
  const all = paths.map((path) => ({ path, worked: Number.parseInt(readFileSync(path, 'latin1'), 10) }));
  const sorted = all.sort((a, b) => b.worked - a.worked);
  return sorted.slice(0, count).map(({ path }) => path);
}

/** CPU time of a thread so far, in milliseconds. */
function cpuMsOf(file: number): number {
  return Number.parseInt(LINE.toString('latin1', 0, readSync(file, LINE, 0, LINE.length, 0)), 10) / 1e6;
}

/** Alternates GET and SET until `isOver`. `threads` comes from `busiestThreads`. */
export async function probe(
  { port }: RunningServer,
  threads: readonly string[],
  isOver: () => boolean,
): Promise<Record<'get' | 'set', Probed>> {
  const client = await RespClient.connect(port);
  const files = threads.map((path) => openSync(path, 'r'));
  const most = { get: { longest: 0, work: 0 }, set: { longest: 0, work: 0 } };
  try {
    for (let turn = 0; !isOver(); turn++) {
      const name = turn % 2 === 0 ? 'get' : 'set';
      const before = files.map(cpuMsOf);
      const began = performance.now();
      await (name === 'get' ? client.send('GET', 'probe') : client.send('SET', 'probe', turn));
      const took = performance.now() - began;
      const worked = Math.max(0, ...files.map((file, i) => cpuMsOf(file) - (before[i] as number)));
      const { longest, work } = most[name];
      // Cap at the latency, because the reading includes work done after the reply.
      most[name] = { longest: Math.max(longest, took), work: Math.max(work, Math.min(took, worked)) };
      await after(PAUSE_MS);
    }
  } finally {
    files.forEach(closeSync);
    client.close();
  }
  return most;
}
