/** The name and the addresses that a node takes if its options give none. */
import { lookup } from 'node:dns/promises';
import { hostname, networkInterfaces } from 'node:os';
import type { Environment } from '../../acceptor/environment.js';
import type { Address, Lifecycle } from '../../acceptor/lifecycle.js';
import { reservePort } from '../../acceptor/sockets/free-port.js';
import type { Config } from '../../config/index.js';
import { isLoopback } from '../../rings/messages/client-address.js';

/** As for Redis Cluster's bus. */
const PEER_PORT_OFFSET = 10_000;
const PORT_MAX = 65_535;
const NAME_MAX = 40;
const WILDCARDS = ['0.0.0.0', '::', '*', '::*'];

export function defaultName(port: number, host = hostname()): string {
  const suffix = `-${port}`;
  const label = (host.split('.')[0] as string).replace(/[^\w-]/g, '-');
  // Generated host names differ at their end.
  return label.slice(suffix.length - NAME_MAX) + suffix;
}

/** The port at which other nodes reach a server that is listening. */
export function clientPortOf({ config, addresses, tlsAddresses }: Environment & Lifecycle): number {
  const { tlsCluster } = config.current;
  const [listening] = tlsCluster ? tlsAddresses() : addresses();
  if (listening !== undefined) return listening.port;
  throw new Error(tlsCluster ? 'tls-cluster needs a tls-port' : 'a node with only a TLS port needs tls-cluster yes');
}

/** `port` is the client port. If the system has chosen that, it chooses this one too. */
export async function peerPortOf(config: Config, port: number): Promise<number> {
  if (config.clusterPort !== 0) return config.clusterPort;
  const isFixed = port === config.port || port === config.tlsPort;
  return isFixed && port + PEER_PORT_OFFSET <= PORT_MAX ? port + PEER_PORT_OFFSET : reservePort();
}

/**
 * The address at which others reach a node that listens on `listening`. `local` is its end of a connection to one of
 * them, if it has any. Throws if it does not listen where they can reach it.
 */
export function reachableHost(listening: readonly Address[], local: string | undefined): string {
  const hosts = listening.map(({ host }) => host);
  const hasWildcard = hosts.some((host) => WILDCARDS.includes(host));
  if (local !== undefined && (hasWildcard || hosts.includes(local))) return local;
  if (hasWildcard) {
    const all = Object.values(networkInterfaces()).flat();
    return all.find((one) => one?.family === 'IPv4' && !one.internal)?.address ?? '127.0.0.1';
  }
  const host = hosts.find((one) => !isLoopback(one)) ?? (isLoopback(local ?? '::1') ? hosts[0] : undefined);
  if (host === undefined) throw new Error(`other nodes can't reach this one at ${hosts[0]}: add ${local} to bind`);
  return host;
}

/** All addresses of a name, IPv4 first. */
export async function addressesOf(host: string): Promise<string[]> {
  const found = await lookup(host, { all: true });
  return found.sort((a, b) => a.family - b.family).map(({ address }) => address);
}
