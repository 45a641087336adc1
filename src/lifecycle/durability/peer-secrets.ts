/** Passes changes of the cluster's secret to the consensus thread, and refuses a peer port that lets anybody in. */
import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { Environment } from '../../acceptor/environment.js';
import { SECRET_OPTIONS, secretsOf } from '../../config/cluster-secret.js';
import { type Config, listenAddresses } from '../../config/index.js';
import { parseJoin, peerAddressOf } from '../../config/peers.js';
import { hostPortOf, isLoopback } from '../../rings/messages/client-address.js';
import type { ToConsensus } from '../../rings/messages/consensus.js';
import { guestGroupOf } from '../../rings/messages/guest-address.js';

type Parts = Environment & Pick<ClientParts, 'access'>;

/** The host of the node's peer port. Until the node has a place, those from which it will learn its own. */
function peerHosts({ peers, nodeId, join, replicas, bind }: Config): readonly string[] {
  const address = peerAddressOf(peers, nodeId);
  if (address !== '') return guestGroupOf(address) === undefined ? [hostPortOf(address).host] : [];
  return (join === '' && replicas !== 0 ? listenAddresses(bind) : parseJoin(join)).map(({ host }) => host);
}

/** Throws if the peer port would let other machines get past the password or the protected mode of the client port. */
export function refuseOpenPeerPort({ config, access }: Parts): void {
  const { requirepass, protectedMode, tlsCluster, clusterSecretOptional } = config.current;
  if (peerHosts(config.current).every((host) => host === 'localhost' || isLoopback(host))) return;
  if (tlsCluster || clusterSecretOptional || secretsOf(config.current).isRequired) return;
  if (requirepass === '' && access.users.default.isOpen && !protectedMode) return;
  throw new Error(
    'the peer port would give all data to whoever reaches it: set cluster-secret on all nodes. ' +
      'In a running cluster, first set it together with cluster-secret-optional yes',
  );
}

/** Returns the functions that end it. */
export function followSecrets(server: Parts, post: (message: ToConsensus) => void): (() => void)[] {
  const { config } = server;
  const send = (): void => post({ type: 'secrets', secrets: secretsOf(config.current) });
  const guarded = [...SECRET_OPTIONS, 'requirepass', 'protected-mode'] as const;
  return [
    ...guarded.map((name) => config.on(name, () => refuseOpenPeerPort(server))),
    ...SECRET_OPTIONS.map((name) => config.on(name, () => queueMicrotask(send))),
  ];
}
