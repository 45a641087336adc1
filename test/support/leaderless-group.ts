/** A cluster with a leaderless database that is formed with `--join` and `--replicas all`. */
import { expect, onTestFailed, onTestFinished } from 'vitest';
import { LEADERLESS } from './cluster/leaderless.js';
import { statusOf } from './cluster/lost-disk.js';
import type { ClusterNode } from './cluster/node.js';
import { TRANSIENT_ERROR } from './cluster/retry.js';
import { addressOf, clusterCommand, Growing } from './growing.js';
import type { Word } from './raw-client.js';
import type { Options } from './server-process.js';
import { waitFor } from './wait.js';

export const ONE_GROUP: Options = { replicas: 'all', 'leaderless-database': LEADERLESS };

/** Makes a node for each letter, and starts none. All have the same list, of the first three. They end with the test. */
export async function listedNodes(names: string, options: Options = ONE_GROUP): Promise<Growing> {
  const all = new Growing();
  onTestFinished(() => all.end());
  onTestFailed(() => console.log(all.outputs()));
  for (const name of names) await all.make(name);
  const join = all.nodes.slice(0, 3).map(addressOf).join();
  for (const node of all.nodes) all.configure(node, { join, ...options });
  return all;
}

/** Starts those that do not run, and waits as an operator would. */
export async function bringUp(nodes: readonly ClusterNode[]): Promise<void> {
  for (const node of nodes) if (!node.isRunning) node.start();
  const waited = await clusterCommand(nodes[0] as ClusterNode, 'wait', '--nodes', `${nodes.length}`, '--timeout', '2m');
  expect(waited.text).toContain(`1 group, ${nodes.length} nodes, all nodes are ready`);
}

export async function acceptorsAt(node: ClusterNode): Promise<string> {
  const { paxos } = await statusOf(node);
  return [paxos?.acceptors.toSorted().join(''), ...(paxos?.nextAcceptors ?? [])].join(' ');
}

/** One attempt at a command in the leaderless database. */
export async function tryLeaderless(node: ClusterNode, ...words: Word[]): Promise<unknown> {
  const client = await node.open();
  try {
    await client.call('SELECT', LEADERLESS);
    return await client.call(...words);
  } finally {
    client.close();
  }
}

/** For commands that may be repeated. */
export async function askLeaderless(node: ClusterNode, ...words: Word[]): Promise<unknown> {
  let reply: unknown;
  await waitFor(async () => {
    reply = await tryLeaderless(node, ...words);
    return !TRANSIENT_ERROR.test(String(reply));
  });
  return reply;
}
