/** Peer addresses: host:port, where host is a name, an IPv4 address, or an IPv6 address in brackets. */
import { hostAddressOf } from './guest-address.js';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Returns undefined if `text` is invalid. A guest's address gives its host's. */
export function parseAddress(text: string): Address | undefined {
  const match = /^(?:\[([0-9A-Fa-f:.]+)\]|([A-Za-z0-9._-]+)):(\d{1,5})$/.exec(hostAddressOf(text));
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  return host === undefined || port < 1 || port > 65535 ? undefined : { host, port };
}

export function formatAddress({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

export interface Peer {
  readonly id: string;
  /** host:port */
  readonly address: string;
}

/** The most copies of a key in a cluster that spreads its keys over groups. */
export const REPLICAS_MAX = 5;
/** Stored format of `replicas all`: the size of a group that never fills up. */
export const ALL_REPLICAS = 1000;
/** The copies of each key in a cluster that is founded without `replicas`. */
export const DEFAULT_REPLICAS = 3;

/** Two nodes that both have keys must share one. */
export interface PeerSecrets {
  readonly keys: readonly string[];
  /** A node without keys is refused. */
  readonly isRequired: boolean;
}
