/** Publishes Sentinel's events to this node's subscribers. Each node tells its own. */
import { eventsBetween } from '../../cluster/sentinel.js';
import type { Topology } from '../../cluster/topology.js';
import type { Environment } from '../environment.js';
import type { PubSubParts } from '../pubsub/parts.js';
import type { Cluster } from './cluster.js';

type Parts = Pick<Environment, 'config'> & Pick<PubSubParts, 'pubsub'> & { readonly cluster: Cluster };

export class SentinelEvents {
  /** A client has used this node as a Sentinel. Until then, patterns such as `*` get no events that nobody asked for. */
  #isWanted = false;
  readonly #parts: Parts;
  /** The latest one with a leader. */
  #known: Topology | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Call before a client is told of the master, so that the next change is announced. */
  noteQuestion(): void {
    this.#isWanted = true;
    this.review();
  }

  /** Called periodically. */
  review(): void {
    const { cluster, config, pubsub } = this.#parts;
    const topology = cluster.isEnabled ? cluster.topology() : undefined;
    if (topology === undefined || topology.leader !== topology.master) return;
    const { clusterName: name, clusterPreferredEndpointType: endpointType } = config.current;
    const events = eventsBetween(this.#known ?? topology, { name, endpointType, topology });
    this.#known = topology;
    for (const [channel, text] of events) {
      const message = Buffer.from(text);
      if (this.#isWanted || pubsub.subscribersOf('channel', channel) !== 0)
        pubsub.publish(channel, message, 0, message.length);
    }
  }
}
