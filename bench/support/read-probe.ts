/** Reads the results of probe.mjs from a server that was started with `--import PROBE`. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { RunningServer } from './servers.js';

export const PROBE = new URL('./probe.mjs', import.meta.url).href;
const REPORT_LIMIT_MS = 30_000;

/**
 * Returns a function that fetches the results since its last call: the longest step of the acceptor, of the shards and
 * of the consensus thread in microseconds, and the number of the acceptor's full collections.
 */
export function probeOf(server: RunningServer): () => Promise<number[]> {
  let reports = 0;
  return async () => {
    const pattern = new RegExp(`steps ${++reports}: (\\d+) (\\d+) (\\d+) (\\d+)\n`);
    process.kill(server.pid, 'SIGUSR2');
    for (const until = performance.now() + REPORT_LIMIT_MS; performance.now() < until; await sleep(2)) {
      const found = pattern.exec(server.output());
      if (found !== null) return found.slice(1).map(Number);
    }
    throw new Error('the probe does not answer');
  };
}
