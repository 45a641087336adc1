/** BullMQ from the first job added to the last one completed. The producer and the worker run in this process. */
import { performance } from 'node:perf_hooks';
import { Queue, Worker } from 'bullmq';
import { totalCpuSeconds } from '../support/process-stats.js';
import { withClient } from '../support/resp-client.js';
import { addMeasurement, type Measurement, rotated } from '../support/rounds.js';
import type { RunningServer } from '../support/servers.js';
import type { Run } from './options.js';

const BULK = 1000;
const CONCURRENCY = 50;
/** Near 100, a faster server would not help. */
const CLIENT = { group: 'The BullMQ process', unit: 'percent' } as const;

export async function runBullmq(
  { options: { jobs, rounds }, metrics }: Run,
  servers: readonly RunningServer[],
  name: string,
): Promise<void> {
  const busy = { ...CLIENT, id: `${name}/generator-busy`, label: `${name}: busy` };
  for (const server of servers) await runJobs(server, jobs);
  for (let round = 0; round < rounds; round++) {
    for (const server of rotated(servers, round)) {
      const before = performance.eventLoopUtilization();
      addMeasurement(metrics, name, server.name, round, await runJobs(server, jobs));
      metrics.add(busy, server.name, round, 100 * performance.eventLoopUtilization(before).utilization);
    }
  }
}

async function runJobs({ port, pid, pids = [pid] }: RunningServer, jobs: number): Promise<Measurement> {
  await withClient(port, (client) => client.send('FLUSHALL'));
  const connection = { host: '127.0.0.1', port };
  const queue = new Queue('bench', { connection });
  const options = { connection, concurrency: CONCURRENCY, autorun: false };
  const worker = new Worker('bench', async ({ data }) => data.n, options);
  try {
    await Promise.all([queue.waitUntilReady(), worker.waitUntilReady()]);
    const [began, cpuBefore] = [performance.now(), totalCpuSeconds(pids)];
    for (let from = 0; from < jobs; from += BULK) {
      const length = Math.min(BULK, jobs - from);
      await queue.addBulk(Array.from({ length }, (_, i) => ({ name: 'job', data: { n: from + i } })));
    }
    await work(worker, jobs);
    const [seconds, cpuAfter] = [(performance.now() - began) / 1000, totalCpuSeconds(pids)];
    const completed = await queue.getCompletedCount();
    if (completed !== jobs) throw new Error(`${completed} of ${jobs} jobs are stored as completed`);
    return { perSecond: jobs / seconds, cpuUs: cpuAfter && ((cpuAfter - (cpuBefore ?? 0)) * 1e6) / jobs };
  } finally {
    await Promise.all([worker.close(), queue.close()]);
  }
}

function work(worker: Worker, jobs: number): Promise<void> {
  let left = jobs;
  return new Promise((resolve, reject) => {
    worker.on('completed', () => --left === 0 && resolve());
    worker.on('failed', (_job, error) => reject(error));
    worker.on('error', reject);
    worker.run().catch(reject);
  });
}
