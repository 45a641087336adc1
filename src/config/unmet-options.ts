/** Redis's options without effect whose value matters only beside other options. Such a value is refused, too. */
import { majorityOf } from '../base/majority.js';
import { DEFAULT_REPLICAS } from '../rings/messages/peer-address.js';
import type { Config, OptionName } from './options/table.js';
import { parseJoin, parsePeers } from './peers.js';

interface Rule {
  readonly name: OptionName;
  /** Why the configuration does not do what the option asks for, or false if it does. */
  readonly unmet: (config: Config) => string | false;
}

const inCluster =
  (isSet: (config: Config) => boolean, reason: string): Rule['unmet'] =>
  (config) =>
    config.clusterEnabled && isSet(config) && reason;

const ANY_MAY_LEAD = 'any node of a cluster may become its leader';
const OWN_CERTIFICATE = 'nodes show each other tls-cert-file and tls-key-file';

export const UNMET_OPTIONS: readonly Rule[] = [
  {
    name: 'min-replicas-to-write',
    unmet: (config) =>
      config.minReplicasToWrite > followersOfWrite(config) &&
      `the write quorum guarantees only ${followersOfWrite(config)}: remove this option, or run a cluster with more copies`,
  },
  {
    name: 'tls-replication',
    unmet: inCluster(
      (c) => c.tlsReplication && !c.tlsCluster,
      'only tls-cluster yes encrypts the traffic between nodes',
    ),
  },
  {
    name: 'tls-client-cert-file',
    unmet: (c) => c.tlsCluster && ![c.tlsCertFile, ''].includes(c.tlsClientCertFile) && OWN_CERTIFICATE,
  },
  { name: 'replica-priority', unmet: inCluster((c) => c.replicaPriority === 0, ANY_MAY_LEAD) },
  { name: 'cluster-replica-no-failover', unmet: inCluster((c) => c.clusterReplicaNoFailover, ANY_MAY_LEAD) },
  {
    name: 'bind-source-addr',
    unmet: inCluster((c) => c.bindSourceAddr !== '', 'the system chooses the source address'),
  },
  {
    name: 'cluster-announce-bus-port',
    unmet: inCluster(
      (c) => ![0, c.clusterPort, Number(c.port) + 10_000].includes(c.clusterAnnounceBusPort),
      'nodes reach each other at cluster-port',
    ),
  },
  {
    name: 'cluster-databases',
    unmet: inCluster(
      (c) => Number(c.clusterDatabases) > c.databases,
      'a cluster has as many as the option databases says',
    ),
  },
];

/** The other nodes that have a write when it is acknowledged, in a group of the listed nodes. */
function followersOfWrite({ clusterEnabled, writeQuorum, peers, replicas, join }: Config): number {
  if (!clusterEnabled) return 0;
  const listed = Math.max(parsePeers(peers).length, parseJoin(join).length);
  const voters = join === '' ? listed : Math.min(listed, replicas || DEFAULT_REPLICAS);
  return Math.max((writeQuorum || majorityOf(voters)) - 1, 0);
}
