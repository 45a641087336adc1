/**
 * The process of a `Pacer`. To avoid coordinated omission, a GET that falls due while its connection awaits a reply is
 * timed from its due time. Lateness of this process's own timer is not charged to the server, but reported separately.
 */
import { createHistogram, monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Connection, openConnections } from '../connection.js';
import { bulkReplyBytes, Pipeline, Random } from '../requests.js';
import type { Order, Pace, Waits } from './pacer.js';

const TICK_MS = 1;
const STALL_RESOLUTION_MS = 2;
const latency = createHistogram();
const stalls = monitorEventLoopDelay({ resolution: STALL_RESOLUTION_MS });
const random = new Random(process.pid);

function record({ since }: Connection): void {
  latency.record(Math.max(1, Math.round((performance.now() - since) * 1e6)));
}

/** Returns the function that stops the GETs. */
async function start(port: number, { keys, valueBytes, connections, rate }: Pace): Promise<() => void> {
  const request = new Pipeline('GET', keys, [], 1);
  const interval = 1000 / rate;
  const dueTimes = new Map<Connection, number>();
  const served = new Set<Connection>();
  const sendIfDue = (connection: Connection, wasBusy: boolean): void => {
    const now = performance.now();
    const due = dueTimes.get(connection) as number;
    if (connection.busy || now < due) return;
    request.setKey(0, random.below(keys.count));
    dueTimes.set(connection, due + interval);
    connection.since = wasBusy ? due : now;
    // Copy the shared buffer, since the write may be queued.
    connection.send(Buffer.from(request.bytes), bulkReplyBytes(valueBytes));
  };
  const pool = await openConnections(connections, {
    port,
    firstByte: '$',
    onAnswered: (connection) => {
      record(connection);
      served.add(connection);
      sendIfDue(connection, true);
    },
    onError: (error) => {
      console.error(`paced GETs: ${error.message}`);
      process.exit(1);
    },
  });
  for (const [i, connection] of pool.entries())
    dueTimes.set(connection, performance.now() + (i * interval) / connections);
  const timer = setInterval(() => {
    for (const connection of pool) sendIfDue(connection, false);
  }, TICK_MS);
  // A busy server accepts connections late, and that wait is not what is measured.
  while (served.size < connections) await sleep(TICK_MS);
  return () => {
    clearInterval(timer);
    for (const connection of pool) {
      // The wait so far is a lower bound.
      if (connection.busy) record(connection);
      connection.close();
    }
  };
}

function waits(): Waits {
  if (latency.count === 0) return {};
  return {
    p50: latency.percentile(50) / 1000,
    p999: latency.percentile(99.9) / 1000,
    max: latency.max / 1000,
    ownStallP99: Math.max(0, stalls.percentile(99) / 1000 - 1000 * STALL_RESOLUTION_MS),
  };
}

let stop = (): void => {};
stalls.enable();
process.on('message', async (order: Order) => {
  if (order === 'stop') stop();
  else if (order === 'reset') for (const histogram of [latency, stalls]) histogram.reset();
  else stop = await start(order.port, order.pace);
  process.send?.(waits());
});
// Ctrl-C signals the whole process group. Leave shutdown to the parent.
process.on('SIGINT', () => {});
process.on('disconnect', () => process.exit(0));
