/** A node that has fallen behind the start of the leader's log catches up from a snapshot. */

import { expect, it } from 'vitest';
import type { ClusterDocument } from '../../../src/coordinator/topology/document.js';
import { compareContents } from '../../support/cluster/contents.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { dict, LATER, requestsFor, smallDicts } from '../../support/dicts.js';
import { library } from '../../support/functions.js';
import { NEWER_STREAMS, SMALL_TREES } from '../../support/saved-trees.js';
import { names } from '../../support/values.js';
import { waitFor } from '../../support/wait.js';
import { block } from '../../support/waiters.js';

const TIMEOUT_MS = 120_000;
/** Fills a log segment in a few writes. */
const VALUE = 'x'.repeat(100_000);
/** A node that is down would end its clients' waits. */
const PATIENT = { 'cluster-write-timeout': 2 * TIMEOUT_MS };
const { cluster, open } = useCluster(3, { ...PATIENT, shards: 2, 'log-keep-size': 0, 'cluster-compare-interval': 1 });

async function statusOf(node: ClusterNode): Promise<ClusterDocument> {
  return JSON.parse(String(await ask(node, 'RAFT', 'STATUS'))) as ClusterDocument;
}

/** Writes until the node has compacted its log past index `last`. */
async function outrun(node: ClusterNode, last: number): Promise<void> {
  const client = await open(node);
  for (let round = 0; (await statusOf(node)).log.first <= last; round++) {
    for (let i = 0; i < 15; i++) expect(await client.call('SET', `big:${i}`, `${round}${VALUE}`)).toBe('OK');
    expect(await client.call('SET', `round:${round}`, round, 'EX', 1000)).toBe('OK');
    expect(await client.call('RAFT', 'SNAPSHOT')).toBe('OK');
  }
}

it('a restarted node catches up from a snapshot', { timeout: TIMEOUT_MS }, async () => {
  const leader = await cluster().leader();
  const [away, other] = cluster().others(leader.id) as [ClusterNode, ClusterNode];
  await ask(leader, 'SET', 'gone', 'by then');
  await ask(other, 'FUNCTION', 'LOAD', library('gone', 'return 0'));
  await cluster().settle();
  const { log } = await statusOf(away);
  await away.kill();
  await ask(leader, 'DEL', 'gone');
  await ask(leader, 'FUNCTION', 'DELETE', 'gone');
  await ask(other, 'FUNCTION', 'LOAD', library('added', 'return 1'));
  // The digests must agree although the forms differ.
  await ask(other, 'CONFIG', 'SET', 'set-max-intset-entries', '0');
  const writer = await open(leader);
  const sets = [dict('set', 'some', names('', 100)), dict('set', 'many', names('m', 5000))];
  for (const words of [...smallDicts(true), ...sets].flatMap(requestsFor)) await writer.callWith(words);
  for (const words of [...SMALL_TREES, ...NEWER_STREAMS]) await writer.callWith(words);
  for (const node of [leader, other]) await outrun(node, log.last);
  away.start();
  await away.ready();
  await cluster().settle();
  await compareContents(cluster().nodes);
  expect(await ask(away, 'GET', 'gone')).toBeNull();
  expect(await ask(away, 'FUNCTION', 'LIST')).toEqual([expect.arrayContaining(['added'])]);
  expect(await ask(away, 'XLEN', 'groups')).toBe(7);
  expect(await ask(away, 'SCARD', 'many')).toBe(5000);
  expect(await ask(away, 'HPEXPIRETIME', 'expiring', 'FIELDS', '1', 'soon')).toEqual([LATER]);
  // The status lags, and the other node may lead by now.
  await waitFor(async () =>
    (await Promise.all([leader, other].map(statusOf))).some((one) => one.snapshots.sentBytes > 0),
  );
  // The nodes' own consistency check agrees.
  await waitFor(async () => {
    const found = await Promise.all([leader, away, other].map(async (node) => (await statusOf(node)).snapshots));
    expect(found.map(({ mismatch }) => mismatch)).toEqual(['', '', '']);
    return found.every(({ agreedIndex }) => agreedIndex > log.last);
  }, TIMEOUT_MS);
});

it('a partitioned node serves no stale data while it catches up', { timeout: TIMEOUT_MS }, async () => {
  const leader = await cluster().leader();
  const [away] = cluster().others(leader.id) as [ClusterNode];
  await ask(leader, 'SET', 'changed', 'before');
  await cluster().settle();
  const { log } = await statusOf(away);
  const popped = await block(await open(away), await open(away), 'BLPOP queue 0');
  for (const link of cluster().around(away.id)) link.hold();
  await ask(leader, 'SET', 'changed', 'after');
  await ask(leader, 'RPUSH', 'queue', 'job');
  await outrun(leader, log.last);
  for (const link of cluster().around(away.id)) link.clear();
  // Reads return the new value or an error, never the old value.
  const client = await open(away);
  await waitFor(async () => {
    const answer = await client.call('GET', 'changed');
    if (answer !== 'after') expect(answer).toMatch(/^-(LOADING|CLUSTERDOWN)/);
    return answer === 'after';
  }, TIMEOUT_MS);
  expect(await popped()).toEqual(['queue', 'job']);
  await cluster().settle();
  await compareContents(cluster().nodes);
});
