/** Job queues. The producer and the worker use different nodes. */
import BeeQueue from 'bee-queue';
import Bull from 'bull';
import { Queue, Scheduler, Worker } from 'node-resque';
import { expect } from 'vitest';
import { type Address, closing, type Library, range } from '../library.js';
import { bullmq } from './bullmq.js';

const bull: Library = {
  packages: ['bull'],
  cases: {
    async 'processes plain, delayed and failing jobs'({ first, second }) {
      const open = (redis: Address) => closing(new Bull('video', { redis: { ...redis } }), (queue) => queue.close());
      const queue = open(first);
      void open(second).process(4, async ({ data, attemptsMade }) => {
        if (data.n === 3 && attemptsMade === 0) throw new Error('not yet');
        return data.n * 2;
      });
      await queue.addBulk(range(20).map((n) => ({ data: { n }, opts: { attempts: 2, priority: n % 3 } })));
      const delayed = await queue.add({ n: 21 }, { delay: 20 });
      expect(await delayed.finished()).toBe(42);
      await expect.poll(() => queue.getJobCounts()).toMatchObject({ completed: 21, failed: 0, active: 0 });
    },
  },
};

const beeQueue: Library = {
  packages: ['bee-queue'],
  cases: {
    async 'processes jobs and tells the producer'({ first, second }) {
      const open = (redis: Address) =>
        closing(new BeeQueue('sums', { redis, activateDelayedJobs: true }), (queue) => queue.close()).ready();
      const queue = await open(first);
      const results: number[] = [];
      queue.on('job succeeded', (_id, result) => results.push(result));
      (await open(second)).process(3, async (job: BeeQueue.Job<{ n: number }>) => job.data.n);
      await queue.saveAll(range(9).map((n) => queue.createJob({ n })));
      await queue
        .createJob({ n: 9 })
        .delayUntil(Date.now() + 20)
        .save();
      await expect.poll(() => results.sort()).toEqual(range(10));
      expect(await queue.checkHealth()).toMatchObject({ succeeded: 10, active: 0, delayed: 0 });
      expect(await queue.checkStalledJobs()).toBe(0);
    },
  },
};

const nodeResque: Library = {
  packages: ['node-resque'],
  cases: {
    async 'runs queued and scheduled jobs'({ first, second }) {
      const sums: number[] = [];
      const jobs = { add: { plugins: ['JobLock'], perform: async (a: number, b: number) => sums.push(a + b) } };
      const queue = new Queue({ connection: { ...first } }, jobs);
      const scheduler = new Scheduler({ connection: { ...first }, timeout: 20 });
      const worker = new Worker({ connection: { ...second }, queues: ['math'], timeout: 20 }, jobs);
      for (const part of [queue, scheduler, worker]) await closing(part, () => part.end()).connect();
      await queue.enqueue('math', 'add', [1, 2]);
      await queue.enqueueIn(0, 'math', 'add', [3, 4]);
      await Promise.all([worker.start(), scheduler.start()]);
      await expect.poll(() => queue.stats()).toMatchObject({ processed: '2' });
      expect(sums).toEqual([3, 7]);
    },
  },
};

export const QUEUES = [bullmq, bull, beeQueue, nodeResque];
