/** A cluster keeps the `replicas` with which it was founded, whatever its nodes are started with later. */
import type { Environment } from '../../acceptor/environment.js';
import { staysOneGroup } from '../../coordinator/partition/protocol/map.js';

export function adoptReplicas({ config, log }: Environment, replicas: number): void {
  // Whoever asks for one group relies on transactions over any keys.
  if (staysOneGroup(config.current) && !staysOneGroup({ replicas })) {
    log.warning(`'replicas all' has no effect: this cluster was founded with replicas ${replicas}`, {
      action: "to keep all keys in one group, start a new cluster with 'replicas all'",
    });
  }
  config.settle({ replicas });
}
