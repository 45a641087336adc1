/**
 * Locks, a rate limiter and Laravel's queue, whose scripts use keys of several slots, on `ringshard cache --join` through a
 * rolling restart. `npm run sites` installs Laravel.
 */
import { spawnSync } from 'node:child_process';
import { Redis } from 'ioredis';
import Redlock from 'redlock';
import { expect, it, onTestFailed } from 'vitest';
import { Child } from '../../support/child.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/groups.js';
import { waitFor } from '../../support/wait.js';
import { closing, range } from '../library.js';
import { LONG } from './deploy.js';
import { fixture, Rolling, SHAPES } from './rolling.js';

const HAS_LARAVEL = spawnSync('php', ['-r', "require 'Illuminate/Redis/autoload.php';"]).status === 0;
const LIMIT = 3;
/** A sliding window over two keys. */
const LIMITER = `local used = (redis.call('GET', KEYS[1]) or 0) + (redis.call('GET', KEYS[2]) or 0)
if used >= tonumber(ARGV[1]) then return 0 end
redis.call('SET', KEYS[1], used + 1, 'EX', 3600)
return 1`;

/** Six clients compete for one lock on two resources, and for one user's requests. */
async function compete(port: number, round: number): Promise<void> {
  const clients = range(6).map(() => new Redis(port, '127.0.0.1', { retryStrategy: () => null }));
  try {
    const errors: unknown[] = [];
    const lock = (client: Redis) =>
      new Redlock([client as never], { retryCount: 0 })
        .on('clientError', (error) => errors.push(error))
        .lock([`account:${round}:from`, `account:${round}:to`], 3_600_000);
    const locks = await Promise.allSettled(clients.map(lock));
    expect([errors, locks.filter(({ status }) => status === 'fulfilled').length]).toEqual([[], 1]);
    const ask = (client: Redis) => client.eval(LIMITER, 2, `rate:${round}:now`, `rate:${round}:before`, LIMIT);
    expect((await Promise.all(clients.map(ask))).filter(Boolean)).toHaveLength(LIMIT);
  } finally {
    for (const client of clients) client.disconnect();
  }
}

const queueAt = (port: number, role: string): Child => {
  const child = new Child('php', [fixture('queue.php'), role, `${port}`]);
  return closing(child, () => child.kill());
};

/** Without the other nodes' relays. */
async function clientsOf(node: ClusterNode): Promise<string> {
  return String(await ask(node, 'CLIENT', 'LIST')).replace(/^.*(lib-name=ringshard|addr=in-process).*$/gm, '');
}

/** These clients do not repeat a request whose connection has closed, so a node stops only once they have left. */
const clientsLeave = (node: ClusterNode) => waitFor(async () => !/cmd=(eval|hello|info)/.test(await clientsOf(node)));

const NAME = 'no job is lost or runs twice, and no lock has two holders: $count nodes, $replicas copies';

it.skipIf(!HAS_LARAVEL).each(SHAPES)(NAME, LONG, async (shape) => {
  const rolling = await Rolling.start(shape);
  const { cluster, port } = rolling;
  const producer = queueAt(port, 'producer');
  const workers = range(6).map(() => queueAt(port, 'worker'));
  const all = [producer, ...workers];
  onTestFailed(() => console.log(all.map(({ errors }) => errors).join('')));
  const jobs = () => workers.flatMap(({ output }) => output.match(/^\d+$/gm) ?? []).map(Number);
  let [rounds, isOver] = [0, false];
  const competing = (async () => {
    while (!isOver) await compete(port, rounds++);
  })();
  const work = async (): Promise<void> => {
    const [jobsBefore, roundsBefore] = [jobs().length, rounds];
    const hasAdvanced = (): boolean => {
      expect(all.filter(({ hasExited }) => hasExited).map(({ text }) => text.slice(-500))).toEqual([]);
      return jobs().length > jobsBefore + 30 && rounds > roundsBefore + 1;
    };
    await Promise.race([competing, waitFor(hasAdvanced, 120_000)]);
  };
  try {
    for (const node of cluster.nodes) await rolling.restart(node, work, clientsLeave);
  } finally {
    isOver = true;
  }
  await competing;
  producer.signal('SIGTERM');
  expect(await producer.exited).toBe(0);
  const pushed = Number(producer.output);
  const first = cluster.nodes[0] as ClusterNode;
  const left = ['', ':delayed', ':reserved'].map((suffix) => `queues:default${suffix}`);
  const isEmpty = async () =>
    (await ask(first, 'EVAL', "return redis.call('EXISTS', unpack(KEYS))", '3', ...left)) === 0;
  await waitFor(isEmpty, 120_000);
  for (const worker of workers) worker.signal('SIGTERM');
  expect(await Promise.all(workers.map(({ exited }) => exited))).toEqual(workers.map(() => 0));
  expect(jobs().sort((a, b) => a - b)).toEqual(range(pushed).map((i) => i + 1));
});
