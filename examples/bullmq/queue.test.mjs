/**
 * A BullMQ queue, its worker and their server in one process.
 *
 *   npm install path/to/ringshard-*.tgz bullmq ioredis
 *   node --test queue.test.mjs
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Queue, QueueEvents, Worker } from 'bullmq';
import { createServer } from 'ringshard';

test('a worker greets', async (t) => {
  const server = await createServer();
  const connection = { url: server.url };
  const queue = new Queue('greetings', { connection });
  const events = new QueueEvents('greetings', { connection, lastEventId: '0' });
  const worker = new Worker('greetings', async (job) => `Hello, ${job.data.name}`, { connection });
  t.after(async () => {
    await Promise.all([worker.close(), events.close(), queue.close()]);
    await server.close();
  });

  const job = await queue.add('greet', { name: 'Ada' });
  assert.equal(await job.waitUntilFinished(events), 'Hello, Ada');
});
