/** Where this node tells others that clients find it. */
import type { Config } from '../../config/index.js';
import { type ClientAddress, type HostPort, hostPortOf } from '../../message/client-address.js';

/** Where it listens; nothing as long as it does not. */
export interface Listening {
  readonly addresses: readonly HostPort[];
  readonly tlsAddresses: readonly HostPort[];
}

/** `peerAddress`: where its peers find it, which is where clients do unless an option says otherwise. */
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
  };
}

/** The system chooses it when the server listens. */
function numberOf(port: number | string): number {
  return typeof port === 'number' ? port : 0;
}
