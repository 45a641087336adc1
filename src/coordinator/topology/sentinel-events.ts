/** Publishes Sentinel's events to this node's subscribers. Each node tells its own. */

import type { Environment } from '../../acceptor/environment.js';
import type { PubSubParts } from '../../acceptor/pubsub/parts.js';
import type { Cluster } from './cluster.js';
import { eventsBetween, type SentinelEvent } from './view/sentinel.js';
import type { Topology } from './view/topology.js';

type Parts = Pick<Environment, 'config' | 'elapsed'> & Pick<PubSubParts, 'pubsub'> & { readonly cluster: Cluster };

/**
 * The successor of a lost master is announced this much later, when its clients have reconnected by themselves. An
 * ioredis client with `failoverDetector` ends for good if `+switch-master` arrives while it asks for the master.
 */
const RECONNECT_MS = 2000;

export class SentinelEvents {
  /** A client has used this node as a Sentinel. Until then, patterns such as `*` get no events that nobody asked for. */
  #isWanted = false;
  readonly #parts: Parts;
  /** The latest one with a leader. */
  #known: Topology | undefined;
  readonly #queued: SentinelEvent[] = [];
  /** Nothing is published before this monotonic time. */
  #heldUntil = Number.NEGATIVE_INFINITY;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Call before a client is told of the master, so that the next change is announced. */
  noteQuestion(): void {
    this.#isWanted = true;
    this.#noteChanges();
  }

  /** Called periodically. */
  review(): void {
    const { pubsub, elapsed } = this.#parts;
    this.#noteChanges();
    if (this.#queued.length === 0 || elapsed() < this.#heldUntil) return;
    for (const [channel, text] of this.#queued.splice(0)) {
      const message = Buffer.from(text);
      if (this.#isWanted || pubsub.subscribersOf('channel', channel) !== 0)
        pubsub.publish(channel, message, 0, message.length);
    }
  }

  #noteChanges(): void {
    const { cluster, config, elapsed } = this.#parts;
    const topology = cluster.isEnabled ? cluster.topology() : undefined;
    if (topology === undefined || topology.leader !== topology.master) return;
    const { clusterName: name, clusterPreferredEndpointType: endpointType } = config.current;
    const before = this.#known ?? topology;
    this.#known = topology;
    this.#queued.push(...eventsBetween(before, { name, endpointType, topology }));
    const former = topology.nodes.find((node) => node.name === before.master.name);
    if (former !== topology.master && former?.isConnected === false) this.#heldUntil = elapsed() + RECONNECT_MS;
  }
}
