/** Compares the keys, values and expiry times of nodes. */

import { RawClient, type Word } from '../raw-client.js';
import { TREE_TYPES, treeRead } from '../tree-writes.js';
import { waitFor } from '../wait.js';
import type { ClusterNode } from './node.js';

/** Errors of a node that cannot serve consistent reads right now. A busy machine can cause them at any time. */
const NOT_NOW = /^-(CLUSTERDOWN|TRYAGAIN|LOADING) /;

async function ask(client: RawClient, ...command: Word[]): Promise<unknown> {
  let answer: unknown;
  await waitFor(async () => {
    answer = await client.call(...command);
    return !NOT_NOW.test(String(answer));
  });
  return answer;
}

async function readValue(client: RawClient, key: string): Promise<unknown> {
  const value = await ask(client, 'GET', key);
  if (!String(value).startsWith('-WRONGTYPE')) return value;
  const type = String(await ask(client, 'TYPE', key));
  return TREE_TYPES.some((name) => name === type) ? ask(client, ...treeRead(key, type)) : type;
}

/** One line per key, sorted, with its value and expiry time (-1: none). */
async function contentsOf(node: ClusterNode): Promise<string[]> {
  const client = await RawClient.open(node.ports.client);
  try {
    const answer = await ask(client, 'KEYS', '*');
    if (!Array.isArray(answer)) throw new Error(`node ${node.id} does not show its keys: ${answer}`);
    const keys = (answer as string[]).sort();
    const lines: string[] = [];
    for (const key of keys) {
      lines.push(`${key} = ${await readValue(client, key)}, expires ${await ask(client, 'PEXPIRETIME', key)}`);
    }
    return lines;
  } finally {
    client.close();
  }
}

/** Throws with the differences unless all nodes have the same data. Returns the number of keys. */
export async function compareContents(nodes: readonly ClusterNode[]): Promise<number> {
  const all = await Promise.all(nodes.map(contentsOf));
  const [first = [], ...rest] = all;
  for (const [i, other] of rest.entries()) {
    const missing = first.filter((line) => !other.includes(line));
    const added = other.filter((line) => !first.includes(line));
    if (missing.length + added.length === 0) continue;
    const [a, b] = [nodes[0]?.id, nodes[i + 1]?.id];
    throw new Error(
      `nodes ${a} and ${b} differ\nonly ${a} has: ${missing.slice(0, 10).join('; ')}\nonly ${b}: ${added.slice(0, 10).join('; ')}`,
    );
  }
  return first.length;
}
