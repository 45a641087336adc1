/** Nodes that are started with `--replicas` or `--join`, each a real process. The caller must `end` them. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCluster } from '../../src/cli/cluster/main.js';
import type { GroupsDocument } from '../../src/coordinator/partition/document.js';
import { ClusterNode } from './cluster/node.js';
import { statusOf } from './groups.js';
import type { Options } from './server-process.js';
import { waitFor } from './wait.js';

const TIMEOUT_MS = 90_000;

export function addressOf({ ports }: ClusterNode): string {
  return `127.0.0.1:${ports.client}`;
}

/** Runs `ringshard cluster` against a node. */
export async function clusterCommand(node: ClusterNode, ...args: string[]): Promise<{ code: number; text: string }> {
  let text = '';
  const write = (more: string): void => {
    text += more;
  };
  const code = await runCluster([...args, '--url', `redis://${addressOf(node)}`], {}, { out: write, error: write });
  return { code, text };
}

/** Waits until a node's status satisfies `holds`. */
export async function untilStatus(node: ClusterNode, holds: (status: GroupsDocument) => boolean): Promise<void> {
  await waitFor(() => statusOf(node).then(holds, () => false), TIMEOUT_MS);
}

export class Growing {
  readonly nodes: ClusterNode[] = [];
  readonly #directory = mkdtempSync(join(tmpdir(), 'ringshard-growing-'));

  /** Does not start it. */
  async make(name: string, options: Options = {}): Promise<ClusterNode> {
    const node = await ClusterNode.make(name, this.#directory);
    this.nodes.push(node);
    this.configure(node, options);
    return node;
  }

  configure(node: ClusterNode, options: Options): void {
    node.configure('', { 'cluster-enabled': 'no', 'cluster-port': node.ports.peer, shards: 1, ...options });
  }

  async start(name: string, options: Options): Promise<ClusterNode> {
    const node = await this.make(name, options);
    node.start();
    await node.ready();
    return node;
  }

  outputs(): string {
    return this.nodes.map(({ id, output }) => `--- ${id}\n${output}`).join('\n');
  }

  async end(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
