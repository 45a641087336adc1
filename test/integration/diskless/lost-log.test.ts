/** A node that gives its log up first answers every request that waits for it. */
import { expect, it, onTestFinished } from 'vitest';
import { ifThorough } from '../../support/seed.js';
import { waitFor } from '../../support/wait.js';
import { LONG, runAll, startCluster, type Three } from './support.js';

const SHAPES = ['peers' as const, ...ifThorough(3 as const)];
const WRITES = [
  ['SET', 'key', 'old'],
  ['SET', 'large', 'v'.repeat(3_000_000)],
  ['FLUSHALL'],
  ['BLPOP', 'list', '0'],
  ['EVAL', "return redis.call('INCR', KEYS[1])", '1', 'counter'],
];

it.each(SHAPES)('fails the writes of a leader whose followers restart (%s)', LONG, async (shape) => {
  // No timeout plays a part.
  const cluster = await startCluster(3, shape, { 'cluster-write-timeout': 600_000 });
  const leader = await cluster.leader();
  const followers = cluster.others(leader) as Three;
  const clients = await Promise.all([...WRITES, 'WAIT'].map(() => leader.open()));
  onTestFinished(() => {
    for (const client of clients) client.close();
  });
  await runAll(leader, [['RPUSH', 'list', 'one']]);
  for (const node of followers) node.stop();
  const writes = WRITES.map((words, i) => clients[i].call(...words));
  const wait = clients.at(-1).call('WAIT', '3', '0');
  await waitFor(() => leader.output.includes('leads no more'), LONG.timeout);
  await cluster.restart(...followers);
  for (const reply of await Promise.all(writes)) expect(reply).toMatch(/^-(UNKNOWNOUTCOME|CLUSTERDOWN|LOADING) /);
  expect(String(await wait)).toMatch(/^(0$|-CLUSTERDOWN |-LOADING )/);
  await cluster.ready();
  for (const client of clients) expect(await client.call('GET', 'key')).toBeNull();
});
