/** Computes the client address that this node announces to the cluster. */
import type { Config } from '../../config/index.js';
import { type ClientAddress, type HostPort, hostPortOf } from '../../rings/messages/client-address.js';

/** The addresses that the node listens on. Empty until it does. */
export interface Listening {
  readonly addresses: readonly HostPort[];
  readonly tlsAddresses: readonly HostPort[];
}

/** The host defaults to that of `peerAddress`, the address at which peers reach this node. */
export function announcedAddress(
  config: Config,
  peerAddress: string,
  { addresses: [plain], tlsAddresses: [secure] }: Listening,
): ClientAddress {
  const { clusterAnnounceIp, clusterAnnouncePort, clusterAnnounceTlsPort, clusterAnnounceHostname } = config;
  return {
    host: clusterAnnounceIp || hostPortOf(peerAddress).host,
    port: clusterAnnouncePort || (plain?.port ?? numberOf(config.port)),
    tlsPort: clusterAnnounceTlsPort || (secure?.port ?? numberOf(config.tlsPort)),
    hostname: clusterAnnounceHostname,
    ...(config.availabilityZone !== '' && { zone: config.availabilityZone }),
  };
}

/** Returns 0 for a port that the operating system has yet to choose. */
function numberOf(port: number | string): number {
  return typeof port === 'number' ? port : 0;
}
