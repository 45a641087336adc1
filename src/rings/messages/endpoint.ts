/** Chooses the endpoint advertised for a node, according to `cluster-preferred-endpoint-type`. */
import type { ClientAddress } from './client-address.js';

interface Endpoints {
  /** The IP address for the requesting client. */
  readonly host: string;
  readonly address: ClientAddress;
}

export type EndpointType = 'ip' | 'hostname' | 'unknown-endpoint';

/** '' tells the client to reuse its current host. `?` means that host names are preferred and the node has none. */
export function endpointOf({ host, address }: Endpoints, type: EndpointType): string {
  if (type === 'unknown-endpoint') return '';
  return type === 'ip' ? host : address.hostname || '?';
}

/** The node's endpoints other than the preferred one. */
export function otherEndpointsOf({ host, address: { hostname } }: Endpoints, type: EndpointType): Map<string, string> {
  return new Map([
    ...(type === 'ip' ? [] : [['ip', host] as const]),
    ...(type === 'hostname' || hostname === '' ? [] : [['hostname', hostname] as const]),
  ]);
}
