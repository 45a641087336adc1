/**
 * Fills one node's disk. The node must not acknowledge writes it cannot store, and must recover once there is space.
 */
import type { Cluster } from '../support/cluster/cluster.js';
import type { Fault } from '../support/cluster/faults.js';
import { fill, freeSpace, mountSmallDisk } from '../support/cluster/full-disk.js';
import type { ClusterNode } from '../support/cluster/node.js';

/** Enough for the log of a long run. */
const MEGABYTES = 256;

export class DiskFault implements Fault {
  readonly name = 'disk full';
  readonly node: ClusterNode;
  /** Why this fault is unavailable, if it is. */
  readonly problem: string | undefined;

  /** Construct before the nodes start. */
  constructor(cluster: Cluster) {
    this.node = cluster.nodes[0] as ClusterNode;
    this.problem = mountSmallDisk(this.node.directory, MEGABYTES);
  }

  get isPossible(): boolean {
    return this.problem === undefined;
  }

  async begin(): Promise<string> {
    fill(this.node.directory);
    return `${this.name}: ${this.node.id}`;
  }

  async end(): Promise<void> {
    // A node that starts on the full disk exits. It must have done so before the healing looks for ended nodes.
    this.node.resume();
    if (this.node.isRunning) await this.node.ready().catch(() => {});
    freeSpace(this.node.directory);
  }
}
