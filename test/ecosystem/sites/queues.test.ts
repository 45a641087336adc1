/**
 * Job queues whose keys have no common hash tag, on `ringshard cache --join` through a rolling restart. `npm run sites`
 * installs Sidekiq and Celery.
 */
import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/groups.js';
import { range } from '../library.js';
import { LONG } from './deploy.js';
import { fixture, NO_EVICTION, ONE_COPY, PYTHON, printed, Rolling, SHAPES } from './rolling.js';

const WORKERS = 2;
const JOBS_A_STAGE = 15;

/** A producer prints `added ID` for each job, and a worker `ran ID`. */
interface Queue {
  readonly program: string;
  readonly file: string;
  /** These exist while a job is unfinished. */
  readonly keys: readonly string[];
}

const BULLMQ: Queue = {
  program: process.execPath,
  file: 'bullmq.mjs',
  keys: ['wait', 'active', 'delayed', 'prioritized', 'waiting-children'].map((state) => `bull:mail:${state}`),
};
const SIDEKIQ: Queue = { program: 'ruby', file: 'sidekiq.rb', keys: ['queue:urgent', 'queue:default'] };
const CELERY: Queue = { program: PYTHON, file: 'celery_app.py', keys: ['celery', 'urgent', 'unacked'] };

/** Runs a producer and workers while the nodes restart, and then until the queue is empty. */
async function checkJobs(rolling: Rolling, queue: Queue, nodes: readonly ClusterNode[]): Promise<void> {
  const run = (role: string) => rolling.run(queue.program, fixture(queue.file), role, rolling.port);
  const producer = run('producer');
  const workers = range(WORKERS).map(() => run('worker'));
  const work = () => rolling.advance(workers, 'ran', JOBS_A_STAGE);
  await work();
  for (const node of nodes) await rolling.restart(node, work);
  await rolling.stop([producer]);
  expect(await rolling.splits()).toBeGreaterThan(0);
  await rolling.until(async () => (await ask(nodes[0] as ClusterNode, 'EXISTS', ...queue.keys)) === 0);
  await rolling.stop(workers);
  expect(printed(workers, 'ran').sort()).toEqual(printed([producer], 'added').sort());
}

const works = (program: string, ...args: string[]) => spawnSync(program, args).status === 0;

describe('no job is lost or runs twice', LONG, () => {
  it.each(SHAPES)('BullMQ: $count nodes, $replicas copies', async (shape) => {
    const rolling = await Rolling.start(shape, NO_EVICTION);
    await checkJobs(rolling, BULLMQ, rolling.cluster.nodes);
  });

  it.skipIf(!works('ruby', '-e', 'require "sidekiq"'))('Sidekiq with two queues', async () => {
    const rolling = await Rolling.start(ONE_COPY, NO_EVICTION);
    await checkJobs(rolling, SIDEKIQ, rolling.cluster.nodes);
  });

  // Celery pops a job and then notes it as unacknowledged, and does not retry that. So with any server, a connection that
  // closes can cost a job. Its programs therefore start anew for each node, and connect only to the others.
  it.skipIf(!works(PYTHON, '-c', 'import celery, redis'))('Celery with results', async () => {
    const rolling = await Rolling.start(ONE_COPY, NO_EVICTION);
    for (const node of rolling.cluster.nodes) {
      rolling.unlist(node);
      await checkJobs(rolling, CELERY, [node]);
    }
  });
});
