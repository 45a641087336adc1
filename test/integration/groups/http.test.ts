/** What `/v1/cluster`, the dashboard's figures and `/metrics` say about groups and moves. */
import { expect, onTestFinished, test } from 'vitest';
import { Partitioning } from '../../../src/http/api/partitioning.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask, Groups, tagIn } from '../../support/groups.js';

const get = (node: ClusterNode, path: string) => fetch(`http://127.0.0.1:${node.ports.http}${path}`);

test('HTTP shows the groups, and counts a move at its source', async () => {
  const cluster = await Groups.start(2, { isUnspread: true, options: { shards: 1 } });
  onTestFinished(() => cluster.end());
  const [source, target] = cluster.nodes as [ClusterNode, ClusterNode];
  const [from, to] = cluster.ids;
  await ask(source, 'MSET', `${tagIn(1)}a`, '1', `${tagIn(1)}b`, '2');
  await cluster.move(0, 1, [1, 2]);

  for (const path of ['/v1/cluster', '/dashboard/figures']) {
    const { partitioning } = (await (await get(source, path)).json()) as { partitioning: unknown };
    // Parsing drops the fields that the OpenAPI description lacks.
    expect(Partitioning.parse(partitioning)).toEqual(partitioning);
    expect(partitioning).toMatchObject({
      group: from,
      groups: expect.arrayContaining([expect.objectContaining({ id: to, slots: [[128, 383]] })]),
      moves: [{ from, to, bins: [1, 2], phase: 'done', sentKeys: 2 }],
    });
  }

  // CLUSTER SLOTS does not make a cluster client of the connection that requests share.
  for (const [words, result] of [
    [['CLUSTER', 'SLOTS'], expect.any(Array)],
    [['DBSIZE'], 2],
  ]) {
    const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(words) };
    expect(await (await fetch(`http://127.0.0.1:${source.ports.http}/v1/commands`, request)).json()).toEqual({
      result,
    });
  }

  const metrics = async (node: ClusterNode) => (await (await get(node, '/metrics')).text()).split('\n');
  expect(await metrics(source)).toEqual(
    expect.arrayContaining([
      `ringshard_groups{group="${from}"} 2`,
      `ringshard_moves_running{group="${from}"} 0`,
      `ringshard_moves_total{group="${from}",result="done"} 1`,
      `ringshard_moved_keys_total{group="${from}"} 2`,
    ]),
  );
  expect(await metrics(target)).toEqual(
    expect.arrayContaining([`ringshard_bins_owned{group="${to}"} 2`, `ringshard_moved_keys_total{group="${to}"} 0`]),
  );
});
