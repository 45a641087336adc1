/** The address at which clients reach a cluster node, as the node advertises it to its peers. */
import { hostAddressOf } from './guest-address.js';

export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** '' and 0 mean absent or unknown. */
export interface ClientAddress extends HostPort {
  readonly tlsPort: number;
  /** A name in addition to `host`, for clients that check it against a certificate. */
  readonly hostname: string;
  /** The node's `availability-zone`, if it has one. */
  readonly zone?: string;
}

export const NOWHERE: ClientAddress = { host: '', port: 0, tlsPort: 0, hostname: '' };

/** Parses `host:port` or `[host]:port`; returns '' and 0 for anything else. */
export function hostPortOf(address: string): HostPort {
  const colon = address.lastIndexOf(':');
  if (colon < 0) return { host: '', port: 0 };
  const host = address.slice(0, colon).replace(/^\[(.*)\]$/, '$1');
  return { host, port: Number(hostAddressOf(address).slice(colon + 1)) || 0 };
}

export function hostPortText({ host, port }: HostPort): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

export function isLoopback(host: string | undefined): boolean {
  return host !== undefined && (host === '::1' || host.startsWith('127.') || host.startsWith('::ffff:127.'));
}
