/** BullMQ, whose scripts use undeclared keys, cmsgpack and cjson. */
import { FlowProducer, type Processor, Queue, QueueEvents, Worker, type WorkerOptions } from 'bullmq';
import { Cluster } from 'ioredis';
import { expect } from 'vitest';
import { closing, type Library, range, type Target } from '../library.js';

const owned = <T extends { close(): Promise<void> }>(thing: T) => closing(thing, () => thing.close());

function open({ first, second }: Target) {
  const queue = owned(new Queue('mail', { connection: first }));
  const work = (processor: Processor, options: Partial<WorkerOptions> = {}) =>
    owned(new Worker('mail', processor, { connection: second, ...options }));
  const listen = () => owned(new QueueEvents('mail', { connection: first, lastEventId: '0' }));
  const completed = (count: number) => expect.poll(() => queue.getCompletedCount()).toBe(count);
  return { queue, work, listen, completed };
}

export const bullmq: Library = {
  packages: ['bullmq'],
  cases: {
    async 'gives each job to one of two workers'(target) {
      const { queue, work, completed } = open(target);
      const seen: number[] = [];
      for (const connection of [target.first, target.second]) {
        work(async ({ data }) => seen.push(data.n), { connection, concurrency: 10 });
      }
      await queue.addBulk(range(200).map((n) => ({ name: 'send', data: { n } })));
      await completed(200);
      expect(seen.sort((a, b) => a - b)).toEqual(range(200));
      await queue.obliterate();
      await completed(0);
    },

    async 'retries with a delay, and reports progress and the result'(target) {
      const { queue, work, listen } = open(target);
      work(async (job) => {
        await job.log(`attempt ${job.attemptsMade}`);
        if (job.attemptsMade === 0) throw new Error('not yet');
        await job.updateProgress({ done: 0.5 });
        return { to: job.data.to };
      });
      const job = await queue.add('send', { to: 'Zoë 🎄' }, { jobId: 'z', delay: 10, attempts: 2, backoff: 10 });
      expect(await job.waitUntilFinished(listen())).toEqual({ to: 'Zoë 🎄' });
      expect(await queue.getJob('z')).toMatchObject({ progress: { done: 0.5 }, opts: { attempts: 2 } });
      expect((await queue.getJobLogs('z')).logs).toEqual(['attempt 0', 'attempt 1']);
    },

    async 'keeps priorities, deduplication and a rate limit across a pause'(target) {
      const { queue, work, completed } = open(target);
      await queue.pause();
      const seen: number[] = [];
      work(async ({ data }) => seen.push(data), { limiter: { max: 2, duration: 50 } });
      for (const priority of [2_000_000, 1, 7, 1]) {
        await queue.add('send', priority, { priority, deduplication: { id: `p${priority}` } });
      }
      await queue.resume();
      await completed(3);
      expect(seen).toEqual([1, 7, 2_000_000]);
    },

    async 'runs a parent after its children'(target) {
      const { work, listen } = open(target);
      work(async (job) => Object.values(await job.getChildrenValues()).reduce((sum, n) => sum + n, job.data.n));
      const node = (n: number) => ({ name: 'sum', queueName: 'mail', data: { n } });
      const flows = owned(new FlowProducer({ connection: target.second }));
      const { job } = await flows.add({ ...node(100), children: [node(20), node(3)] });
      expect(await job.waitUntilFinished(listen())).toBe(123);
    },

    async 'repeats a scheduled job'(target) {
      const { queue, work, completed } = open(target);
      work(async () => {});
      await queue.upsertJobScheduler('often', { every: 30, limit: 3 });
      await completed(3);
    },
  },
  clusterCases: {
    async 'works through a cluster client'({ second }) {
      const connection = closing(new Cluster([second]), (cluster) => cluster.disconnect());
      const queue = owned(new Queue('{mail}', { connection }));
      owned(new Worker('{mail}', async ({ data }) => data * 2, { connection }));
      await queue.add('double', 21);
      await expect.poll(() => queue.getCompleted()).toMatchObject([{ returnvalue: 42 }]);
    },
  },
};
