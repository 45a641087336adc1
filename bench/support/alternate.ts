/**
 * Runs one load on several servers in short alternating slices. The machine's speed drifts by more than the servers
 * differ, and slices expose all of them to the same drift.
 */

import { type Batch, type Expected, type LoadClient, openClient } from './drive.js';
import { totalCpuSeconds } from './process-stats.js';
import type { RunningServer } from './servers.js';

interface Load {
  readonly batches: readonly Batch[];
  readonly reply: Expected;
}

/** A server's loads run at the same time, each on its own connections. Only the first one's requests count. */
interface Share {
  readonly server: RunningServer;
  readonly loads: readonly Load[];
}

export interface Total {
  readonly server: string;
  requests: number;
  seconds: number;
  clientCpuSeconds: number;
  /** From before the first slice to after the last, so it includes work that the server puts off. */
  serverCpuSeconds: number | undefined;
}

class Contestant {
  readonly total: Total;
  readonly #share: Share;
  readonly #clients: LoadClient[] = [];
  #cpuBefore: number | undefined;

  constructor(share: Share) {
    this.#share = share;
    this.total = {
      server: share.server.name,
      requests: 0,
      seconds: 0,
      clientCpuSeconds: 0,
      serverCpuSeconds: undefined,
    };
  }

  async open(connections: number): Promise<void> {
    const { server, loads } = this.#share;
    for (const { reply } of loads) this.#clients.push(await openClient(server.port, reply, connections));
  }

  async runSlice(slice: number, slices: number): Promise<void> {
    const { server, loads } = this.#share;
    const parts = loads.map(({ batches }) =>
      batches.slice(Math.floor((batches.length * slice) / slices), Math.floor((batches.length * (slice + 1)) / slices)),
    );
    if (slice === 0) this.#cpuBefore = totalCpuSeconds(server.pids ?? server.pid);
    const cpu = process.cpuUsage();
    const began = performance.now();
    const [requests = 0] = await Promise.all(this.#clients.map((client, i) => client.run(parts[i] ?? []))).catch(
      (error: Error) => {
        throw new Error(`${server.name}: ${error.message}`);
      },
    );
    this.total.seconds += (performance.now() - began) / 1000;
    const { user, system } = process.cpuUsage(cpu);
    this.total.clientCpuSeconds += (user + system) / 1e6;
    this.total.requests += requests;
  }

  close(): void {
    const { pids, pid } = this.#share.server;
    const cpuAfter = totalCpuSeconds(pids ?? pid);
    if (cpuAfter !== undefined && this.#cpuBefore !== undefined)
      this.total.serverCpuSeconds = cpuAfter - this.#cpuBefore;
    for (const client of this.#clients) client.close();
  }
}

/** In a slice, each connection makes about `roundTrips` round trips. */
export async function runAlternately(
  shares: readonly Share[],
  connections: number,
  roundTrips: number,
): Promise<Total[]> {
  const fewest = Math.min(...shares.map(({ loads }) => loads[0]?.batches.length ?? 0));
  const slices = Math.max(1, Math.round(fewest / (connections * roundTrips)));
  const contestants = shares.map((share) => new Contestant(share));
  try {
    for (const contestant of contestants) await contestant.open(connections);
    for (let slice = 0; slice < slices; slice++) {
      for (const contestant of contestants) await contestant.runSlice(slice, slices);
    }
  } finally {
    for (const contestant of contestants) contestant.close();
  }
  return contestants.map(({ total }) => total);
}
