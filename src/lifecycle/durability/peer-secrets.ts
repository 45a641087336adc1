/** Passes changes of the cluster's secret to the consensus thread, and warns of a peer port that lets anybody in. */
import type { Environment } from '../../acceptor/environment.js';
import { SECRET_OPTIONS, secretsOf } from '../../config/cluster-secret.js';
import { peerAddressOf } from '../../config/peers.js';
import type { ToConsensus } from '../../rings/messages/consensus.js';
import { guestGroupOf } from '../../rings/messages/guest-address.js';

/** Returns the functions that end it. */
export function followSecrets(
  { config, log }: Environment,
  post: (message: ToConsensus) => void,
  listening: Promise<void>,
): (() => void)[] {
  let wasOpen = false;
  const warn = (): void => {
    const { peers, nodeId, tlsCluster } = config.current;
    const { keys, isRequired } = secretsOf(config.current);
    const address = peerAddressOf(peers, nodeId);
    const isOpen = address !== '' && guestGroupOf(address) === undefined && !tlsCluster && !isRequired;
    if (isOpen && !wasOpen) {
      const action =
        keys.length === 0
          ? 'set cluster-secret on all nodes; in a running cluster, first with cluster-secret-optional yes'
          : 'set cluster-secret-optional no, once all nodes have the secret';
      log.warning('the peer port requires no secret: whoever reaches it can act as a node', { address, action });
    }
    wasOpen = isOpen;
  };
  const send = (): void => {
    post({ type: 'secrets', secrets: secretsOf(config.current) });
    warn();
  };
  void listening.then(warn);
  return SECRET_OPTIONS.map((name) => config.on(name, () => queueMicrotask(send)));
}
