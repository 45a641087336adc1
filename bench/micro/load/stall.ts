/**
 * Checks for coordinated omission with a server that stalls at known times. A request that arrives during a stall waits
 * for the rest of it, so every percentile can be calculated. A closed loop stops sending while it waits, so only its
 * few requests in flight see the stall.
 */
import { join } from 'node:path';
import type { Latency } from '../../../dist/cli/load/result/result.js';
import { lengthArgs, runLoad } from '../../support/load.js';
import { printProgress } from '../../support/run.js';
import { type ServerCommand, startServer } from '../../support/servers.js';

interface StallSettings {
  readonly everyMs: number;
  readonly forMs: number;
  /** Length of the measurement, in stall periods. */
  readonly stalls: number;
  readonly rate: number;
}

const FULL: StallSettings = { everyMs: 1000, forMs: 100, stalls: 6, rate: 2000 };
const SMOKE: StallSettings = { everyMs: 250, forMs: 50, stalls: 2, rate: 1000 };
const CONNECTIONS = 10;
const WARMUP_SECONDS = 0.5;

export interface StallOutcome extends StallSettings {
  readonly connections: number;
  /** Open-loop latency from the intended send time (`open`) and from the actual one (`sending`). */
  readonly open: Latency;
  readonly sending: Latency;
  readonly closed: Latency;
}

/** The expected latency at a percentile, if the server replies instantly outside its stalls. */
export function calculatedMs({ everyMs, forMs }: Pick<StallSettings, 'everyMs' | 'forMs'>, percentile: number): number {
  return Math.max(0, forMs - ((100 - percentile) * everyMs) / 100);
}

function commandOf({ everyMs, forMs }: StallSettings): ServerCommand {
  const file = join(import.meta.dirname, 'stalling-server.ts');
  const args = ['--import', import.meta.resolve('tsx'), file, '{port}', String(everyMs), String(forMs)];
  return { name: 'the stalling server', file: process.execPath, args };
}

export async function measureStall(smoke: boolean): Promise<StallOutcome> {
  const settings = smoke ? SMOKE : FULL;
  const { everyMs, stalls, rate } = settings;
  const server = await startServer(commandOf(settings));
  try {
    const load = async (...args: string[]) => {
      const shared = ['-t', 'get', '-r', '1000', '-c', `${CONNECTIONS}`, '-P', '1'];
      const length = lengthArgs({ smoke, seconds: (everyMs * stalls) / 1000, warmup: WARMUP_SECONDS });
      return (await runLoad([`redis://127.0.0.1:${server.port}`, ...shared, ...length, ...args], server.pid)).result;
    };
    printProgress('stall: open loop');
    const open = (await load('--rate', `${rate}`, '--arrivals', 'constant')).totals;
    printProgress(', closed loop\n');
    const closed = (await load()).totals;
    if (open.service === undefined) throw new Error('the open loop has no latency from sending');
    return { ...settings, connections: CONNECTIONS, open: open.latency, sending: open.service, closed: closed.latency };
  } finally {
    await server.stop();
  }
}
