import { readdirSync } from 'node:fs';
import { expect, onTestFinished } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { Diskless, infoField, type Shape } from '../../support/diskless.js';
import { plain, request } from '../../support/raw-client.js';
import type { Options } from '../../support/server-process.js';
import { waitFor } from '../../support/wait.js';

export const LONG = { timeout: 240_000 };
/** As with `ringshard cache --join`. */
export const SPLIT = { 'cluster-cross-slot': 'split' };
export const KEYS = Array.from({ length: 300 }, (_, i) => `key:${i}`);

export type Three = [ClusterNode, ClusterNode, ClusterNode];

/** Does not start the nodes. They end with the test, and must have written no file. */
export async function makeCluster(size: number, shape: Shape, options: Options = {}, hasProxies = false) {
  const cluster = await Diskless.make(size, shape, options, hasProxies);
  onTestFinished(async () => {
    const files = cluster.nodes.flatMap(({ directory }) => readdirSync(directory));
    await cluster.end();
    expect(files).toEqual([]);
  });
  return cluster;
}

export async function startCluster(...given: Parameters<typeof makeCluster>): Promise<Diskless> {
  return (await (await makeCluster(...given)).heal()).settle();
}

/** Repeats the commands until none fails. */
export async function runAll(node: ClusterNode, commands: string[][]): Promise<unknown[]> {
  let replies: unknown[] = [];
  await waitFor(async () => {
    const client = await node.open();
    client.send(Buffer.concat(commands.map((words) => request(...words))));
    replies = (await client.replies(commands.length).finally(() => client.close())).map(plain);
    return replies.every((reply) => !String(reply).startsWith('-'));
  }, LONG.timeout);
  return replies;
}

export const fill = (node: ClusterNode, value: string) =>
  runAll(
    node,
    KEYS.map((key) => ['SET', key, value]),
  );

export const valuesAt = (node: ClusterNode) =>
  runAll(
    node,
    KEYS.map((key) => ['GET', key]),
  );

export const distinctAt = async (node: ClusterNode) => [...new Set(await valuesAt(node))].sort();

export const timesForgotten = async (node: ClusterNode) =>
  Number(await infoField(node, 'cluster', 'cluster_forgotten'));
